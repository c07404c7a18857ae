package io.weft.chaos.workload;

import io.weft.node.api.view.HostView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.RegistryChangeView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryEntryView;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.checker.linear.NetworkNames;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import io.weft.simulator.history.RoundMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * INV-RAFT-1 as watchers see it: entries are identical on all hosts, in order, and include every
 * one that was acknowledged or seen by another watcher.
 */
final class WatchChecker implements Checker {
  /** The operation that asks for what has changed after an index. */
  static final String FOLLOW = "follow";

  /**
   * A {@link #FOLLOW} on a host that has every earlier write; each round starts and ends with one.
   */
  static final String CATCH_UP = "catch-up";

  private static final String INVARIANT = "INV-RAFT-1";
  private static final String HOST = "host";
  private static final String AFTER = "after";
  private static final String UP_TO = "index";
  private static final String ENTRIES = "entries";
  private static final String CHANGES = "changes";
  private static final String RESET = "reset";

  /** The disruptive fault kinds that can target all hosts without terminating any agent. */
  private static final Pattern SPARES_AGENTS = Pattern.compile("(pause|loss|mtu|netem)(-.*)?");

  /**
   * The entries in one watch response, which covers the indexes above {@code after} through {@code
   * upTo}.
   */
  private record Told(
      long timeNanos, String host, long after, long upTo, TreeMap<Long, String> entries) {}

  @Override
  public String name() {
    return "watch";
  }

  /** A watch response as it is recorded in the history. */
  static JsonNode value(String host, long after, RegistryChangesView changes) {
    ObjectNode value = JsonNodeFactory.instance.objectNode();
    value.put(HOST, host).put(AFTER, after).put(UP_TO, changes.index());
    ArrayNode entries = value.putArray(ENTRIES);
    for (RegistryEntryView entry : changes.entries()) {
      ObjectNode one = entries.addObject().put(UP_TO, entry.index());
      if (entry.reset()) {
        one.put(RESET, true); // all that there is: too much to keep, and of no single entry
      } else {
        one.put(
            CHANGES, String.join("; ", entry.changes().stream().map(WatchChecker::text).toList()));
      }
    }
    return value;
  }

  private static String text(RegistryChangeView change) {
    NetworkView network = change.network();
    LeaseView lease = change.lease();
    HostView host = change.host();
    String is =
        network != null
            ? network.name() + " " + network.subnet()
            : lease != null
                ? lease.state() + " " + lease.fence()
                : host != null ? host.name() + " " + host.state() : "gone";
    return change.kind() + " " + change.id() + " is " + is;
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<Verdict.Violation> violations = new ArrayList<>();
    List<Told> all = new ArrayList<>();
    List<Told> ends = new ArrayList<>();
    TreeMap<Long, String> known = new TreeMap<>();
    for (Operation operation : history) {
      boolean caughtUp = operation.f().equals(CATCH_UP);
      if ((caughtUp || operation.f().equals(FOLLOW)) && operation.type() == OperationType.OK) {
        Told told = read(operation, violations);
        all.add(told);
        if (caughtUp) {
          ends.add(told);
        }
        told.entries().forEach((index, changes) -> same(known, index, changes, told, violations));
      }
    }
    for (Told told : all) {
      known.subMap(told.after(), false, told.upTo(), true).entrySet().stream()
          .filter(entry -> !told.entries().containsKey(entry.getKey()))
          .findFirst()
          .ifPresent(entry ->
              violations.add(
                  violation(told, "skipped entry %d: %s", entry.getKey(), entry.getValue())));
    }
    List<String> gaps = new ArrayList<>();
    if (ends.size() > 1) {
      long first = ends.getFirst().upTo();
      // A reset may have a higher index than the last change: some entries change nothing.
      if (ends.stream().skip(1).anyMatch(end -> end.after() <= first)
          || toldOneByOne(all, first, ends.getLast().upTo())) {
        untold(history, String.join("; ", known.values()) + ";", violations);
      } else if (!mayAllHaveStartedAnew(history)) {
        gaps.add("some entries were delivered only by resets, although not all agents restarted");
      }
    }
    return Verdict.of(name(), violations, gaps, all.size());
  }

  private static boolean mayAllHaveStartedAnew(List<Operation> history) {
    Set<String> struck = new TreeSet<>();
    FaultSpan.of(history).stream()
        .filter(fault -> !fault.harmless() && !SPARES_AGENTS.matcher(fault.kind()).matches())
        .forEach(fault -> struck.addAll(fault.hosts()));
    return !struck.isEmpty() && struck.size() >= RoundMark.hosts(history);
  }

  /**
   * Whether watchers received every entry in this index range individually, and not only through a
   * reset, as after a restart of all hosts.
   */
  private static boolean toldOneByOne(List<Told> all, long after, long upTo) {
    long reached = after;
    for (Told told : all.stream().sorted(Comparator.comparingLong(Told::after)).toList()) {
      reached = told.after() <= reached ? Math.max(reached, told.upTo()) : reached;
    }
    return reached >= upTo;
  }

  /**
   * Reports the acknowledged writes that no watcher received. Agreement alone would also hold if no
   * watcher received anything.
   */
  private static void untold(
      List<Operation> history, String changes, List<Verdict.Violation> violations) {
    for (Operation write : history) {
      JsonNode value = write.value();
      boolean made = write.f().equals(NetworkNames.CREATE);
      if (write.type() != OperationType.OK
          || !(made || write.f().equals(NetworkNames.REMOVE))
          || value == null
          || !value.path(1).isString()) {
        continue;
      }
      String change =
          "network %s is %s"
              .formatted(value.path(1).asString(""), made ? value.path(0).asString("") : "gone");
      if (!changes.contains(change + (made ? " " : ";"))) {
        violations.add(
            new Verdict.Violation(
                INVARIANT, write.timeNanos(), "no watcher was notified that " + change));
      }
    }
  }

  private static Told read(Operation operation, List<Verdict.Violation> violations) {
    JsonNode value = Objects.requireNonNull(operation.value());
    long after = value.path(AFTER).asLong(0);
    Told told =
        new Told(
            operation.timeNanos(),
            value.path(HOST).asString(""),
            after,
            value.path(UP_TO).asLong(0),
            new TreeMap<>());
    if (told.upTo() < after) {
      violations.add(violation(told, "goes back to entry %d, from %s", told.upTo(), after));
      return new Told(told.timeNanos(), told.host(), told.upTo(), told.upTo(), told.entries());
    }
    for (JsonNode entry : value.path(ENTRIES)) {
      long index = entry.path(UP_TO).asLong(0);
      if (entry.path(RESET).asBoolean(false)) {
        // What came before is in it, and not told of one by one.
        told = new Told(told.timeNanos(), told.host(), index, told.upTo(), new TreeMap<>());
      } else if (index <= told.after()
          || (!told.entries().isEmpty() && index <= told.entries().lastKey())) {
        violations.add(violation(told, "delivered entry %d again: %s", index, entry.path(CHANGES)));
      } else {
        told.entries().put(index, entry.path(CHANGES).asString(""));
      }
    }
    return told;
  }

  private static void same(
      Map<Long, String> known,
      long index,
      String changes,
      Told told,
      List<Verdict.Violation> violations) {
    String before = known.putIfAbsent(index, changes);
    if (before != null && !before.equals(changes)) {
      violations.add(
          violation(told, "disagrees with another watcher on entry %d: %s", index, changes));
    }
  }

  private static Verdict.Violation violation(Told told, String what, long index, Object changes) {
    return new Verdict.Violation(
        INVARIANT, told.timeNanos(), told.host() + " " + what.formatted(index, changes));
  }
}
