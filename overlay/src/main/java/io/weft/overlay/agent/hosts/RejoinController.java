package io.weft.overlay.agent.hosts;

import io.weft.gossip.core.GossipInput;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Registers an ephemeral host again after it was removed (design/registry.md). It regains its
 * unreassigned blocks under a higher fence, and drops endpoints in other blocks as soon as it
 * learns of the loss (INV-IPAM-1).
 */
public final class RejoinController implements Controller {
  static final long RETRY_MILLIS = 1_000;

  private final HostContext context;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final EndpointController endpoints;
  private final LeaveController departure;
  private boolean removed;
  private boolean proposing;
  private long retryNanos;

  public RejoinController(
      ClusterContext cluster, EndpointController endpoints, LeaveController departure) {
    this.context = cluster.context();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.endpoints = endpoints;
    this.departure = departure;
  }

  boolean isUnderWay() {
    return removed;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.RegistryUpdated.class, _ -> registryChanged());
    bus.on(HostInput.Leave.class, l -> leave(l.reply()));
  }

  @Override
  public void start() {
    registryChanged();
  }

  private void leave(Reply<NodeId> reply) {
    if (isUnderWay()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.NO_QUORUM,
              "this host was removed from the cluster and is rejoining; try again when a quorum is"
                  + " reachable"));
    } else if (endpoints.known().stream()
        .anyMatch(e -> e.owner().runtime() == Owner.Kind.DOCKER_IPAM)) {
      // Their interfaces are not Weft's to remove (INV-IPAM-1).
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "macvlan or bridge containers use this host's addresses; stop them first"));
    } else {
      departure.begin(reply);
    }
  }

  /**
   * Must run on each registry change before anything else is persisted, so that a crash cannot hide
   * the removal.
   */
  void registryChanged() {
    boolean before = removed;
    removed =
        replica.view().host(context.self).filter(h -> h.state() == HostState.FENCED).isPresent();
    if (!removed && !before) {
      return;
    }
    reconcileLeases();
    if (removed && !before) {
      context.saveRegistry();
      context.event(
          "host-returns",
          context.self.shortForm(),
          "this host was removed from the cluster and is registering again");
      // Peers ignore the removed generation once they have forgotten it.
      context.gossip(new GossipInput.BeginAnew());
      retryNanos = context.now();
    }
  }

  private boolean isOut() {
    return replica
        .view()
        .host(context.self)
        .filter(host -> host.isOut(replica.view().featureLevel()))
        .isPresent();
  }

  /** Drops endpoints whose lease is gone, and republishes the rest under the new fence. */
  private void reconcileLeases() {
    RegistryView view = replica.view();
    for (LocalEndpoint endpoint : endpoints.known()) {
      String network = endpoint.record().networkId();
      if (view.networkById(network).isEmpty()) {
        continue; // the network was deleted, so its addresses cannot be reassigned
      }
      if (hasLostLease(view, endpoint.record())) {
        continue; // LeaseRecovery asks for it
      }
      List<Lease> own = new ArrayList<>();
      for (InetAddress ip : endpoint.record().ips()) {
        view.leaseAt(network, IpAddress.of(ip))
            .filter(l -> l.holder().equals(context.self) && l.state() != LeaseState.QUARANTINED)
            .ifPresent(own::add);
      }
      if (own.size() < endpoint.record().ips().size()) {
        String why = "this host was removed, and its block may have been reassigned";
        endpoints.giveUp(endpoint, why);
        context.event("endpoint-given-up", endpoint.record().name(), why);
        continue;
      }
      long fence = own.stream().mapToLong(Lease::fence).max().orElse(0);
      if (!removed && fence != endpoint.record().fence()) {
        endpoints.refence(endpoint, fence);
      }
    }
  }

  /**
   * Whether any of the endpoint's leases is from an earlier recovery epoch and missing from the
   * registry.
   */
  private boolean hasLostLease(RegistryView view, EndpointRecord endpoint) {
    List<Lease> known = new ArrayList<>();
    for (InetAddress ip : endpoint.ips()) {
      view.leaseAt(endpoint.networkId(), IpAddress.of(ip)).ifPresent(known::add);
    }
    return endpoint.fence() < view.recoveryEpoch()
        && known.size() < endpoint.ips().size()
        && known.stream().allMatch(l -> l.holder().equals(context.self));
  }

  @Override
  public void runDue() {
    if (!removed || proposing || retryNanos > context.now()) {
      return;
    }
    retryNanos = context.inMillis(RETRY_MILLIS);
    if (departure.isUnderWay() || isOut()) {
      return;
    }
    if (!context.storage.isWritable()) {
      return; // a restart would revive lost endpoints, and never learn of the removal
    }
    proposing = true;
    proposer.submit(
        new HostCommands.RegisterHost(context.self, context.options.identity().name()),
        new Ignored<CommandResult.Answer>(() -> {
          proposing = false;
          retryNanos = context.inMillis(RETRY_MILLIS);
        }));
  }

  @Override
  public long nextDeadlineNanos() {
    return removed && !proposing ? retryNanos : Long.MAX_VALUE;
  }
}
