package io.weft.overlay.endpoint;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.desired.DeviceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Holds newly wired endpoints until the data plane has applied a plan that includes them. */
final class PlanWait {
  /** How long the data plane may take to apply the plan with a new endpoint. */
  static final long APPLY_MILLIS = 20_000;

  private static final long UNPLANNED = Long.MAX_VALUE;

  private record Waiting(
      LocalEndpoint endpoint, long planVersion, long deadlineNanos, Reply<LocalEndpoint> reply) {
    Waiting inPlan(long version) {
      return new Waiting(endpoint, version, deadlineNanos, reply);
    }
  }

  private final EndpointHost host;

  /** The requests that wait for a plan, ordered by deadline. */
  private final List<Waiting> waiting = new ArrayList<>();

  private long appliedVersion;
  private List<PlanFailure> appliedFailures = List.of();

  PlanWait(EndpointHost host) {
    this.host = host;
  }

  /** Replies once the plan that this step makes is applied. */
  void begin(LocalEndpoint endpoint, Reply<LocalEndpoint> reply) {
    waiting.add(new Waiting(endpoint, UNPLANNED, host.inMillis(APPLY_MILLIS), reply));
  }

  /** Records the version of this step's plan, which may equal the previous one. */
  void planned(long version) {
    waiting.replaceAll(w -> w.planVersion() == UNPLANNED ? w.inPlan(version) : w);
    if (appliedVersion >= version) {
      applied(appliedVersion, appliedFailures);
    }
  }

  void applied(long version, List<PlanFailure> failures) {
    if (version < appliedVersion) {
      return;
    }
    appliedVersion = version;
    appliedFailures = failures;
    for (Waiting next : take(w -> w.planVersion() <= version)) {
      Optional<PlanFailure> failure =
          failures.stream().filter(f -> concerns(f, next.endpoint().record())).findFirst();
      if (failure.isPresent()) {
        fail(next, failure.get().text());
      } else {
        next.reply().done(next.endpoint());
      }
    }
  }

  /**
   * Whether a failure blocks this endpoint. Failures of other networks, endpoints or peers do not.
   */
  private static boolean concerns(PlanFailure failure, EndpointRecord endpoint) {
    return concerns(failure, endpoint.vni())
        || DeviceNames.port(endpoint.id()).equals(failure.device());
  }

  private static boolean concerns(PlanFailure failure, int vni) {
    String device = failure.device();
    return device == null
        || device.equals(DeviceNames.bridge(vni))
        || device.equals(DeviceNames.vxlan(vni));
  }

  Optional<PlanFailure> failure(int vni) {
    return appliedFailures.stream().filter(f -> concerns(f, vni)).findFirst();
  }

  private static void fail(Waiting attempt, String why) {

    attempt.reply().refused(new Refusal(Refusal.Kind.FAILED, why));
  }

  boolean isWaiting(LocalEndpoint endpoint) {
    return waiting.stream().anyMatch(w -> w.endpoint().owner().equals(endpoint.owner()));
  }

  void runDue() {
    for (Waiting next : take(w -> w.deadlineNanos() <= host.now())) {
      fail(next, "the data plane did not apply the new endpoint in time; see the agent's log");
    }
  }

  /** Ends the wait for an endpoint that has been removed. */
  void end(LocalEndpoint endpoint, String why) {
    for (Waiting next : take(w -> w.endpoint().record().id().equals(endpoint.record().id()))) {
      next.reply().refused(new Refusal(Refusal.Kind.REFUSED, why));
    }
  }

  /**
   * Removes and returns the matching requests. This precedes their replies, which may re-enter this
   * class.
   */
  private List<Waiting> take(Predicate<Waiting> due) {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Waiting> taken = waiting.stream().filter(due).toList();
    waiting.removeIf(due);
    return taken;
  }

  long nextDeadlineNanos() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.getFirst().deadlineNanos();
  }
}
