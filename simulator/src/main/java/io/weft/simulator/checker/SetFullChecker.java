package io.weft.simulator.checker;

import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Checks INV-SYN-1 for a network's endpoints, like Jepsen's set-full. An endpoint is expected in
 * every read between its acknowledged attach and its requested detach. It is <em>lost</em> if a
 * host's last read misses it, and <em>stale</em> if only earlier reads do. Gossip is eventually
 * consistent, so only loss is a violation.
 */
public final class SetFullChecker implements Checker {
  /**
   * The outcome for an endpoint that some read expected.
   *
   * @param unstableNanos from its acknowledgement to the start of the last read that missed it; 0
   *     if none did
   * @param lostAt the hosts whose last read missed it
   */
  public record Fate(String id, long acknowledgedNanos, long unstableNanos, List<String> lostAt) {
    /** Whether it was missing only temporarily. */
    public boolean stale() {
      return unstableNanos > 0 && lostAt.isEmpty();
    }
  }

  @Override
  public String name() {
    return "set-full";
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<Verdict.Violation> violations = new ArrayList<>();
    for (Fate fate : fates(history)) {
      if (!fate.lostAt().isEmpty()) {
        violations.add(
            new Verdict.Violation(
                "INV-SYN-1",
                fate.acknowledgedNanos() + fate.unstableNanos(),
                fate.id()
                    + " was acknowledged and is lost at "
                    + String.join(", ", fate.lostAt())));
      }
    }
    violations.sort(Comparator.comparingLong(Verdict.Violation::timeNanos));
    long reads =
        history.stream().filter(line -> is(line, OperationType.OK, AddressCalls.SHOWN)).count();
    return Verdict.of(name(), violations, List.of(), reads);
  }

  /** Returns all outcomes, sorted by endpoint ID. */
  public static List<Fate> fates(List<Operation> history) {
    Map<String, Long> began = new TreeMap<>();
    Map<String, Long> acknowledged = new TreeMap<>();
    Set<String> detaching = new TreeSet<>();
    Map<String, Long> unstable = new TreeMap<>();
    Map<String, Set<String>> lastMissed = new TreeMap<>();
    for (Operation line : Departures.asDetaching(FailedCalls.without(history))) {
      JsonNode value = line.value();
      if (is(line, OperationType.INVOKE, AddressCalls.SHOWN)) {
        began.put(line.process(), line.timeNanos());
      } else if (value != null && is(line, OperationType.OK, AddressCalls.ATTACH)) {
        acknowledged.put(value.path("id").asString(""), line.timeNanos());
      } else if (value != null && is(line, OperationType.INVOKE, AddressCalls.DETACH)) {
        detaching.add(value.path("id").asString("")); // perhaps before it is acknowledged
      } else if (value != null && is(line, OperationType.OK, AddressCalls.SHOWN)) {
        long readNanos = began.getOrDefault(line.process(), 0L);
        Map<String, Long> missed = new TreeMap<>(acknowledged);
        missed.keySet().removeAll(detaching);
        missed.values().removeIf(since -> since >= readNanos);
        missed.keySet().forEach(id -> unstable.putIfAbsent(id, 0L));
        value.path("ids").forEach(id -> missed.remove(id.asString("")));
        missed.forEach((id, since) -> unstable.merge(id, readNanos - since, Math::max));
        lastMissed.put(value.path("observer").asString(""), missed.keySet());
      }
    }
    List<Fate> fates = new ArrayList<>();
    unstable.forEach((id, nanos) -> {
      List<String> lostAt =
          lastMissed.entrySet().stream()
              .filter(host -> host.getValue().contains(id))
              .map(Map.Entry::getKey)
              .toList();
      fates.add(new Fate(id, acknowledged.getOrDefault(id, 0L), nanos, lostAt));
    });
    return fates;
  }

  private static boolean is(Operation line, OperationType type, String f) {
    return line.type() == type && line.f().equals(f);
  }
}
