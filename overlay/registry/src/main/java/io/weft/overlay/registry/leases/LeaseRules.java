package io.weft.overlay.registry.leases;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.LeaseAnswer;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseBlock;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseBlockAt;
import io.weft.overlay.registry.leases.LeaseCommands.ReclaimBlocks;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules for blocks (INV-IPAM-1, INV-IPAM-2). A block is free if it has no lease; a released or
 * fenced lease remains until its quarantine ends.
 */
public final class LeaseRules {
  /** How many holders a refusal names. */
  private static final int MAX_NAMED = 4;

  private static final String BLOCKS_ON_HOLD = "blocks that seem free may be in use; retry in %d s";

  private LeaseRules() {}

  static CommandResult lease(RegistryData data, LeaseBlock c) {
    Refused bad = Refusals.activeHost(data, c.host());
    if (bad != null) {
      return bad;
    }
    Network network = data.networks.named(c.network());
    if (network == null) {
      return Refusals.noNetwork(data, c.network());
    }
    List<Lease> granted = new ArrayList<>();
    Refused none = WorkerQuota.checkNetwork(data, c.host(), network);
    for (IpPrefix subnet : network.subnets()) {
      if (none == null && (c.subnet() == null || subnet.equals(c.subnet()))) {
        none = grant(data, c, network, subnet, granted);
      }
    }
    if (none != null) {
      return none;
    }
    // Find all blocks first, so that a refusal changes nothing.
    granted.forEach(data.leases::put);
    return new Done(new LeaseAnswer(data.heldBy(c.host(), network.id())));
  }

  static CommandResult leaseAt(RegistryData data, LeaseBlockAt c) {
    Refused bad = Refusals.activeHost(data, c.host());
    if (bad != null) {
      return bad;
    }
    Network network = data.networks.named(c.network());
    if (network == null) {
      return Refusals.noNetwork(data, c.network());
    }
    IpPrefix subnet = c.address().isIpv6() ? network.subnet6() : network.subnet();
    if (subnet == null || !subnet.contains(c.address())) {
      return Refusals.invalid(
          "%s is outside network '%s'; 'weft network ls' shows its subnets"
              .formatted(c.address(), network.name()));
    }
    if (network.reserves(c.address()) || LocalAddresses.isNeverGiven(subnet, c.address())) {
      return Refusals.invalid(
          "%s is reserved, or the first or last address of %s; choose another"
              .formatted(c.address(), subnet));
    }
    bad = WorkerQuota.checkNetwork(data, c.host(), network);
    bad = bad != null ? bad : checkLeasable(data, network, c.address());
    if (bad != null) {
      return bad;
    }
    Lease known = data.leases.at(network.id(), c.address()).orElse(null);
    if (known == null) {
      if (data.isRecovering(network)) {
        return Refusals.recovering(data, BLOCKS_ON_HOLD);
      }
      if (data.leases.size() >= RegistryLimits.MAX_LEASES) {
        return Refusals.leaseLimit();
      }
      IpPrefix range = RangeRules.freeAround(data, network, c.address());
      bad = WorkerQuota.check(data, c.host(), network, range);
      if (bad != null) {
        return bad;
      }
      data.leases.put(newLease(data, network, range, c.host()));
    } else if (known.state() != LeaseState.LEASED || !known.holder().equals(c.host())) {
      return unavailable(data, c, known);
    }
    return new Done(new LeaseAnswer(data.heldBy(c.host(), network.id())));
  }

  private static Refused unavailable(RegistryData data, LeaseBlockAt c, Lease lease) {
    String holder = nameOf(data, lease.holder());
    String cause =
        lease.state() == LeaseState.LEASED
            ? "is leased to host %s; run the container there".formatted(holder)
            : "was leased to host %s and is quarantined; retry in %d s"
                .formatted(holder, Math.ceilDiv(lease.reusableAtMillis() - data.timeMillis, 1000));
    // --reserve takes only IPv4 addresses.
    String alternative =
        c.address().isIpv6()
            ? "choose an address in another block"
            : "create the network with --reserve for addresses that any host can use";
    return new Refused(
        RefusalCode.CONFLICT,
        "%s is in block %s, which %s, or %s"
            .formatted(c.address(), lease.block(), cause, alternative));
  }

  static Lease newLease(RegistryData data, Network network, IpPrefix block, NodeId host) {
    return new Lease(
        network.id(), network.name(), block, host, data.sequence, LeaseState.LEASED, 0);
  }

  /** Adds what the host lacks in one family to {@code granted}. */
  private static @Nullable Refused grant(
      RegistryData data, LeaseBlock c, Network network, IpPrefix subnet, List<Lease> granted) {
    boolean held =
        data.heldBy(c.host(), network.id()).stream()
            .anyMatch(l -> subnet.contains(l.block()) && !network.reserves(l.block()));
    // Only the IPv6 blocks of a small range fill, and the host then names that subnet.
    if (held && (!c.additional() || (subnet.isIpv6() && c.subnet() == null))) {
      return null;
    }
    if (data.isRecovering(network)) {
      return Refusals.recovering(data, BLOCKS_ON_HOLD);
    }
    Optional<IpPrefix> block = RangeRules.largestFree(data, network, subnet, c.avoid());
    if (block.isEmpty()) {
      return new Refused(
          RefusalCode.EXHAUSTED,
          ("network '%s' has no free /%d left in %s: %s; 'weft node remove' releases the blocks of a"
                  + " permanently lost host after %d s; 'weft ipam check'"
                  + " has details")
              .formatted(
                  network.name(),
                  subnet.isIpv6() ? network.hostBlockLength6() : network.hostBlockLength(),
                  network.ranges().within(subnet),
                  holders(data, network, subnet),
                  data.quarantineMillis / 1000));
    }
    if (data.leases.size() + granted.size() >= RegistryLimits.MAX_LEASES) {
      return Refusals.leaseLimit();
    }
    granted.add(newLease(data, network, block.get(), c.host()));
    return WorkerQuota.check(data, c.host(), network, block.get());
  }

  /** The holders of a subnet's blocks, largest first. */
  private static String holders(RegistryData data, Network network, IpPrefix subnet) {
    TreeMap<NodeId, Integer> held = new TreeMap<>();
    int quarantined = 0;
    for (Lease lease : data.leases.of(network.id()).values()) {
      if (!subnet.contains(lease.block()) || network.reserves(lease.block())) {
        continue;
      }
      if (lease.state() == LeaseState.LEASED) {
        held.merge(lease.holder(), 1, Integer::sum);
      } else {
        quarantined++;
      }
    }
    List<String> parts = new ArrayList<>();
    held.entrySet().stream()
        .sorted(Comparator.comparingInt(entry -> -entry.getValue()))
        .limit(MAX_NAMED)
        .forEach(e -> parts.add(nameOf(data, e.getKey()) + " holds " + e.getValue()));
    if (held.size() > MAX_NAMED) {
      parts.add("%d more hosts hold the rest".formatted(held.size() - MAX_NAMED));
    }
    if (quarantined > 0) {
      parts.add(quarantined + " in quarantine");
    }
    return String.join(", ", parts);
  }

  public static String nameOf(RegistryData data, NodeId id) {
    Host host = data.hosts.get(id);
    return host == null ? id.shortForm() : host.name();
  }

  /** Returns a host's fenced, unclaimed blocks under a higher fence, so addresses survive. */
  public static void regain(RegistryData data, NodeId host) {
    for (Lease lease : data.leases.heldBy(host, null, LeaseState.FENCED)) {
      if (data.networks.withId(lease.networkId()) != null) {
        data.leases.put(
            new Lease(
                lease.networkId(),
                lease.networkName(),
                lease.block(),
                host,
                data.sequence,
                LeaseState.LEASED,
                0));
      }
    }
  }

  /** Restores lost leases. The host detaches its endpoints in blocks missing from the result. */
  static CommandResult reclaim(RegistryData data, ReclaimBlocks c) {
    Refused bad = Refusals.activeHost(data, c.host());
    if (bad != null) {
      return bad;
    }
    Network network = data.networks.withId(c.networkId());
    if (network == null) {
      return new Refused(
          RefusalCode.UNKNOWN, "there is no network %s any more".formatted(c.networkId()));
    }
    if (c.blocks().size() > RegistryLimits.MAX_RECLAIMED) {
      return Refusals.invalid("at most %d blocks at once".formatted(RegistryLimits.MAX_RECLAIMED));
    }
    for (IpPrefix block : c.blocks()) {
      boolean single =
          RangeRules.splits(data, network, block)
              && block.length() == block.ip().bits()
              && network.overlaps(block);
      if (!network.mayLease(block) && !single) {
        return Refusals.invalid("%s is not a host block of %s".formatted(block, network.name()));
      }
      if (WorkerQuota.check(data, c.host(), network, block) != null) {
        continue;
      }
      List<Lease> known = data.leases.overlapping(network.id(), block);
      if (known.stream()
          .anyMatch(l ->
              !block.contains(l.block())
                  || (!l.holder().equals(c.host()) && !hadEnded(data, l, c.fence())))) {
        continue;
      }
      if (known.isEmpty() && data.leases.size() >= RegistryLimits.MAX_LEASES) {
        return Refusals.leaseLimit();
      }
      if (known.stream()
          .noneMatch(l -> l.block().equals(block) && l.state() == LeaseState.LEASED)) {
        known.forEach(data.leases::release);
        data.leases.put(newLease(data, network, block, c.host()));
      }
    }
    // Only these: a host may hold thousands, and results are cached.
    return new Done(
        new LeaseAnswer(
            data.heldBy(c.host(), network.id()).stream()
                .filter(l -> c.blocks().contains(l.block()))
                .toList()));
  }

  /**
   * Whether the other lease was already quarantined when the recovery epoch began. An active lease
   * stays whatever fence is claimed, or any member could take any block after a recovery.
   */
  private static boolean hadEnded(RegistryData data, Lease known, long claimedFence) {
    return known.state() != LeaseState.LEASED
        && known.reusableAtMillis() < data.recoveryUntilMillis
        && known.fence() < claimedFence
        && claimedFence < data.recoveryEpoch;
  }

  /** Why a host cannot lease this address, or null. */
  static @Nullable Refused checkLeasable(RegistryData data, Network network, IpAddress address) {
    return Service.virtualAddresses(data.servicesByNetwork.get(network.name()), network).stream()
            .anyMatch(range -> range.contains(address))
        ? new Refused(
            RefusalCode.CONFLICT,
            "%s is kept for a load-balanced service; choose another address, and use --label to add a backend"
                .formatted(address))
        : null;
  }
}
