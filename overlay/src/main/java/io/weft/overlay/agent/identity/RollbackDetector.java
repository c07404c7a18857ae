package io.weft.overlay.agent.identity;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stops a restarted leader whose log lacks entries that a peer has applied (INV-RAFT-1). */
public final class RollbackDetector implements Controller {

  /**
   * How long after startup a peer's claim of a rollback counts. Later claims are ignored, since a
   * restore requires a restart.
   */
  private static final long WINDOW_MILLIS = 600_000;

  private static final int MAX_TIMES = 4096;

  private final HostContext context;
  private final ClusterContext cluster;
  private final RegistryReplica replica;
  private final InstanceController instances;

  /** The log's time by index, which is the same on all replicas of one history. */
  private final TreeMap<Long, Long> times = new TreeMap<>();

  /** The peers whose position has not been found in this replica's history. */
  private final TreeMap<NodeId, Hello> unmatched = new TreeMap<>();

  /** The last worker to claim a rollback, which only an operator can check. */
  private @Nullable NodeId claimant;

  private long untilNanos;
  private boolean greeted;
  private boolean probing;

  public RollbackDetector(ClusterContext cluster, InstanceController instances) {
    this.context = cluster.context();
    this.cluster = cluster;
    this.replica = cluster.replica();
    this.instances = instances;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(RegistryReplica.Applied.class, _ -> record(false));
    bus.on(Signal.RegistryUpdated.class, signal -> record(signal.update().reset()));
    bus.on(
        Signal.Greeted.class,
        signal -> {
          greeted = true;
          if (context.options.ranBefore() && context.now() < untilNanos) {
            unmatched.put(signal.peer(), signal.hello());
          }
        });
  }

  @Override
  public void start() {
    untilNanos = context.inMillis(WINDOW_MILLIS);
    record(true);
  }

  private void record(boolean skipped) {
    if (skipped || times.size() >= MAX_TIMES) {
      times.clear();
    }
    times.put(replica.index(), replica.view().timeMillis());
  }

  /** Whether this replica has reached the log position of every peer that it has connected to. */
  boolean caughtUp() {
    return greeted && unmatched.isEmpty();
  }

  @Override
  public void runDue() {
    if (unmatched.isEmpty()) {
      return;
    }
    unmatched.values().removeIf(hello -> matches(hello) || untilNanos <= context.now());
    if (!unmatched.isEmpty() && cluster.voters().leads() && !probing) {
      probing = true;
      // After a read barrier, the replica has every entry that was committed before these hellos
      // arrived.
      TreeMap<NodeId, Hello> before = new TreeMap<>(unmatched);
      cluster
          .proposer()
          .probe(
              () -> {
                probing = false;
                record(false);
                before.forEach(this::verify);
              },
              _ -> probing = false);
    }
  }

  @Override
  public boolean isDirty() {
    return !unmatched.isEmpty();
  }

  private boolean matches(Hello hello) {
    Map.Entry<Long, Long> own = times.floorEntry(hello.getRegistryIndex());
    return hello.getRegistryIndex() <= replica.index()
        && (own == null || own.getValue() == hello.getRegistryTimeMillis());
  }

  private void verify(NodeId peer, Hello hello) {
    unmatched.remove(peer, hello);
    if (!matches(hello)
        && RecoveryEpoch.of(hello.getRegistryIndex()) == RecoveryEpoch.of(replica.index())
        && !replica.view().revoked(peer)) {
      if (cluster.access().isWorker(peer)) {
        cluster.access().refuse(peer, "stopping a leader for a lost log entry");
        claimant = peer;
        return;
      }
      context.event(
          "registry-rolled-back",
          context.identity.name(),
          "%s has applied entry %d, which this leader's log has lost"
              .formatted(cluster.directory().nameOf(peer), hello.getRegistryIndex()));
      instances.save(instances.instance().in(Instance.State.ROLLED_BACK));
    }
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (claimant != null && !replica.view().revoked(claimant)) {
      report.accept(
          Problem.warn(
              "rollback-claimed",
              "worker %s claims registry entries that this leader's log lacks"
                  .formatted(cluster.directory().nameOf(claimant)),
              "if this host's disk was restored, see 'weft registry recover --help'; otherwise revoke that worker"));
    }
  }
}
