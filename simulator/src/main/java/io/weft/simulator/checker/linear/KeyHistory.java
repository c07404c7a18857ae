package io.weft.simulator.checker.linear;

import io.weft.simulator.history.ClientHistory;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one key, each of which carries its own sequential specification.
 *
 * @param <S> the key's value
 */
public final class KeyHistory<S> implements ClientHistory {
  private static final int MAX_STATES = 500_000;
  private static final int CONTEXT_OPERATIONS = 6;
  private static final int MAX_CONCURRENT_SHOWN = 12;
  private static final int MAX_EARLIER_SHOWN = 3;
  private static final int MAX_VALUES_SHOWN = 5;

  /** How an operation uses the value. */
  public enum Access {
    READ,
    WRITE,
    UPDATE
  }

  /** One operation. It is indeterminate until it completes or fails. */
  public final class Entry {
    private final Operation invoked;
    private final Access access;
    private final UnaryOperator<S> next;
    private final Function<S, ?> expected;
    private @Nullable Operation returned;
    private @Nullable Object result;
    private int host = currentHost.getAsInt();

    private Entry(String name, Access access, UnaryOperator<S> next, Function<S, ?> expected) {
      this.invoked = event(OperationType.INVOKE, name);
      this.access = access;
      this.next = next;
      this.expected = expected;
    }

    public void setHost(int number) {
      host = number;
    }

    public void complete(@Nullable Object actual) {
      end(OperationType.OK);
      result = actual;
    }

    public void fail() {
      end(OperationType.FAIL);
      entries.remove(invoked.index());
    }

    private void end(OperationType type) {
      if (returned != null) {
        throw new IllegalStateException(
            "'" + invoked.f() + "' has already ended: record a retry as a new operation");
      }
      returned = event(type, invoked.f());
      if (host == 0) {
        host = currentHost.getAsInt(); // the script's call ends in a callback on its host
      }
    }

    private boolean endedBefore(Entry other) {
      return returned != null && returned.index() < other.invoked.index();
    }

    private long endNanos() {
      return Objects.requireNonNullElse(returned, invoked).timeNanos();
    }

    private ClientCall shown(Role role) {
      Status status =
          returned == null
              ? Status.OPEN
              : returned.type() == OperationType.OK ? Status.OK : Status.FAILED;
      String outcome =
          switch (status) {
            case OPEN -> "(no response)";
            case FAILED -> "(failed, with no effect)";
            case OK -> access == Access.WRITE ? "" : "returned " + quote(result);
          };
      return new ClientCall(
          key, host, invoked.timeNanos(), endNanos(), invoked.f(), status, outcome, role);
    }

    private Optional<S> step(S value) {
      return returned == null
              || access == Access.WRITE
              || Objects.equals(expected.apply(value), result)
          ? Optional.of(next.apply(value))
          : Optional.empty();
    }

    private String describe() {
      return returned == null
          ? seconds(invoked) + ", no response: " + invoked.f()
          : seconds(invoked)
              + " to "
              + seconds(returned)
              + ": "
              + invoked.f()
              + (access == Access.WRITE ? "" : " returned '" + result + "'");
    }
  }

  private final class Model implements SequentialModel<S> {

    @Override
    public S initial() {
      return initial;
    }

    @Override
    public boolean knows(String f) {
      return true;
    }

    @Override
    public boolean readsOnly(String f) {
      return false;
    }

    @Override
    public Optional<S> step(S value, Call call) {
      return entry(call).step(value);
    }
  }

  private final String key;
  private final S initial;
  private final LongSupplier nowNanos;
  private final IntSupplier currentHost;
  private final List<Entry> started = new ArrayList<>();

  /** The operations that may have had an effect, by the index of their start. */
  private final SortedMap<Long, Entry> entries = new TreeMap<>();

  private long events;

  /** The number of events at the last check that passed, which need not be repeated. */
  private long eventsExplained;

  private @Nullable Entry culprit;
  private List<S> possibleValues = List.of();

  public KeyHistory(String key, S initial, LongSupplier nowNanos, IntSupplier currentHost) {
    this.key = key;
    this.initial = initial;
    this.nowNanos = nowNanos;
    this.currentHost = currentHost;
  }

  public Entry begin(String name, Access access, UnaryOperator<S> next, Function<S, ?> expected) {
    Entry entry = new Entry(name, access, next, expected);
    entries.put(entry.invoked.index(), entry);
    started.add(entry);
    return entry;
  }

  public boolean anyCompleted() {
    return entries.values().stream().anyMatch(entry -> entry.returned != null);
  }

  /** Explains why no linearization was found; empty if there is one. */
  public Optional<String> violation() {
    if (!anyCompleted() || events == eventsExplained) {
      return Optional.empty();
    }
    List<Entry> relevant = entries.values().stream().filter(this::matters).toList();
    culprit = null;
    zones(relevant).ifPresentOrElse(this::check, () -> search(relevant));
    if (culprit == null) {
      eventsExplained = events;
      return Optional.empty();
    }
    return Optional.of(headline() + ": " + explain(relevant, culprit));
  }

  /** Empty unless the key is a plain register, and each value that was read has one write. */
  private Optional<Zones<S>> zones(List<Entry> relevant) {
    List<Zones.Write<S>> writes = new ArrayList<>();
    List<Zones.Read> reads = new ArrayList<>();
    for (Entry entry : relevant) {
      long start = entry.invoked.index();
      long end = entry.returned == null ? Zones.NEVER : entry.returned.index();
      switch (entry.access) {
        case WRITE -> writes.add(new Zones.Write<>(entry.next.apply(initial), start, end));
        case READ -> reads.add(new Zones.Read(entry.result, start, end));
        case UPDATE -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(new Zones<>(initial, writes, reads)).filter(Zones::applies);
  }

  private void check(Zones<S> zones) {
    zones.violation().ifPresent(found -> blame(found.read().start(), found.possible()));
  }

  private void search(List<Entry> relevant) {
    List<Call> calls = relevant.stream().map(e -> new Call(e.invoked, e.returned)).toList();
    var search = new WglSearch<>(new Model(), calls, MAX_STATES);
    switch (search.run()) {
      case WglSearch.Result.Found() -> {}
      case WglSearch.Result.None _ ->
          blame(search.firstUnexplained().invoked().index(), search.possibleStates());
      case WglSearch.Result.TooMany() ->
          throw new IllegalStateException(
              "too many concurrent or unanswered operations to check on key '"
                  + key
                  + "': use more keys, or only reads and writes of distinct values");
    }
  }

  private void blame(long start, List<S> possible) {
    culprit = entries.get(start);
    possibleValues = possible;
  }

  /**
   * Whether the search needs this operation. Each indeterminate one can double the search, so those
   * that nothing observed are omitted.
   */
  private boolean matters(Entry entry) {
    return entry.returned != null
        || switch (entry.access) {
          case READ -> false;
          case UPDATE -> true;
          case WRITE ->
              entries.values().stream()
                  .anyMatch(other ->
                      other.access == Access.UPDATE
                          || entry.next.apply(initial).equals(other.result));
        };
  }

  private String explain(List<Entry> calls, Entry stuck) {
    int end = calls.indexOf(stuck) + 1;
    return calls.subList(Math.max(0, end - CONTEXT_OPERATIONS), end).stream()
        .map(call -> "\n    " + call.describe())
        .collect(Collectors.joining("", "no order explains the last of these operations", ""));
  }

  private String headline() {
    return "key '" + key + "' is not linearizable";
  }

  @Override
  public Optional<Anomaly> anomaly() {
    return Optional.ofNullable(culprit)
        .map(entry -> new Anomaly(entry.endNanos(), headline(), reason(entry)));
  }

  private String reason(Entry stuck) {
    // The search omits these writes, so their values are not among its states.
    boolean unobservedWrite =
        entries.values().stream()
            .anyMatch(e -> e.access == Access.WRITE && !stuck.endedBefore(e) && !matters(e));
    String reason =
        "The %s%s returned %s at %s, but every order that explains the earlier responses leaves the value %s"
            .formatted(
                stuck.invoked.f(),
                stuck.host == 0 ? "" : " on h" + stuck.host,
                quote(stuck.result),
                seconds(Objects.requireNonNull(stuck.returned)),
                alternatives(possibleValues)
                    + (unobservedWrite ? ", or that of a write with no response" : ""));
    if (stuck.access != Access.READ) {
      return reason
          + ", so it should have returned "
          + alternatives(possibleValues.stream().map(stuck.expected).distinct().toList())
          + ".";
    }
    return reason
        + source(stuck)
            .map(write -> ". The returned value comes from the write at " + seconds(write.invoked))
            .orElse(initial.equals(stuck.result) ? ". The returned value is the initial one" : "")
        + ".";
  }

  /** The write whose value a read returned: the last that began in time, or else the first. */
  private Optional<Entry> source(Entry read) {
    return started.stream()
        .filter(e -> read.access == Access.READ && e.access == Access.WRITE)
        .filter(write -> write.next.apply(initial).equals(read.result))
        .reduce((earlier, later) -> read.endedBefore(later) ? earlier : later);
  }

  @Override
  public List<ClientCall> calls(boolean blame) {
    Map<Entry, Role> roles = blame && culprit != null ? roles(culprit) : Map.of();
    return started.stream().map(e -> e.shown(roles.getOrDefault(e, Role.NONE))).toList();
  }

  private Map<Entry, Role> roles(Entry stuck) {
    Map<Entry, Role> roles = new LinkedHashMap<>();
    List<Entry> newestFirst =
        entries.reversed().values().stream()
            .filter(e -> !e.equals(stuck) && !stuck.endedBefore(e))
            .toList();
    newestFirst.stream()
        .filter(e -> !e.endedBefore(stuck) && (e.returned != null || e.access != Access.READ))
        .sorted(Comparator.comparing(e -> e.returned == null))
        .limit(MAX_CONCURRENT_SHOWN)
        .forEach(e -> roles.put(e, Role.CONCURRENT));
    List<Entry> earlier = newestFirst.stream().filter(e -> e.endedBefore(stuck)).toList();
    // Many reads may have followed the change that the culprit missed.
    Stream.concat(
            earlier.stream().limit(MAX_EARLIER_SHOWN),
            earlier.stream().filter(e -> e.access != Access.READ).limit(1))
        .forEach(e -> roles.put(e, Role.EARLIER));
    source(stuck).ifPresent(write -> roles.put(write, Role.SOURCE));
    roles.put(stuck, Role.CULPRIT);
    return roles;
  }

  private static String alternatives(List<?> values) {
    return values.stream()
            .limit(MAX_VALUES_SHOWN)
            .map(KeyHistory::quote)
            .collect(Collectors.joining(" or "))
        + (values.size() > MAX_VALUES_SHOWN ? " (of " + values.size() + " possible)" : "");
  }

  private static String quote(@Nullable Object value) {
    try {
      return "'" + value + "'";
    } catch (RuntimeException e) {
      return "(toString() threw " + e + ")";
    }
  }

  private Entry entry(Call call) {
    return Objects.requireNonNull(entries.get(call.invoked().index()));
  }

  private Operation event(OperationType type, String name) {
    return new Operation(events++, nowNanos.getAsLong(), "client", type, name, null, null);
  }

  private static String seconds(Operation event) {
    return String.format(Locale.ROOT, "%.3f s", event.timeNanos() / 1e9);
  }
}
