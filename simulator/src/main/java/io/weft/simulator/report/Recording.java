package io.weft.simulator.report;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.ServiceStep;
import io.weft.simulator.history.ClientHistory;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Records a run for its report: faults, a bounded number of events and view changes, and traffic
 * per second. In large fleets, views are only counted.
 */
public final class Recording implements RunObserver {
  /** A larger matrix is unreadable. */
  static final int MAX_MATRIX_HOSTS = 120;

  private static final int MAX_EVENTS = 20_000;
  private static final int MAX_VIEWS = 200_000;
  private static final int MAX_ARROWS = 20_000;
  private static final int MAX_WRITES = 20_000;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final boolean matrix;
  private final Sides sides;
  private final ViewTable table = new ViewTable();
  private final List<Event> events = new ArrayList<>();
  private final List<Belief> beliefs = new ArrayList<>();
  private final Lanes lanes = new Lanes();
  private final ViewCounts counts = new ViewCounts();
  private final List<Band> bands = new ArrayList<>();
  private final List<Arrow> arrows = new ArrayList<>();
  private final Map<String, Map<Integer, Long>> bytesByChannel = new TreeMap<>();
  private final Map<Boolean, Map<Integer, Latency>> latencies = new TreeMap<>();
  private final Leaders leaders = new Leaders();
  private final List<Write> writes = new ArrayList<>();
  private final Map<Integer, Long> failedWrites = new TreeMap<>();
  private final Steps steps = new Steps();
  private final Histories histories = new Histories();
  private long writesLeftOut;
  private long eventsLeftOut;
  private long arrowsLeftOut;
  private long arrowsFromNanos;

  /** Host 0 means none. */
  record Event(long atNanos, String kind, int host, String detail) {}

  /** A change in one host's view of another. */
  record Belief(long atNanos, int host, int other, String state) {}

  /** A fault; {@code untilNanos} is 0 if it is permanent or instantaneous. */
  record Band(long atNanos, long untilNanos, String kind, String detail) {}

  /** A sent message. */
  record Arrow(long atNanos, int from, int to, String channel, int bytes) {}

  /** A client's registry write. */
  record Write(long atNanos, int host, long tookNanos, boolean completed) {}

  /** Latency statistics for one second. */
  record Latency(long messages, long totalNanos, long worstNanos) {
    Latency and(Latency other) {
      return new Latency(
          messages + other.messages,
          totalNanos + other.totalNanos,
          Math.max(worstNanos, other.worstNanos));
    }
  }

  /** For hosts that are numbered from 1. */
  public Recording(int hosts) {
    this(IntStream.rangeClosed(1, hosts).toArray());
  }

  /** A scenario's numbers may have gaps, as they do after shrinking. */
  public Recording(Scenario scenario) {
    this(scenario.hosts().stream().mapToInt(ScenarioHost::number).toArray());
  }

  private Recording(int[] hosts) {
    this.matrix = hosts.length <= MAX_MATRIX_HOSTS;
    this.sides = new Sides(hosts);
  }

  @Override
  public void event(long atNanos, String kind, int host, String detail) {
    if (kind.equals("stopped")) {
      stopped(atNanos, host);
    }
    if (events.size() < MAX_EVENTS) {
      events.add(new Event(atNanos, kind, host, detail));
    } else {
      eventsLeftOut++;
    }
  }

  @Override
  public void view(long atNanos, int host, Map<Integer, String> statesOfOthers) {
    new TreeMap<>(statesOfOthers).forEach((other, state) -> believed(atNanos, host, other, state));
    for (int other : table.knownTo(host)) {
      if (!statesOfOthers.containsKey(other)) {
        believed(atNanos, host, other, null);
      }
    }
  }

  /**
   * Records a host's view of another, changed or not.
   *
   * @param state null if unknown
   */
  public void believed(long atNanos, int host, int other, @Nullable String state) {
    String before = table.put(host, other, state);
    if (Objects.equals(before, state)) {
      return;
    }
    if (!sides.separates(host, other)) {
      lanes.changed(atNanos, other, before, state);
    }
    counts.changed(second(atNanos), before, state);
    if (matrix && beliefs.size() < MAX_VIEWS) {
      beliefs.add(new Belief(atNanos, host, other, state == null ? "unknown" : state));
    }
  }

  /** Clears a stopped host's view and ends its leadership. */
  public void stopped(long atNanos, int host) {
    leaders.stepsDown(atNanos, host);
    table.knownTo(host).forEach(other -> believed(atNanos, host, other, null));
  }

  /** Earlier messages count only towards the totals. */
  public void keepMessagesFrom(long nanos) {
    arrowsFromNanos = nanos;
  }

  /** Starts with every host alive in every view. */
  public void allKnowEachOther(int hosts) {
    String alive = "alive";
    for (int host = 1; host <= hosts; host++) {
      for (int other = hosts; other > 0; other--) {
        if (other != host) {
          table.put(host, other, alive);
          if (matrix) {
            beliefs.add(new Belief(0, host, other, alive));
          }
        }
      }
      lanes.begin(host, alive, hosts - 1);
    }
    counts.add(alive, (long) hosts * (hosts - 1));
  }

  private static int second(long atNanos) {
    return (int) (atNanos / NANOS_PER_SECOND);
  }

  @Override
  public void fault(long atNanos, long untilNanos, String kind, String detail) {
    bands.add(new Band(atNanos, untilNanos, kind, detail));
  }

  /**
   * Records a partition. Views from across it stay out of the hosts' timelines, or every host would
   * show as failed.
   */
  @Override
  public void partitioned(long atNanos, BiPredicate<Integer, Integer> cut) {
    sides.update(
        atNanos,
        cut,
        (host, other) -> {
          String state = table.get(host, other);
          boolean apart = sides.separates(host, other);
          lanes.changed(atNanos, other, apart ? state : null, apart ? null : state);
        });
  }

  @Override
  public void message(long atNanos, int from, int to, String channel, int bytes) {
    bytesByChannel
        .computeIfAbsent(channel, _ -> new TreeMap<>())
        .merge(second(atNanos), (long) bytes, Long::sum);
    if (atNanos < arrowsFromNanos) {
      return;
    }
    if (arrows.size() < MAX_ARROWS) {
      arrows.add(new Arrow(atNanos, from, to, channel, bytes));
    } else {
      arrowsLeftOut++;
    }
  }

  @Override
  public void arrived(long atNanos, int from, int to, String channel, long tookNanos) {
    latencies
        .computeIfAbsent(channel.equals(DATAGRAMS), _ -> new TreeMap<>())
        .merge(second(atNanos), new Latency(1, tookNanos, tookNanos), Latency::and);
  }

  @Override
  public void leadership(long atNanos, int host, long term, boolean leads) {
    if (leads) {
      leaders.leads(atNanos, host, term);
    } else {
      leaders.stepsDown(atNanos, host);
    }
  }

  @Override
  public void write(long atNanos, int host, long tookNanos, boolean completed) {
    if (!completed) {
      failedWrites.merge(host, 1L, Long::sum);
    }
    if (writes.size() < MAX_WRITES) {
      writes.add(new Write(atNanos, host, tookNanos, completed));
    } else {
      writesLeftOut++;
    }
  }

  @Override
  public void service(ServiceStep step) {
    steps.add(step);
  }

  @Override
  public void decoder(ServiceStep.Decoder decoder) {
    steps.decodeWith(decoder);
  }

  @Override
  public void history(ClientHistory key) {
    histories.add(key);
  }

  /** The violation of linearizability that failed the run, if any. */
  public Optional<ClientHistory.Anomaly> anomaly(RunResult result) {
    return histories.anomaly(result);
  }

  /** Whether the run was too long to keep all its steps and messages. */
  public boolean truncated() {
    return !steps.complete() || arrowsLeftOut > 0;
  }

  /** Keeps the steps and messages around this time. Call it before the run. */
  public void focusOn(long nanos) {
    steps.focusOn(nanos);
    keepMessagesFrom(Math.max(0, nanos - NANOS_PER_SECOND));
  }

  Steps steps() {
    return steps;
  }

  Histories histories() {
    return histories;
  }

  List<Leaders.Term> leaders(long endNanos) {
    return leaders.until(endNanos);
  }

  List<Write> writes() {
    return writes;
  }

  /** By host, including the writes that were left out. */
  Map<Integer, Long> failedWrites() {
    return failedWrites;
  }

  long writesLeftOut() {
    return writesLeftOut;
  }

  /** Latency statistics per second, for either datagrams or links. */
  Map<Integer, Latency> latencies(boolean ofDatagrams) {
    return latencies.getOrDefault(ofDatagrams, Map.of());
  }

  List<Event> events() {
    return events;
  }

  List<Belief> beliefs() {
    return beliefs;
  }

  List<Lanes.Change> lanes() {
    return lanes.changes();
  }

  List<Sides.Change> sides() {
    return sides.changes();
  }

  List<Band> bands() {
    return bands;
  }

  List<Arrow> arrows() {
    return arrows;
  }

  Map<String, Map<Integer, Long>> bytesByChannel() {
    return bytesByChannel;
  }

  /** View entries by state at the end of each second. */
  Map<Integer, Map<String, Long>> counts(long untilNanos) {
    return counts.until(second(untilNanos));
  }

  long eventsLeftOut() {
    return eventsLeftOut;
  }

  long arrowsLeftOut() {
    return arrowsLeftOut;
  }

  long arrowsFromNanos() {
    return arrowsFromNanos;
  }

  long changesLeftOut() {
    return lanes.leftOut();
  }

  boolean matrix() {
    return matrix;
  }
}
