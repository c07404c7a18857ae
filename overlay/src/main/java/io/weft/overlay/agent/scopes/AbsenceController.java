package io.weft.overlay.agent.scopes;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.hosts.WorkerCommands;
import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, removes the ephemeral hosts that have stopped renewing. It measures on its own
 * monotonic clock from the start of its term, so neither an outage nor a wrong wall clock counts.
 */
public final class AbsenceController implements Controller {
  private static final long CHECK_MILLIS = 2_000;
  private static final int MAX_IN_FLIGHT = 64;

  private record Seen(long renewal, long removeNanos) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final Set<NodeId> removing = new TreeSet<>();
  private Map<NodeId, Seen> seen = Map.of();
  private long term;
  private long checkNanos = Long.MAX_VALUE;

  public AbsenceController(ClusterContext cluster) {
    this.cluster = cluster;
    context = cluster.context();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (leadingTerm() != 0
              && (signal.update().reset()
                  || signal.update().changes().stream().anyMatch(AbsenceController::isEphemeral))) {
            checkNanos = context.now();
          }
        });
  }

  private static boolean isEphemeral(RegistryChange change) {
    return change instanceof RegistryChange.HostIs(var host) && host.grant().isEphemeral();
  }

  /** The current Raft term if this host leads; otherwise 0. */
  private long leadingTerm() {
    EngineStatus status = cluster.voters().status();
    return status.role() == EngineStatus.Role.LEADER ? status.term() : 0;
  }

  @Override
  public boolean isDirty() {
    return term != leadingTerm();
  }

  @Override
  public void runDue() {
    if (!isDirty() && checkNanos > context.now()) {
      return;
    }
    Map<NodeId, Seen> before = isDirty() ? Map.of() : seen;
    term = leadingTerm();
    seen = new TreeMap<>();
    for (Host host : cluster.replica().view().hosts()) {
      if (term != 0 && host.state() == HostState.ACTIVE && host.grant().isEphemeral()) {
        check(host, before.get(host.id()));
      }
    }
    checkNanos = seen.isEmpty() ? Long.MAX_VALUE : context.inMillis(CHECK_MILLIS);
  }

  private void check(Host host, @Nullable Seen before) {
    Seen now =
        before != null && before.renewal() == host.renewal()
            ? before
            : new Seen(
                host.renewal(),
                context.inMillis(
                    new EphemeralTimes(host.grant().ephemeralMillis()).removeMillis()));
    seen.put(host.id(), now);
    if (now.removeNanos() <= context.now()
        && removing.size() < MAX_IN_FLIGHT
        && removing.add(host.id())) {
      cluster
          .proposer()
          .submit(
              new WorkerCommands.ExpireHost(host.id(), host.renewal()),
              new Ignored<>(() -> removing.remove(host.id())));
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return checkNanos;
  }
}
