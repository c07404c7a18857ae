package io.weft.overlay.agent.scopes;

import io.weft.gossip.Member;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps each worker's {@link WorkerScope} current. Members and endpoints pass through it where they
 * leave gossip, so no other controller sees a claim outside a scope (INV-SEC-7).
 */
public final class ScopeController implements Controller {
  private final ClusterContext cluster;
  private final HostContext context;
  private final GossipCore gossip;
  private final EndpointController local;

  /** Each host's scope, computed on first use; empty for an admin. */
  private final Map<NodeId, Optional<WorkerScope>> scopes = new LinkedHashMap<>();

  /** The hosts that the replica lacks, or lists with an older role than their certificate has. */
  private final Set<NodeId> provisional = new TreeSet<>();

  private final ScopedBlocks blocks = new ScopedBlocks();

  /** Whether a provisional host may be restricted. If not, only the first worker changes that. */
  private boolean anyRestricted;

  private final TreeSet<NodeId> relabelled = new TreeSet<>();

  public ScopeController(ClusterContext cluster, GossipCore gossip, EndpointController local) {
    this.cluster = cluster;
    this.gossip = gossip;
    this.local = local;
    context = cluster.context();
  }

  @Override
  public void subscribe(Bus bus) {
    gossip.filterMembers(this::admit);
    cluster.directory().endpoints().restrict(this::of);
    bus.on(Signal.RegistryUpdated.class, signal -> updated(signal.update()));
    bus.on(Signal.LinkUp.class, link -> refresh(link.peer())); // its certificate may be newer
    bus.on(
        Signal.FromGossip.class,
        signal -> {
          if (signal.event() instanceof GossipEvent.MemberForgotten gone) {
            NodeId id = gone.member().id();
            scopes.remove(id);
            provisional.remove(id);
            blocks.put(id, null);
          }
        });
  }

  private Member admit(Member member) {
    return of(member.id()).map(scope -> scope.admit(member)).orElse(member);
  }

  private Optional<WorkerScope> of(NodeId host) {
    return scopes.computeIfAbsent(host, this::compute);
  }

  private Optional<WorkerScope> compute(NodeId host) {
    RegistryView registry = cluster.replica().view();
    boolean unknown = registry.host(host).isEmpty();
    // Without a replica, a joiner needs its own labels and the gateways' to reach a voter.
    boolean restricted =
        host.equals(context.self)
            ? registry.isWorker(host)
            : cluster.access().isWorker(host)
                || (unknown && registry.created() && cluster.access().hasWorkers());
    if (unknown || (restricted && !registry.isWorker(host))) {
      provisional.add(host);
    } else {
      provisional.remove(host);
    }
    anyRestricted |= restricted;
    WorkerScope scope = restricted ? WorkerScope.of(registry, host) : null;
    blocks.put(host, scope);
    return Optional.ofNullable(scope);
  }

  private void updated(RegistryUpdate update) {
    Set<NodeId> affected = new TreeSet<>(update.reset() ? scopes.keySet() : Set.of());
    for (RegistryChange change : update.changes()) {
      switch (change) {
        case RegistryChange.HostIs(var host) -> {
          affected.add(host.id());
          if (anyRestricted || cluster.access().hasWorkers()) {
            affected.addAll(provisional);
          }
        }
        case RegistryChange.HostGone(var id) -> affected.add(id);
        case RegistryChange.LeaseIs(var lease) -> {
          affected.add(lease.holder());
          affected.addAll(blocks.holders(lease.networkId(), lease.block()));
        }
        case RegistryChange.LeaseGone(var network, var block) ->
            affected.addAll(blocks.holders(network, block));
        case RegistryChange.NetworkIs _, RegistryChange.NetworkGone _ ->
            affected.addAll(blocks.holders(change.key()));
        default -> {}
      }
    }
    affected.forEach(this::refresh);
  }

  private void refresh(NodeId host) {
    if (!scopes.containsKey(host)) {
      return;
    }
    Optional<WorkerScope> next = compute(host);
    if (next.equals(of(host))) {
      return;
    }
    Optional<Member> before = gossip.member(host);
    scopes.put(host, next);
    gossip.filterMembers(this::admit);
    cluster.directory().member(host).ifPresent(cluster.directory().endpoints()::scopeChanged);
    context.peerChanged(host);
    if (!before.equals(gossip.member(host))) {
      relabelled.add(host);
    }
  }

  @Override
  public void runDue() {
    while (!relabelled.isEmpty()) {
      gossip
          .member(relabelled.removeFirst())
          .map(member -> new GossipEvent.MemberUpdated(member, "its scope or approvals changed"))
          .ifPresent(event -> context.bus.publish(new Signal.FromGossip(event)));
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return relabelled.isEmpty() ? Long.MAX_VALUE : context.now();
  }

  /** A host's endpoints as it claims them, for diagnostics only. */
  public Map<String, EndpointRecord> claimed(NodeId host) {
    return host.equals(context.self)
        ? local.records()
        : cluster.directory().endpoints().claimed(host);
  }

  /** The approvals that a host is waiting for. */
  public List<Approval> pending(NodeId host) {
    return gossip
        .member(host)
        .flatMap(_ -> of(host))
        .map(s ->
            s.pending(
                gossip.declaredLabels(host),
                claimed(host).values(),
                cluster.replica().view().services()))
        .orElse(List.of());
  }

  @Override
  public void problems(Consumer<Problem> report) {
    WorkerScope own = of(context.self).orElse(null);
    if (own == null || !cluster.replica().view().active(context.self)) {
      return;
    }
    List<Approval> pending = pending(context.self);
    if (!pending.isEmpty()) {
      report.accept(
          Problem.warn(
              "approval-pending",
              "other hosts ignore this worker's unapproved routes or region-gateway label",
              "on an admin, run 'weft node approve %s %s'"
                  .formatted(own.name(), pending.getFirst().option())));
    }
    claimed(context.self).values().stream()
        .flatMap(endpoint -> Stream.concat(Stream.of(endpoint.name()), endpoint.aliases().stream()))
        .filter(name -> name.contains(".") && !own.limits().allowsName(name))
        .findFirst()
        .ifPresent(name ->
            report.accept(
                Problem.warn(
                    "name-out-of-scope",
                    "other hosts ignore the name '%s': it has a dot, and this worker's scope does not list it"
                        .formatted(name),
                    "rename it, or run 'weft node demote %s' on an admin, with an --endpoint-name for each pattern that it needs"
                        .formatted(own.name()))));
    claimed(context.self).values().stream()
        .filter(endpoint -> own.admit(endpoint) == null)
        .findFirst()
        .ifPresent(endpoint ->
            report.accept(
                Problem.warn(
                    "out-of-scope",
                    "other hosts ignore endpoint '%s': its network or addresses are outside this worker's scope"
                        .formatted(endpoint.name()),
                    "detach it, or have an admin widen the scope with 'weft node demote'")));
  }
}
