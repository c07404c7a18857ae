package io.weft.simulator.checker.linear;

import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one key, each of which carries its own sequential specification.
 *
 * @param <S> the key's value
 */
public final class KeyHistory<S> {
  private static final int MAX_STATES = 500_000;
  private static final int CONTEXT_OPERATIONS = 6;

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

    private Entry(String name, Access access, UnaryOperator<S> next, Function<S, ?> expected) {
      this.invoked = event(OperationType.INVOKE, name);
      this.access = access;
      this.next = next;
      this.expected = expected;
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

  private final S initial;
  private final LongSupplier nowNanos;
  private final SortedMap<Long, Entry> entries = new TreeMap<>();
  private long events;

  public KeyHistory(S initial, LongSupplier nowNanos) {
    this.initial = initial;
    this.nowNanos = nowNanos;
  }

  public Entry begin(String name, Access access, UnaryOperator<S> next, Function<S, ?> expected) {
    Entry entry = new Entry(name, access, next, expected);
    entries.put(entry.invoked.index(), entry);
    return entry;
  }

  public boolean anyCompleted() {
    return entries.values().stream().anyMatch(entry -> entry.returned != null);
  }

  /** Explains why no linearization was found; empty if there is one. */
  public Optional<String> violation() {
    if (!anyCompleted()) {
      return Optional.empty();
    }
    List<Call> calls =
        entries.values().stream()
            .filter(this::matters)
            .map(entry -> new Call(entry.invoked, entry.returned))
            .toList();
    return switch (new WglSearch<>(new Model(), calls, MAX_STATES).run()) {
      case WglSearch.Result.Found() -> Optional.empty();
      case WglSearch.Result.None(Call stuck) -> Optional.of(explain(calls, stuck));
      case WglSearch.Result.TooMany() ->
          throw new IllegalStateException(
              "too many concurrent or unanswered operations to check: use more keys, and write distinct values");
    };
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
                  .anyMatch(
                      other ->
                          other.access == Access.UPDATE
                              || entry.next.apply(initial).equals(other.result));
        };
  }

  private String explain(List<Call> calls, Call stuck) {
    int end = calls.indexOf(stuck) + 1;
    return calls.subList(Math.max(0, end - CONTEXT_OPERATIONS), end).stream()
        .map(call -> "\n    " + entry(call).describe())
        .collect(Collectors.joining("", "no order explains the last of these operations", ""));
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
