package io.weft.simulator.checker.traffic;

import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A round's traffic results: the value of the operation {@value #F}. Times are on the history's
 * clock.
 *
 * @param readyNanos when full connectivity was first confirmed, before any fault; null if never
 * @param steadyNanos when it was confirmed after the heal; null if never
 * @param capture null if the packet capture failed
 */
public record TrafficResult(
    @Nullable Long readyNanos,
    @Nullable Long steadyNanos,
    List<FlowResult> flows,
    @Nullable Capture capture) {
  /** The operation's name in a history. */
  public static final String F = "talked";

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          // Runs of earlier releases lack the numbers and flags that were added since.
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  /**
   * Packet counts from the underlay capture.
   *
   * @param tunnelPackets ESP packets
   * @param marked packets containing the endpoints' marker in plaintext
   * @param controls marked packets sent deliberately, to validate the capture
   * @param vxlanPackets unencrypted VXLAN packets
   * @param missed frames that the capture dropped; null if not counted
   * @param markedIn marked packets by kind, with controls under {@code gossip}; null if not counted
   */
  public record Capture(
      long tunnelPackets,
      long marked,
      long controls,
      long vxlanPackets,
      @Nullable Long missed,
      @Nullable SortedMap<String, Long> markedIn) {
    /** The number of leaked plaintext packets. */
    public long inClear() {
      // A missed control must not excuse a packet of another kind.
      long excused =
          markedIn == null ? controls : Math.min(controls, markedIn.getOrDefault("gossip", 0L));
      return Math.max(vxlanPackets, marked - excused);
    }
  }

  /** Empty for other operations, and for older histories that kept only totals. */
  public static Optional<TrafficResult> of(Operation operation) {
    JsonNode value = operation.value();
    return operation.f().equals(F) && value != null && value.has("flows")
        ? Optional.of(JSON.convertValue(value, TrafficResult.class))
        : Optional.empty();
  }

  /** The faults that overlap this round. */
  List<FaultSpan> its(List<FaultSpan> faults) {
    return faults.stream()
        .filter(fault -> readyNanos == null || fault.untilNanos() >= readyNanos)
        .filter(fault -> steadyNanos == null || fault.fromNanos() <= steadyNanos)
        .toList();
  }

  public JsonNode toJson() {
    return JSON.valueToTree(this);
  }

  /** One of the lists, summed over all flows and slots. */
  public long sum(Function<FlowResult, List<Long>> list) {
    return flows.stream().map(list).flatMap(List::stream).mapToLong(Long::longValue).sum();
  }
}
