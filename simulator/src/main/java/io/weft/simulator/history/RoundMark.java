package io.weft.simulator.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The act that each round's history begins with, so that it can be judged alone: these hosts run
 * and are connected. Older runs have one for a whole part, without a number.
 */
public final class RoundMark {
  private static final String F = new Fault.Cluster(List.of()).f();
  private static final String ROUND = "round";

  private RoundMark() {}

  /** Writes it down. */
  public static void record(HistoryRecorder recorder, List<String> hosts, int round) {
    JsonNode value = ((ObjectNode) new Fault.Cluster(hosts).toJson()).put(ROUND, round);
    recorder.fault(F, value);
  }

  /** Whether this is one of its two lines. */
  public static boolean is(Operation line) {
    return line.process().equals(Operation.NEMESIS) && line.f().equals(F);
  }

  /** Which round a history is of; 0 where it does not say. */
  public static int number(List<Operation> history) {
    return value(history).path(ROUND).asInt();
  }

  /** Of how many hosts it is. */
  public static int hosts(List<Operation> history) {
    return value(history).path("hosts").size();
  }

  private static JsonNode value(List<Operation> history) {
    JsonNode value = history.isEmpty() ? null : history.getFirst().value();
    return value == null ? JsonNodeFactory.instance.objectNode() : value;
  }
}
