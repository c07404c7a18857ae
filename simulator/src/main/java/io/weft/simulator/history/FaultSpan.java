package io.weft.simulator.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * One fault in a history, from the start of its injection until its verified removal.
 *
 * @param lines two that inject it, and two that lift it unless the round ended first
 */
public record FaultSpan(List<Operation> lines) {
  /** The key of the fault's kind in an injection's value. */
  public static final String STRIKES = "strikes";

  /** The key of the fault's kind in a removal's value. */
  public static final String LIFTS = "lifts";

  /** The key that pairs an injection with its removal, if faults can end in any order. */
  public static final String NUMBER = "fault";

  /** Set on a fault injected while frames may depend on relays, links or NAT keepalives. */
  public static final String DETOURS = "detours";

  /** Set on a partition that the agents must route around. */
  public static final String ROUTABLE = "routable";

  /** Operations that end a fault in histories without {@link #LIFTS}. */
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

  /** Faults that neither stop an agent nor drop packets. */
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

  /** Faults of agents or their links, which must not affect the data plane (INV-NET-4). */
  private static final Pattern SPARES_FRAMES =
      Pattern.compile(
          "(kill|stop|storm|pause|starve|roll|slow|full|enospc|bitrot|truncate)(-.*)?|partition-tcp|messages-lost");

  private static final int ALL_LINES = 4;

  /** Lists the faults in injection order. Unnumbered ones are lifted last in, first out. */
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

  /** The operation's name, such as "crash". */
  public String f() {
    return lines.getFirst().f();
  }

  /** The fault's kind, such as "kill-leader". */
  public String kind() {
    return value(lines.getFirst()).path(STRIKES).asString(f());
  }

  /** The hosts named by its injection or removal. */
  public List<String> hosts() {
    List<String> named = new ArrayList<>();
    lines.forEach(line -> value(line).path("hosts").forEach(host -> named.add(host.asString(""))));
    return named.stream().distinct().toList();
  }

  /** Whether this fault makes the host leave or be removed. */
  public boolean parts(String host) {
    return value(lines.getFirst()).has(AddressCalls.PARTING) && hosts().contains(host);
  }

  /**
   * Whether the cluster must repair this fault itself, so that its recorded end precedes the
   * recovery.
   */
  public boolean isLeftToTheCluster() {
    return Set.of("mended", "renumbered").contains(lines.getLast().f());
  }

  /** When it began, on the history's clock. */
  public long fromNanos() {
    return lines.getFirst().timeNanos();
  }

  /** When it ended; {@link Long#MAX_VALUE} if it never did. */
  public long untilNanos() {
    return lines.size() == ALL_LINES && lines.getLast().type() == OperationType.OK
        ? lines.getLast().timeNanos()
        : Long.MAX_VALUE;
  }

  /** Whether both its injection and its removal were verified. */
  public boolean proven() {
    return untilNanos() != Long.MAX_VALUE && lines.get(1).type() == OperationType.OK;
  }

  /** Whether it neither stops an agent nor drops packets. */
  public boolean harmless() {
    return HARMLESS.contains(f());
  }

  /** Whether it has the flag {@link #DETOURS} or {@link #ROUTABLE}. */
  public boolean has(String flag) {
    return value(lines.getFirst()).has(flag);
  }

  /** Whether it drops only large packets. */
  public boolean sparesSmallPackets() {
    return f().equals("mtu-narrow");
  }

  /** Whether it causes only brief loss, which streams survive (design/data-plane.md). */
  public boolean isHandover() {
    return f().equals("upgrade") || f().equals("downgrade");
  }

  /** Whether it may drop packets between two hosts. A fault without hosts affects all. */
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
      if (each.asString("").equals(host)) {
        return true;
      }
    }
    return false;
  }
}
