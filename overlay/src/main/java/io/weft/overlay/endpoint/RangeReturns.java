package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.SpareRanges;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.leases.LeaseCommands.ReleaseAddress;
import io.weft.overlay.registry.leases.LeaseCommands.ReturnRange;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Returns unused addresses to the pool: idle IPv4 blocks, and parts that other hosts ask for.
 *
 * <p>A return may commit at any later time. So it is stored before it is proposed, and its range
 * stays unused until the replica shows that the lease has ended (INV-IPAM-2).
 */
public final class RangeReturns {
  /** A block is idle once it was empty at two consecutive scans. */
  public static final long SCAN_MILLIS = 20_000;

  private static final long RETRY_MILLIS = 2_000;

  private final EndpointHost host;
  private final EndpointTable table;
  private final Set<ReturnRange> inFlight = new LinkedHashSet<>();
  private Set<Lease> wasEmpty = Set.of();
  private long scanNanos = Long.MIN_VALUE;
  private long retryNanos = Long.MIN_VALUE;

  RangeReturns(EndpointHost host, EndpointTable table) {
    this.host = host;
    this.table = table;
  }

  /** This host's leased ranges, less those being returned. */
  List<IpPrefix> usable(Network network) {
    Stream<IpPrefix> blocks =
        host.registry().leasesOf(network.id(), host.self()).stream().map(Lease::block);
    for (ReturnRange pending : table.returns()) {
      if (pending.networkId().equals(network.id()) && mayTakeEffect(pending)) {
        blocks = blocks.flatMap(block -> SpareRanges.without(block, pending.range()).stream());
      }
    }
    return blocks.toList();
  }

  private List<IpPrefix> returnable(Network network, boolean ipv6) {
    return !network.splitsBlocks(ipv6)
        ? List.of()
        : usable(network).stream().filter(b -> b.isIpv6() == ipv6 && !network.reserves(b)).toList();
  }

  /**
   * Returns addresses to the pool. Replies false if nothing suitable is unused.
   *
   * @param wanted one address, or one of the network's subnets for any spare range of it
   */
  void spare(Network network, IpPrefix wanted, Reply<Boolean> reply) {
    List<IpPrefix> blocks = returnable(network, wanted.isIpv6());
    SortedSet<IpAddress> taken = table.taken(network);
    if (network.subnets().contains(wanted)) {
      SpareRanges.choose(wanted, blocks, taken)
          .ifPresentOrElse(range -> begin(network, range, reply), () -> reply.done(false));
    } else if (taken.contains(wanted.ip())) {
      reply.done(false);
    } else if (blocks.stream().anyMatch(block -> block.contains(wanted))) {
      begin(network, wanted, reply);
    } else {
      reply.refused(
          new Refusal(Refusal.Kind.NOT_FOUND, wanted.ip() + " is not leased to this host"));
    }
  }

  /** Returns an unused part of a lease, or a reserved address. */
  void begin(Network network, IpPrefix range, Reply<Boolean> reply) {
    long fence = host.registry().leaseAt(network.id(), range.base()).orElseThrow().fence();
    ReturnRange command = new ReturnRange(host.self(), network.id(), range, fence);
    List<ReturnRange> before = table.returns();
    table.returns(Stream.concat(before.stream(), Stream.of(command)).distinct().toList());
    Refusal unsaved = host.unsaved();
    if (unsaved == null) {
      propose(command, reply);
    } else {
      table.returns(before);
      reply.refused(unsaved);
    }
  }

  private void propose(ReturnRange command, Reply<Boolean> reply) {
    inFlight.add(command);
    boolean reserved =
        host.registry()
            .networkById(command.networkId())
            .filter(n -> n.reserves(command.range()))
            .isPresent();
    host.submit(
        reserved
            ? new ReleaseAddress(
                command.host(), command.networkId(), command.range().base(), command.fence())
            : command,
        Reply.of(
            _ -> {
              inFlight.remove(command);
              dropFinished();
              reply.done(true);
            },
            refusal -> {
              inFlight.remove(command);
              reply.refused(refusal);
            }));
  }

  private void dropFinished() {
    table.returns(table.returns().stream().filter(this::mayTakeEffect).toList());
  }

  private boolean mayTakeEffect(ReturnRange command) {
    RegistryView view = host.registry();
    return !view.created()
        || view.leaseAt(command.networkId(), command.range().base())
            .filter(command::appliesTo)
            .isPresent();
  }

  void runDue() {
    if (scanNanos <= host.now()) {
      scanNanos = host.inMillis(SCAN_MILLIS);
      Set<Lease> empty = new LinkedHashSet<>();
      host.registry().networks().forEach(network -> returnIdle(network, empty));
      wasEmpty = empty;
    }
    if (!table.returns().isEmpty() && retryNanos <= host.now()) {
      retryNanos = host.inMillis(RETRY_MILLIS);
      dropFinished();
      table.returns().stream()
          .filter(c -> !inFlight.contains(c))
          .forEach(c -> propose(c, ignored()));
    }
  }

  /**
   * Returns idle blocks to the pool, but keeps enough free addresses to allocate without a quorum.
   */
  private void returnIdle(Network network, Set<Lease> empty) {
    List<IpPrefix> kept = returnable(network, false);
    if (kept.size() < 2 || !host.hasQuorum()) {
      return;
    }
    SortedSet<IpAddress> taken = table.taken(network);
    long free = SpareRanges.free(network.subnet(), kept, taken);
    long blockSize = 1L << (IpAddress.IPV4_BITS - network.hostBlockLength());
    for (Lease lease : host.registry().leasesOf(network.id(), host.self()).reversed()) {
      IpPrefix block = lease.block();
      if (kept.contains(block)
          && SpareRanges.isUnused(block, taken)
          && !table.claims().keeps(network, block)) {
        empty.add(lease);
        long left = free - SpareRanges.free(network.subnet(), List.of(block), taken);
        if (wasEmpty.contains(lease) && left >= (network.mayLease(block) ? 1 : blockSize)) {
          free = left;
          begin(network, block, ignored());
        }
      }
    }
  }

  private static Reply<Boolean> ignored() {
    return Reply.of(_ -> {}, _ -> {});
  }

  long nextDeadlineNanos() {
    return table.returns().isEmpty() ? scanNanos : Math.min(scanNanos, retryNanos);
  }
}
