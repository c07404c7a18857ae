package io.weft.chaos.workload;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.weft.chaos.traffic.Prober;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.List;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The probes of one expectation, as the history stores them. */
record Probed(Expectation expected, List<Sample> samples) {
  static final String F = "probed";

  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES).build();

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Sample(long fromNanos, long untilNanos, Prober.Result result) {
    /**
     * When the probe counts as ended: no earlier than its timeout, so that a slow failure earns no
     * extra exemption.
     */
    long endNanos() {
      return Math.max(untilNanos, fromNanos + Prober.TIMEOUT_MILLIS * 1_000_000L);
    }
  }

  static List<Probed> of(List<Operation> history) {
    return history.stream()
        .filter(line -> line.f().equals(F) && line.type() == OperationType.OK)
        .map(line -> JSON.convertValue(line.value(), Probed.class))
        .toList();
  }

  List<Sample> before(long nanos) {
    return samples.stream().filter(sample -> sample.endNanos() <= nanos).toList();
  }

  JsonNode toJson() {
    return JSON.valueToTree(this);
  }
}
