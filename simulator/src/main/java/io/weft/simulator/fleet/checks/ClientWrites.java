package io.weft.simulator.fleet.checks;

import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.simulator.figures.Quantile;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.history.OperationType;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Times the clients' registry writes, and records them in the history. Only those from the first
 * fault on count in the rates.
 */
public final class ClientWrites {
  public static final String TOTAL = "writes";
  public static final String FAILED = "writes-failed";
  public static final String SLOW = "writes-slow";

  public static final String LATENCY_P50 = "write-latency-ms-p50";
  public static final String LATENCY_P99 = "write-latency-ms-p99";

  /** A write that takes longer counts as unavailable. */
  public static final long SLOW_NANOS = 1_000_000_000L;

  private static final String PROCESS = "writer-";
  private static final String F = "write";

  private record Pending(long atNanos, int host, ObjectNode value) {}

  private final Fleet fleet;
  private final long firstFaultNanos;
  private final SortedMap<Long, Pending> pending = new TreeMap<>();
  private final List<Long> latencyNanos = new ArrayList<>();
  private long nextId;
  private long total;
  private long failed;
  private long slow;

  ClientWrites(Fleet fleet) {
    this.fleet = fleet;
    firstFaultNanos = firstFaultNanos(fleet.scenario());
  }

  /** When the rates begin to count; 0 without faults. */
  public static long firstFaultNanos(Scenario scenario) {
    return FleetHost.millis(
        scenario.faults().stream().mapToLong(FaultSpec::atMillis).min().orElse(0));
  }

  /** Whether a refused write may still take effect. Like a user, this goes by the message. */
  public static boolean isIndeterminate(Refusal refusal) {
    return refusal.kind() == Refusal.Kind.NO_QUORUM
        && !refusal.message().startsWith("nothing was changed");
  }

  public <T> Reply<T> timed(int host, String command, Reply<T> reply) {
    long id = begin(host, command);
    return Reply.of(
        answer -> {
          end(id, OperationType.OK, "applied");
          reply.done(answer);
        },
        refusal -> {
          OperationType failure =
              isIndeterminate(refusal) ? OperationType.INFO : OperationType.FAIL;
          switch (refusal.kind()) {
            case NO_QUORUM, FAILED -> end(id, failure, refusal.message());
            // A rejection by the registry's rules shows that it is available.
            default -> end(id, OperationType.OK, refusal.message());
          }
          reply.refused(refusal);
        });
  }

  /** Records a write that failed because no admin was running. */
  public void foundNoHost() {
    end(begin(0, "RemoveNetwork"), OperationType.FAIL, "no admin is running");
  }

  /** Fails the writes that never got a response. */
  void finish() {
    List.copyOf(pending.keySet()).forEach(id -> end(id, OperationType.INFO, "no response"));
  }

  private long begin(int host, String command) {
    ObjectNode value =
        JsonNodeFactory.instance.objectNode().put("host", host).put("command", command);
    fleet.history().invoke(PROCESS + nextId, F, value);
    pending.put(nextId, new Pending(fleet.world().nowNanos(), host, value));
    return nextId++;
  }

  private void end(long id, OperationType outcome, String result) {
    Pending write = pending.remove(id);
    if (write == null) {
      return;
    }
    switch (outcome) {
      case OK ->
          fleet.history().ok(PROCESS + id, F, write.value().deepCopy().put("result", result));
      case FAIL -> fleet.history().fail(PROCESS + id, F, result);
      default -> fleet.history().info(PROCESS + id, F, result);
    }
    boolean completed = outcome == OperationType.OK;
    long tookNanos = fleet.world().nowNanos() - write.atNanos();
    fleet.observer().write(write.atNanos(), write.host(), tookNanos, completed);
    if (write.atNanos() >= firstFaultNanos) {
      total++;
      if (!completed) {
        failed++;
      } else {
        latencyNanos.add(tookNanos);
        slow += tookNanos > SLOW_NANOS ? 1 : 0;
      }
    }
  }

  void addTo(Map<String, Double> rates) {
    if (total > 0) {
      rates.put(TOTAL, (double) total);
      rates.put(FAILED, (double) failed);
      rates.put(SLOW, (double) slow);
    }
    if (!latencyNanos.isEmpty()) {
      latencyNanos.sort(null);
      rates.put(LATENCY_P50, latencyMillis(0.5));
      rates.put("write-latency-ms-p95", latencyMillis(0.95));
      rates.put(LATENCY_P99, latencyMillis(0.99));
      rates.put("write-latency-ms-worst", latencyMillis(1));
    }
  }

  private double latencyMillis(double share) {
    return latencyNanos.get(Quantile.index(latencyNanos.size(), share)) / 1e6;
  }
}
