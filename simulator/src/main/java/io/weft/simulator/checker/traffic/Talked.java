package io.weft.simulator.checker.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What came of a round's traffic: the value of the operation {@value #F}. Times are nanoseconds on
 * the history's clock.
 *
 * @param readyNanos when all had reached all, before any fault; null if they never did
 * @param steadyNanos when all were seen to do so again after the heal; null if they never were
 * @param capture null where the wires could not be listened to
 */
public record Talked(
    @Nullable Long readyNanos,
    @Nullable Long steadyNanos,
    List<Talk> flows,
    @Nullable Capture capture) {
  /** The operation's name in a history. */
  public static final String F = "talked";

  private static final JsonMapper JSON = new JsonMapper();

  /**
   * What was heard on the wires between the hosts.
   *
   * @param tunnelPackets how many packets of ESP
   * @param marked how many packets held the endpoints' text in clear
   * @param controls how many such the run has sent itself, to see that they are found
   * @param vxlanPackets how many packets of VXLAN in clear, whatever they held
   * @param missed how many frames came too fast to be heard; null where that was not counted
   * @param markedIn the marked packets by kind, in which the controls are {@code gossip}; null
   *     where that was not counted
   */
  public record Capture(
      long tunnelPackets,
      long marked,
      long controls,
      long vxlanPackets,
      @Nullable Long missed,
      @Nullable SortedMap<String, Long> markedIn) {
    /** How many packets of the endpoints were heard in clear. */
    public long inClear() {
      // A control that was missed makes no room for a packet of another kind.
      long excused =
          markedIn == null ? controls : Math.min(controls, markedIn.getOrDefault("gossip", 0L));
      return Math.max(vxlanPackets, marked - excused);
    }
  }

  /** Reads an operation; empty when it is another, or of a run that kept sums only. */
  public static Optional<Talked> of(Operation operation) {
    JsonNode value = operation.value();
    return operation.f().equals(F) && value != null && value.has("flows")
        ? Optional.of(JSON.convertValue(value, Talked.class))
        : Optional.empty();
  }

  /** Those that belong to this round, where a history has several. */
  List<FaultSpan> its(List<FaultSpan> faults) {
    return faults.stream()
        .filter(fault -> readyNanos == null || fault.untilNanos() >= readyNanos)
        .filter(fault -> steadyNanos == null || fault.fromNanos() <= steadyNanos)
        .toList();
  }

  /** As a history has it. */
  public JsonNode toJson() {
    return JSON.valueToTree(this);
  }

  /** One of the lists, summed over all flows and slots. */
  public long sum(Function<Talk, List<Long>> list) {
    return flows.stream().map(list).flatMap(List::stream).mapToLong(Long::longValue).sum();
  }
}
