package io.weft.simulator.history;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A round's first operation, which lists the running, connected hosts so that the round can be
 * checked alone. Older runs have one unnumbered mark per part.
 */
public final class RoundMark {
  private static final String F = new Fault.Cluster(List.of()).f();
  private static final String ROUND = "round";

  private RoundMark() {}

  public static void record(HistoryRecorder recorder, List<String> hosts, int round) {
    JsonNode value = ((ObjectNode) new Fault.Cluster(hosts).toJson()).put(ROUND, round);
    recorder.fault(F, value);
  }

  /** Whether a line is the invocation or the completion of a round mark. */
  public static boolean is(Operation line) {
    return line.process().equals(Operation.NEMESIS) && line.f().equals(F);
  }

  /** The history's round number; 0 if it has none. */
  public static int number(List<Operation> history) {
    return value(history).path(ROUND).asInt(0);
  }

  /** The history's number of hosts. */
  public static int hosts(List<Operation> history) {
    return value(history).path("hosts").size();
  }

  private static JsonNode value(List<Operation> history) {
    JsonNode value = history.isEmpty() ? null : history.getFirst().value();
    return value == null ? JsonNodeFactory.instance.objectNode() : value;
  }
}
