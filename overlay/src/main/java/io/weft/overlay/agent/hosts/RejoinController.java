package io.weft.overlay.agent.hosts;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostCommands;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.ip.IpAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * An operator said that this host will not come back, and here it is (docs/internals/registry.md).
 * It registers again, which gives it, under a higher fence, those of its blocks that nobody had
 * since; endpoints whose addresses lie elsewhere are given up as soon as that is known here
 * (INV-IPAM-1).
 */
public final class RejoinController implements Controller {
  /** How long after a request that was not answered it asks again. */
  static final long RETRY_MILLIS = 1_000;

  private final HostContext context;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final EndpointController endpoints;
  private final LeaveController departure;
  private boolean removed;
  private boolean asked;
  private long askNanos;

  public RejoinController(
      Cluster cluster, EndpointController endpoints, LeaveController departure) {
    this.context = cluster.context();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.endpoints = endpoints;
    this.departure = departure;
  }

  /** Whether this host is not yet back. */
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
   * To be called with each change of the registry, before anything else is kept on the disk: a
   * process that ends in between begins again where it was removed.
   */
  void registryChanged() {
    boolean before = removed;
    removed =
        replica.view().host(context.self).filter(h -> h.state() == HostState.FENCED).isPresent();
    if (!removed && !before) {
      return;
    }
    heedLeases();
    if (removed && !before) {
      context.saveRegistry();
      context.event(
          "host-returns",
          context.self.shortForm(),
          "this host was removed from the cluster and is registering again");
      // The life that was declared over is not listened to once it is forgotten.
      context.gossip(new GossipInput.BeginAnew());
      askNanos = context.now();
    }
  }

  /** Gives up what is not this host's any more, and tells of the rest under its new fence. */
  private void heedLeases() {
    RegistryView view = replica.view();
    for (LocalEndpoint endpoint : endpoints.known()) {
      String network = endpoint.record().networkId();
      if (view.networkById(network).isEmpty()) {
        continue; // removed under it; nobody is given its addresses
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
   * Whether a block was leased in an earlier era, and the registry knows nothing of it now; of two
   * it may know one.
   */
  private boolean hasLostLease(RegistryView view, EndpointRecord endpoint) {
    List<Lease> known = new ArrayList<>();
    for (InetAddress ip : endpoint.ips()) {
      view.leaseAt(endpoint.networkId(), IpAddress.of(ip)).ifPresent(known::add);
    }
    return endpoint.fence() < view.era()
        && known.size() < endpoint.ips().size()
        && known.stream().allMatch(l -> l.holder().equals(context.self));
  }

  @Override
  public void runDue() {
    if (!removed || asked || askNanos > context.now()) {
      return;
    }
    askNanos = context.inMillis(RETRY_MILLIS);
    if (departure.isUnderWay()) {
      return; // who leaves does not come back
    }
    if (!context.storage.isWritable()) {
      return; // a restart would revive lost endpoints, and never learn of the removal
    }
    asked = true;
    proposer.submit(
        new HostCommands.RegisterHost(context.self, context.options.identity().name()),
        new Ignored<CommandResult.Answer>(
            () -> {
              asked = false;
              askNanos = context.inMillis(RETRY_MILLIS);
            }));
  }

  @Override
  public long nextDeadlineNanos() {
    return removed && !asked ? askNanos : Long.MAX_VALUE;
  }
}
