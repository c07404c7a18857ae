package io.weft.overlay.registry.leases;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commands for address leases. */
public final class LeaseCommands {
  private LeaseCommands() {}

  /**
   * Leases one block per IP family to the host, or returns those that it already holds.
   *
   * @param avoid blocks that the host has seen in use elsewhere
   * @param additional requests one more IPv4 block, or one more of {@code subnet}
   * @param subnet the only subnet to lease in; null for both
   */
  public record LeaseBlock(
      String network,
      NodeId host,
      List<IpPrefix> avoid,
      boolean additional,
      @Nullable IpPrefix subnet)
      implements RegistryCommand {
    public LeaseBlock {
      avoid = List.copyOf(avoid);
    }

    public LeaseBlock(String network, NodeId host, List<IpPrefix> avoid, boolean additional) {
      this(network, host, avoid, additional, null);
    }

    @Override
    public Capability requirement() {
      return subnet == null ? Capability.BASIC : Capability.ADDRESS_RANGES;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isActive() && from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return LeaseRules.lease(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getLeaseBlockBuilder()
          .setNetwork(network)
          .setHost(ProtoValues.node(host))
          .addAllAvoid(avoid.stream().map(ProtoValues::block).toList())
          .setAdditional(additional);
      if (subnet != null) {
        envelope.getLeaseBlockBuilder().setSubnet(ProtoValues.block(subnet));
      }
    }

    @Override
    public void announce(CommandOutcome outcome) {
      leases(outcome, _ -> true);
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft leases' whether this host got a block; it is safe to retry";
    }
  }

  /**
   * Leases the host block (IPv4 or IPv6) that contains the address, unless the host holds it
   * already. The response lists all of the host's leases in the network.
   */
  public record LeaseBlockAt(String network, NodeId host, IpAddress address)
      implements RegistryCommand {
    @Override
    public Capability requirement() {
      return Capability.ADDRESS_LEASES;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isActive() && from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return LeaseRules.leaseAt(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getLeaseBlockAtBuilder()
          .setNetwork(network)
          .setHost(ProtoValues.node(host))
          .setIp(ProtoValues.ip(address));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      leases(outcome, lease -> lease.block().contains(address));
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft leases' whether this host got a block; it is safe to retry";
    }
  }

  /** Leases a reserved address, always under a new fence so that a delayed release is ignored. */
  public record LeaseAddress(String network, NodeId host, IpAddress address)
      implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isActive() && from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return ReservedRules.lease(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getLeaseAddressBuilder()
          .setNetwork(network)
          .setHost(ProtoValues.node(host))
          .setIp(ProtoValues.ip(address));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event(
          "lease-granted",
          address.toString(),
          "%s to %s, by request".formatted(network, host.shortForm()));
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft leases' whether this host got the address; it is safe to retry";
    }
  }

  /** Releases a reserved address without quarantine, unless its lease has a higher fence. */
  public record ReleaseAddress(NodeId host, String networkId, IpAddress address, long fence)
      implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return ReservedRules.release(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getReleaseAddressBuilder()
          .setHost(ProtoValues.node(host))
          .setNetworkId(networkId)
          .setIp(ProtoValues.ip(address))
          .setFence(fence);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event(
          "lease-released", address.toString(), "no longer used by an endpoint on its host");
    }
  }

  /** Reclaims blocks in use whose lease, with this fence, was lost in a recovery. */
  public record ReclaimBlocks(NodeId host, String networkId, List<IpPrefix> blocks, long fence)
      implements RegistryCommand {
    public ReclaimBlocks {
      blocks = List.copyOf(blocks);
    }

    /** The requested blocks that the response did not grant. */
    public List<IpPrefix> refused(CommandResult.Answer answer) {
      List<IpPrefix> refused = new ArrayList<>(blocks);
      if (answer instanceof CommandResult.LeaseAnswer held) {
        held.leases().forEach(lease -> refused.remove(lease.block()));
      }
      return refused;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isActive() && from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return LeaseRules.reclaim(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getReclaimBlocksBuilder()
          .setHost(ProtoValues.node(host))
          .setNetworkId(networkId)
          .addAllBlocks(blocks.stream().map(ProtoValues::block).toList())
          .setFence(fence);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      reclaimed(outcome, this);
    }
  }

  /**
   * Returns an unused lease, or a part of one, to the pool. See {@code Network#splitsBlocks}.
   *
   * @param fence of that lease, so that a delayed copy cannot affect a later one
   */
  public record ReturnRange(NodeId host, String networkId, IpPrefix range, long fence)
      implements RegistryCommand {

    public boolean appliesTo(Lease lease) {
      return lease.state() == LeaseState.LEASED
          && lease.holder().equals(host)
          && lease.fence() == fence
          && lease.block().contains(range);
    }

    @Override
    public Capability requirement() {
      return Capability.RANGE_RETURNS;
    }

    @Override
    public boolean permits(Requester from) {
      return from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return RangeRules.returnRange(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getReturnRangeBuilder()
          .setHost(ProtoValues.node(host))
          .setNetworkId(networkId)
          .setRange(ProtoValues.block(range))
          .setFence(fence);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("lease-released", range.toString(), "not used by " + host.shortForm());
    }
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case LEASE_BLOCK -> leaseBlock(envelope.getLeaseBlock());
      case LEASE_BLOCK_AT -> {
        var c = envelope.getLeaseBlockAt();
        yield new LeaseBlockAt(
            c.getNetwork(), ProtoValues.node(c.getHost()), ProtoValues.ip(c.getIp()));
      }
      case LEASE_ADDRESS -> {
        var c = envelope.getLeaseAddress();
        yield new LeaseAddress(
            c.getNetwork(), ProtoValues.node(c.getHost()), ProtoValues.ip(c.getIp()));
      }
      case RELEASE_ADDRESS -> {
        var c = envelope.getReleaseAddress();
        yield new ReleaseAddress(
            ProtoValues.node(c.getHost()),
            c.getNetworkId(),
            ProtoValues.ip(c.getIp()),
            c.getFence());
      }
      case RECLAIM_BLOCKS -> {
        var c = envelope.getReclaimBlocks();
        yield new ReclaimBlocks(
            ProtoValues.node(c.getHost()),
            c.getNetworkId(),
            ProtoValues.blocks(c.getBlocksList()),
            c.getFence());
      }
      case RETURN_RANGE -> {
        var c = envelope.getReturnRange();
        yield new ReturnRange(
            ProtoValues.node(c.getHost()),
            c.getNetworkId(),
            ProtoValues.block(c.getRange()),
            c.getFence());
      }
      default -> null;
    };
  }

  private static LeaseBlock leaseBlock(io.weft.overlay.registry.proto.LeaseBlock c)
      throws MalformedRegistryException {
    return new LeaseBlock(
        c.getNetwork(),
        ProtoValues.node(c.getHost()),
        ProtoValues.blocks(c.getAvoidList()),
        c.getAdditional(),
        c.hasSubnet() ? ProtoValues.block(c.getSubnet()) : null);
  }

  private static void reclaimed(CommandOutcome outcome, ReclaimBlocks command) {
    List<IpPrefix> refused = command.refused(outcome.answer());
    List<IpPrefix> granted = new ArrayList<>(command.blocks());
    granted.removeAll(refused);
    String host = command.host().shortForm();
    if (!granted.isEmpty()) {
      outcome.event("leases-reclaimed", host, "its endpoints are in " + granted);
    }
    if (!refused.isEmpty()) {
      outcome.event(
          "lease-conflict",
          host,
          "its endpoints are in %s, now leased to other hosts".formatted(refused));
    }
  }

  private static void leases(CommandOutcome outcome, Predicate<Lease> requested) {
    if (outcome.answer() instanceof CommandResult.LeaseAnswer answer) {
      for (Lease lease : answer.leases().stream().filter(requested).toList()) {
        outcome.event(
            "lease-granted",
            lease.block().toString(),
            "%s to %s, fence %d"
                .formatted(lease.networkName(), lease.holder().shortForm(), lease.fence()));
      }
    }
  }
}
