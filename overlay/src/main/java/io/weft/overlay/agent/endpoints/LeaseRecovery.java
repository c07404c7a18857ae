package io.weft.overlay.agent.endpoints;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Reply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims this host's membership and address blocks after the registry is recovered or restored.
 * Until all hosts have had time to do so, the registry leases no apparently free block
 * (INV-IPAM-1). If another host still gets a block, this host gives up its endpoints in it.
 */
public final class LeaseRecovery implements Controller {
  /** The retry delay after a failed claim. */
  public static final long RETRY_MILLIS = 2_000;

  /** The delay before the next check after a successful claim. */
  public static final long LOOK_MILLIS = 30_000;

  /** A listed holder that stays silent for this long may be using the address. */
  private static final long HOLDER_TIMEOUT_MILLIS = 20_000;

  private final HostContext context;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final EndpointController endpoints;
  private final RangeExchange exchange;
  private boolean asked;
  private long holderDeadlineNanos;
  private long lookNanos = Long.MIN_VALUE;

  /** The requests that the registry refused, which are not retried until the next check. */
  private final Set<String> refused = new TreeSet<>();

  /** The recovery epoch at the last check. */
  private long recoveryEpoch;

  public LeaseRecovery(
      ClusterContext cluster, EndpointController endpoints, RangeExchange exchange) {
    this.exchange = exchange;
    this.context = cluster.context();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.endpoints = endpoints;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.ReplicaConfirmed.class, _ -> dropUnleased());
  }

  /**
   * Drops the endpoints without a lease if the registry was never recovered. It has then lost
   * nothing, so this host's disk must have been outdated.
   */
  private void dropUnleased() {
    RegistryView view = replica.view();
    if (view.recoveryEpoch() > 0 || !view.active(context.self)) {
      return;
    }
    for (LocalEndpoint endpoint : endpoints.known()) {
      EndpointRecord record = endpoint.record();
      if (view.networkById(record.networkId())
          .flatMap(n -> unleased(n, record).findAny())
          .isPresent()) {
        String why = "this host was restored from a snapshot and no longer leases its address";
        endpoints.giveUp(endpoint, why);
        context.event("endpoint-given-up", record.name(), why);
      }
    }
  }

  @Override
  public void runDue() {
    RegistryView view = replica.view();
    if (view.recoveryEpoch() > recoveryEpoch) {
      recoveryEpoch = view.recoveryEpoch();
      holderDeadlineNanos = context.inMillis(HOLDER_TIMEOUT_MILLIS);
      lookNanos = context.now();
    }
    if (recoveryEpoch == 0 || asked || lookNanos > context.now()) {
      return;
    }
    RegistryCommand command = missing(view);
    if (command == null) {
      lookNanos = context.inMillis(refused.isEmpty() ? LOOK_MILLIS : RETRY_MILLIS);
      refused.clear();
      return;
    }
    asked = true;
    proposer.submit(
        command,
        Reply.of(
            answer -> {
              asked = false;
              // The rest is told at once: there is no more time for it than the registry rests.
              lookNanos = context.now();
              if (command instanceof LeaseCommands.ReclaimBlocks claim) {
                List<IpPrefix> others = claim.refused(answer);
                others.forEach(block -> refused.add(key(claim.networkId(), block)));
                replica
                    .view()
                    .networkById(claim.networkId())
                    .ifPresent(network -> others.forEach(block -> notGranted(network, block)));
              }
            },
            _ -> {
              asked = false;
              lookNanos = context.inMillis(RETRY_MILLIS);
            }));
  }

  @Override
  public boolean isDirty() {
    return replica.view().recoveryEpoch() > recoveryEpoch;
  }

  /** Whether the replica leases this host every address that it uses. */
  public boolean hasReclaimed() {
    return endpoints.inUse().stream()
        .allMatch(e ->
            replica
                .view()
                .networkById(e.networkId())
                .flatMap(n -> unleased(n, e).findAny())
                .isEmpty());
  }

  private static String key(String networkId, IpPrefix block) {
    return networkId + " " + block;
  }

  /**
   * Whether another host's lease may be a reserved address that has since moved. That host returns
   * it on entering this recovery epoch, and the quarantine prevents reassignment (INV-IPAM-1).
   */
  private boolean mayComeFree(String networkId, IpPrefix block) {
    RegistryView view = replica.view();
    return view.isRecovering()
        && view.networkById(networkId).filter(n -> n.reserves(block)).isPresent()
        && view.leaseAt(networkId, block.base())
            .filter(l -> l.fence() < view.recoveryEpoch())
            .isPresent();
  }

  /**
   * Handles a refused claim. The block may have been split since the backup. So its addresses are
   * claimed one by one next, and the listed holder is asked to return those that it does not use.
   */
  private void notGranted(Network network, IpPrefix range) {
    if (!maySplit(network, range)) {
      if (!mayComeFree(network.id(), range)) {
        giveUp(network, range);
      }
    } else if (range.length() == range.ip().bits()) {
      replica
          .view()
          .leaseAt(network.id(), range.base())
          .ifPresent(lease ->
              exchange.ask(
                  lease.holder(),
                  network,
                  range,
                  outcome -> {
                    if (outcome == RangeExchange.Outcome.NONE_FREE
                        || (outcome == RangeExchange.Outcome.NO_RESPONSE
                            && context.now() >= holderDeadlineNanos)) {
                      giveUp(network, range);
                    }
                  }));
    }
  }

  /**
   * Whether a range may be reclaimed address by address. This is safe shortly after a recovery,
   * while no host assigns an address that gossip shows in use.
   */
  private boolean maySplit(Network network, IpPrefix range) {
    RegistryView view = replica.view();
    return view.isRecovering() && network.splitsBlocks(range.isIpv6()) && !network.reserves(range);
  }

  /** Gives up the endpoints in a lost block, whose holder may reuse the addresses (INV-IPAM-1). */
  private void giveUp(Network network, IpPrefix lost) {
    for (LocalEndpoint endpoint : endpoints.known()) {
      if (endpoint.record().networkId().equals(network.id())
          && unleased(network, endpoint.record()).anyMatch(lost::contains)) {
        String why = "the recovered registry assigns its block to another host";
        endpoints.giveUp(endpoint, why);
        context.event("endpoint-given-up", endpoint.record().name(), why);
      }
    }
  }

  /** The next command that restores this host's registry state, or null. */
  private @Nullable RegistryCommand missing(RegistryView view) {
    if (view.host(context.self).isEmpty()) {
      return new HostCommands.RegisterHost(context.self, context.options.identity().name());
    }
    for (Network network : view.networks()) {

      TreeSet<IpPrefix> lost = new TreeSet<>();
      long fence = Long.MAX_VALUE;
      for (EndpointRecord endpoint : endpoints.inUse()) {
        if (endpoint.networkId().equals(network.id())) {
          int before = lost.size();
          unleased(network, endpoint)
              .map(ip -> claimFor(network, ip))
              .flatMap(Optional::stream)
              .filter(b -> !refused.contains(key(network.id(), b)))
              .forEach(lost::add);
          fence = lost.size() > before ? Math.min(fence, endpoint.fence()) : fence;
        }
      }
      if (!lost.isEmpty()) {
        return new LeaseCommands.ReclaimBlocks(
            context.self,
            network.id(),
            lost.stream().limit(RegistryLimits.MAX_RECLAIMED).toList(),
            fence);
      }
    }
    return null;
  }

  private Stream<IpAddress> unleased(Network network, EndpointRecord endpoint) {
    return endpoint.ips().stream()
        .map(IpAddress::of)
        .filter(ip ->
            replica
                .view()
                .leaseAt(network.id(), ip)
                .filter(l -> l.state() == LeaseState.LEASED && l.holder().equals(context.self))
                .isEmpty());
  }

  /** The address's host block or, failing that, the address alone. */
  private Optional<IpPrefix> claimFor(Network network, IpAddress ip) {
    IpPrefix block = network.leasedWith(ip);
    if (network.mayLease(block) && !refused.contains(key(network.id(), block))) {
      return Optional.of(block);
    }
    return Optional.of(new IpPrefix(ip, ip.bits()))
        .filter(one -> network.overlaps(one) && network.splitsBlocks(ip.isIpv6()));
  }

  @Override
  public long nextDeadlineNanos() {
    return recoveryEpoch == 0 || asked ? Long.MAX_VALUE : lookNanos;
  }
}
