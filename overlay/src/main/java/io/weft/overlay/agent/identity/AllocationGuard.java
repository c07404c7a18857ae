package io.weft.overlay.agent.identity;

import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.request.Refusal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Holds allocations after a start, while the replica may list leases that are gone (INV-IPAM-1).
 */
public final class AllocationGuard implements Controller {

  /** How long a host that reaches no peer waits before it trusts its saved replica. */
  private static final long CATCH_UP_MILLIS = 5_000;

  /** How long a restored host waits for a quorum before it refuses allocations. */
  private static final long CONFIRM_MILLIS = 15_000;

  private static final int MAX_WAITING = 1024;
  private static final Problem UNCONFIRMED =
      Problem.fail(
          "leases-unconfirmed",
          "this host's data directory was moved or restored, and no quorum has confirmed its leases",
          "connect it to the voters");

  private final HostContext context;
  private final ClusterContext cluster;
  private final InstanceController instances;
  private final RollbackDetector rollback;
  private final Consumer<Signal.MayAllocate> next;
  private final Deque<Signal.MayAllocate> waiting = new ArrayDeque<>();
  private long catchUpNanos;
  private long confirmNanos;
  private boolean caughtUp;
  private boolean probing;
  private boolean confirmationUnsaved;

  /**
   * Whether allocations after a restart still need verification by a quorum, since peers can be as
   * outdated as this host.
   */
  private boolean usedUnverified;

  public AllocationGuard(
      ClusterContext cluster,
      InstanceController instances,
      RollbackDetector rollback,
      Consumer<Signal.MayAllocate> next) {
    this.next = next;
    this.context = cluster.context();
    this.cluster = cluster;
    this.instances = instances;
    this.rollback = rollback;
  }

  @Override
  public void start() {
    catchUpNanos = context.inMillis(CATCH_UP_MILLIS);
    confirmNanos = context.inMillis(CONFIRM_MILLIS);
    caughtUp = !context.options.ranBefore() || context.options.whereOthersMayBe().isEmpty();
  }

  private boolean holding() {
    return !caughtUp || (instances.instance().restored() && context.now() < confirmNanos);
  }

  /** Passes the request on, holds it, or refuses it. */
  public void request(Signal.MayAllocate request) {
    Problem conflict = instances.conflict().orElse(null);
    if (instances.instance().halted()) {
      request
          .refuse()
          .accept(
              new Refusal(
                  Refusal.Kind.REFUSED,
                  "this host's data directory is outdated; see the agent's log"));
    } else if (conflict != null) {
      request.refuse().accept(refusal(Refusal.Kind.REFUSED, conflict));
    } else if (holding() && waiting.size() < MAX_WAITING) {
      waiting.addLast(request);
    } else if (instances.instance().restored()) {
      request.refuse().accept(refusal(Refusal.Kind.NO_QUORUM, UNCONFIRMED));
    } else if (holding()) {
      request
          .refuse()
          .accept(
              new Refusal(Refusal.Kind.NO_QUORUM, "the agent is still starting; retry shortly"));
    } else {
      usedUnverified = context.options.ranBefore();
      next.accept(request);
    }
  }

  private static Refusal refusal(Refusal.Kind kind, Problem problem) {
    return new Refusal(kind, problem.message() + "; " + problem.remedy());
  }

  @Override
  public void runDue() {
    caughtUp = caughtUp || rollback.caughtUp() || catchUpNanos <= context.now();
    if (caughtUp && needsProbe()) {
      probing = true;
      cluster.proposer().probe(this::confirmed, _ -> probing = false);
    }
    if (confirmationUnsaved && context.storage.isWritable()) {
      confirmationUnsaved = false;
      instances.save(instances.instance().confirmed());
    }
    while (!waiting.isEmpty() && !holding()) {
      request(waiting.removeFirst());
    }
  }

  @Override
  public boolean isDirty() {
    return !caughtUp || needsProbe() || confirmationUnsaved || !waiting.isEmpty();
  }

  private boolean needsProbe() {
    return (usedUnverified || instances.instance().restored()) && !probing;
  }

  private void confirmed() {

    context.bus.publish(new Signal.ReplicaConfirmed());
    confirmationUnsaved = instances.instance().restored();
    if (confirmationUnsaved) {
      context.saveRegistry();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return caughtUp ? confirmNanos : catchUpNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (instances.instance().restored() && !holding()) {
      report.accept(UNCONFIRMED);
    }
  }
}
