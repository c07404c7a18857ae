package io.weft.simulator.checker.linear;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization with Wing and Gong's algorithm (J. Parallel Distrib. Comput. 17,
 * 1993) and Lowe's memoization (Concurrency and Computation 29(4), 2017).
 *
 * <p>Calls and returns form a list in history order. Any call before the first return is a
 * candidate. If the model accepts it, it is unlinked with its return and the scan restarts;
 * reaching a return backtracks. Each pair of linearized calls and state is visited once.
 *
 * <p>An indeterminate call has no return, so it may be linearized at any later point or never. The
 * search succeeds when no returns remain.
 *
 * @param <S> the object's state
 */
public final class WglSearch<S> {
  public sealed interface Result {
    /** A linearization exists. */
    record Found() implements Result {}

    /**
     * No linearization exists.
     *
     * @param stuck the call that blocked the longest valid prefix
     */
    record None(Call stuck) implements Result {}

    /** The state limit was exceeded. */
    record TooMany() implements Result {}
  }

  /** A call or return in the linked list. */
  private static final class Event {
    final Call call;
    final int number;
    final long line;
    boolean isReturn;
    @Nullable Event ownReturn;
    Event before = this;
    @Nullable Event after;

    Event(Call call, int number, long line) {
      this.call = call;
      this.number = number;
      this.line = line;
    }

    void unlink() {
      before.after = after;
      if (after != null) {
        after.before = before;
      }
    }

    void relink() {
      before.after = this;
      if (after != null) {
        after.before = this;
      }
    }
  }

  private record Position<S>(BitSet taken, S state) {}

  private record Choice<S>(Event call, S stateBefore) {}

  private final SequentialModel<S> model;
  private final int maxStates;
  private final Event front;
  private final BitSet taken;
  private final Set<Position<S>> visited = new LinkedHashSet<>();
  private final ArrayDeque<Choice<S>> choices = new ArrayDeque<>();
  private S state;
  private int returnsLeft;
  private int fewestLeft = Integer.MAX_VALUE;
  private @Nullable Call stuck;
  private Event furthest;
  private final Set<S> statesAtFurthest = new LinkedHashSet<>();

  /**
   * Prepares a search.
   *
   * @param calls at least one, in any order
   * @param maxStates the state limit
   */
  public WglSearch(SequentialModel<S> model, List<Call> calls, int maxStates) {
    this.model = model;
    this.maxStates = maxStates;
    this.state = model.initial();
    this.taken = new BitSet(calls.size());
    this.front = new Event(calls.getFirst(), -1, -1);
    this.furthest = front;
    List<Event> events = new ArrayList<>();
    for (Call call : calls) {
      Event called = new Event(call, events.size(), call.invoked().index());
      events.add(called);
      if (call.returned() != null) {
        called.ownReturn = new Event(call, called.number, call.returned().index());
        called.ownReturn.isReturn = true;
        events.add(called.ownReturn);
        returnsLeft++;
      }
    }
    events.sort(Comparator.comparingLong(e -> e.line));
    Event last = front;
    for (Event event : events) {
      event.before = last;
      last.after = event;
      last = event;
    }
  }

  public Result run() {
    Event at = front.after;
    while (returnsLeft > 0) {
      if (at != null && !at.isReturn) {
        at = take(at) ? front.after : at.after;
        if (visited.size() > maxStates) {
          return new Result.TooMany();
        }
        continue;
      }
      if (at != null && returnsLeft < fewestLeft) {
        fewestLeft = returnsLeft;
        stuck = at.call;
      }
      if (at != null && at.line >= furthest.line) {
        if (at.line > furthest.line) {
          furthest = at;
          statesAtFurthest.clear();
        }
        statesAtFurthest.add(state);
      }
      if (choices.isEmpty()) {
        return new Result.None(stuck == null ? front.call : stuck);
      }
      at = backtrack(choices.pop()).after;
    }
    return new Result.Found();
  }

  /** After a failed search, the first call to return that no order of the earlier ones explains. */
  Call firstUnexplained() {
    return furthest.call;
  }

  /** Every state that {@link #firstUnexplained} could have met just before it returned. */
  List<S> possibleStates() {
    return List.copyOf(statesAtFurthest);
  }

  private boolean take(Event called) {
    Optional<S> next = model.step(state, called.call);
    if (next.isEmpty()) {
      return false;
    }
    taken.set(called.number);
    if (!visited.add(new Position<>((BitSet) taken.clone(), next.get()))) {
      taken.clear(called.number);
      return false;
    }
    choices.push(new Choice<>(called, state));
    state = next.get();
    called.unlink();
    if (called.ownReturn != null) {
      called.ownReturn.unlink();
      returnsLeft--;
    }
    return true;
  }

  private Event backtrack(Choice<S> choice) {
    Event called = choice.call();
    state = choice.stateBefore();
    taken.clear(called.number);
    if (called.ownReturn != null) {
      called.ownReturn.relink();
      returnsLeft++;
    }
    called.relink();
    return called;
  }
}
