package io.weft.simulator.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One fault in a history, from when it began to be put in place until it was seen to be gone.
 *
 * @param lines of the nemesis: two that strike, and two that lift unless the round ended before
 */
public record FaultSpan(List<Operation> lines) {
  /** The key in a striking act's value that has the fault's kind. */
  public static final String STRIKES = "strikes";

  /** The same in a lifting act's. */
  public static final String LIFTS = "lifts";

  /** The key in both that has a fault's number, where faults are lifted in any order. */
  public static final String NUMBER = "fault";

  /** Set on a fault injected while frames may depend on relays, links or NAT keepalives. */
  public static final String DETOURS = "detours";

  /** Set on a partition that the agents must route around. */
  public static final String ROUTABLE = "routable";

  /** What lifts a fault in histories whose values do not say so. */
  private static final Set<String> ENDS =
      Set.of(
          "restart",
          "resume",
          "heal",
          "rotated",
          "mended",
          "replaced",
          "renumbered",
          "mtu-wide",
          "clock-right",
          "disk-has-room");

  /** Acts that end no agent and keep no packet from arriving. */
  private static final Set<String> HARMLESS =
      Set.of(
          "none",
          "rotate-gossip",
          "rotate-tunnels",
          "clock-wrong",
          "delay",
          "reorder",
          "duplicate",
          "replay");

  /** Kinds that strike agents or their links, and leave alone what carries frames (INV-NET-4). */
  private static final Pattern SPARES_FRAMES =
      Pattern.compile(
          "(kill|stop|storm|pause|starve|roll|slow|full|enospc|bitrot|truncate)(-.*)?|partition-tcp|messages-lost");

  private static final int ALL_LINES = 4;

  /**
   * All of a history, in the order in which they struck; without numbers the last is lifted first.
   */
  public static List<FaultSpan> of(List<Operation> history) {
    List<List<Operation>> all = new ArrayList<>();
    Deque<List<Operation>> placed = new ArrayDeque<>();
    List<Operation> lines = new ArrayList<>();
    for (Operation line : history) {
      if (!line.process().equals(Operation.NEMESIS) || RoundMark.is(line)) {
        continue;
      }
      if (line.type() == OperationType.INVOKE) {
        if (!placed.isEmpty()
            && (value(line).has(LIFTS) || (!value(line).has(STRIKES) && ENDS.contains(line.f())))) {
          lines = lifted(placed, value(line).path(NUMBER));
        } else {
          lines = new ArrayList<>();
          all.add(lines);
          placed.push(lines);
        }
      }
      lines.add(line);
    }
    return all.stream().map(each -> new FaultSpan(List.copyOf(each))).toList();
  }

  private static List<Operation> lifted(Deque<List<Operation>> placed, JsonNode number) {
    List<Operation> found =
        placed.stream()
            .filter(lines -> value(lines.getFirst()).path(NUMBER).equals(number))
            .findFirst()
            .orElseGet(placed::getFirst);
    placed.remove(found);
    return found;
  }

  private static JsonNode value(Operation line) {
    JsonNode value = line.value();
    return value == null ? JsonNodeFactory.instance.objectNode() : value;
  }

  /** The act's name, such as "crash". */
  public String f() {
    return lines.getFirst().f();
  }

  /** Such as "kill-leader". */
  public String kind() {
    return value(lines.getFirst()).path(STRIKES).asText(f());
  }

  /** The hosts that it names one by one, when it strikes or when it is lifted. */
  public List<String> hosts() {
    List<String> named = new ArrayList<>();
    lines.forEach(line -> value(line).path("hosts").forEach(host -> named.add(host.asText())));
    return named.stream().distinct().toList();
  }

  /** Whether the host leaves the cluster by it, or is removed. */
  public boolean parts(String host) {
    return value(lines.getFirst()).has(AddressCalls.PARTING) && hosts().contains(host);
  }

  /** Whether there is nothing to lift, so that its end comes before the cluster has mended it. */
  public boolean isLeftToTheCluster() {
    return Set.of("mended", "renumbered").contains(lines.getLast().f());
  }

  /** When it began, on the history's clock. */
  public long fromNanos() {
    return lines.getFirst().timeNanos();
  }

  /** When it was gone; the greatest number if it never was. */
  public long untilNanos() {
    return lines.size() == ALL_LINES && lines.getLast().type() == OperationType.OK
        ? lines.getLast().timeNanos()
        : Long.MAX_VALUE;
  }

  /** Whether it was seen to hold, and then to be gone. */
  public boolean proven() {
    return untilNanos() != Long.MAX_VALUE && lines.get(1).type() == OperationType.OK;
  }

  /** Whether it ends no agent and keeps no packet from arriving. */
  public boolean harmless() {
    return HARMLESS.contains(f());
  }

  /** Whether it has the flag {@link #DETOURS} or {@link #ROUTABLE}. */
  public boolean has(String flag) {
    return value(lines.getFirst()).has(flag);
  }

  /** Whether it loses large packets only. */
  public boolean sparesSmallPackets() {
    return f().equals("mtu-narrow");
  }

  /**
   * Whether it loses packets for a moment only, which a stream outlasts
   * (docs/internals/data-plane.md).
   */
  public boolean isHandover() {
    return f().equals("upgrade") || f().equals("downgrade");
  }

  /** Whether it may lose packets between two hosts; one that names nobody may do so anywhere. */
  public boolean comesBetween(String one, String other) {
    JsonNode value = value(lines.getFirst());
    if (value.has(DETOURS)) {
      return !harmless();
    }
    if (harmless() || SPARES_FRAMES.matcher(kind()).matches()) {
      return false;
    }
    if (value.has("groups")) {
      for (JsonNode group : value.path("groups")) {
        if (names(group, one) && names(group, other)) {
          return false;
        }
      }
      return true;
    }
    JsonNode hosts = value.path("hosts");
    return hosts.isEmpty() || names(hosts, one) || names(hosts, other);
  }

  private static boolean names(JsonNode hosts, String host) {
    for (JsonNode each : hosts) {
      if (each.asText().equals(host)) {
        return true;
      }
    }
    return false;
  }
}
