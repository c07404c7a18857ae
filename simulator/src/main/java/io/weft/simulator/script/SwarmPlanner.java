package io.weft.simulator.script;

import io.weft.simulator.script.Trigger.Action;
import io.weft.simulator.script.Trigger.Cue;
import io.weft.simulator.script.Trigger.Direction;
import io.weft.simulator.script.Trigger.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * Generates one window's triggers from a seed.
 *
 * <p>Independent faults rarely meet within the few milliseconds that an election or a failover
 * takes. So faults come in incidents: a first fault provokes the service, and follow-up faults wait
 * for the unusual traffic with which it reacts. The first fault may end on that reaction too.
 *
 * <p>Each window uses its own subset of the actions and its own pace, because one kind of fault
 * often hides another's bugs (Groce et al., Swarm Testing, 2012).
 *
 * <p>Any change to the order or ranges of the random numbers changes the seeds that users recorded.
 */
final class SwarmPlanner {
  private static final long MILLI = 1_000;
  private static final long SECOND = 1_000_000;

  /** Protocols have few phases, and each is sent, received and perhaps written to disk. */
  private static final int MAX_PHASES = 10;

  /** The actions that silence a host, and so make the others react. */
  private static final Set<Action> SILENCING =
      EnumSet.of(
          Action.PARTITION,
          Action.ONE_WAY,
          Action.HOLD,
          Action.CRASH,
          Action.CRASH_AT_SYNC,
          Action.PAUSE);

  /** The actions that matter only while a timeout runs, and so accompany a provocation. */
  private static final Set<Action> CLOCKS = EnumSet.of(Action.CLOCK_JUMP, Action.CLOCK_DRIFT);

  private final RandomGenerator random;
  private final List<Integer> hosts;
  private final List<Action> actions;
  private final List<Action> provocations;
  private final List<Action> clocks;
  private final long quietMillis;
  private final long longestMicros;

  /** Whether the service may settle between incidents. Otherwise they overlap. */
  private final boolean settles;

  SwarmPlanner(RandomGenerator random, List<Integer> hosts, List<Action> allowed) {
    this.random = random;
    this.hosts = hosts;
    List<Action> weighted =
        allowed.stream().flatMap(a -> Collections.nCopies(weight(a), a).stream()).toList();
    List<Action> subset =
        shuffled(weighted).stream().distinct().limit(random.nextInt(2, 6)).toList();
    List<Action> others = subset.stream().filter(action -> !CLOCKS.contains(action)).toList();
    this.actions = others.isEmpty() ? subset : others;
    this.clocks = subset.stream().filter(CLOCKS::contains).toList();
    List<Action> silencing = actions.stream().filter(SILENCING::contains).toList();
    this.provocations = silencing.isEmpty() ? actions : silencing;
    this.quietMillis = pick(List.of(1_500L, 3_000L));
    this.longestMicros = pick(List.of(3L, 6L, 6L, 6L, 6L, 10L, 20L)) * SECOND;
    this.settles = random.nextInt(3) > 0;
  }

  /** Favours the actions that bring back the past: old messages, old state, or an old time. */
  private static int weight(Action action) {
    return switch (action) {
      case HOLD, QUICK_RESTART -> 6;
      case CRASH_AT_SYNC, CLOCK_JUMP -> 4;
      default -> 1;
    };
  }

  List<Trigger> plan(long fromMillis, long untilMillis) {
    List<Trigger> plan = new ArrayList<>();
    for (long at = fromMillis; at < untilMillis; at += gapMillis()) {
      int phase = random.nextInt(1, MAX_PHASES + 1);
      Cue start = pick(List.of(Cue.NOW, any(1), any(1), any(1), any(random.nextInt(2, 9))));
      addProvocation(plan, at, start, phase);
      Cue alongside = start.later(logUniform(MILLI, SECOND));
      if (!clocks.isEmpty() && random.nextInt(4) > 0) {
        Target target = pick(List.of(Target.ACTOR, Target.ALL_BUT_ACTOR, Target.GROUP));
        add(plan, at, alongside, pick(clocks), target, longestMicros * 3 / 4, Cue.NEVER);
      }
      for (int left = pick(List.of(0, 0, 1, 2, 3)); left > 0; left--) {
        addFollowUp(
            plan, at, random.nextInt(4) == 0 ? alongside : new Cue(phase, quietMillis, lag()));
        phase += random.nextInt(2);
      }
    }
    return plan;
  }

  private long gapMillis() {
    long percent = settles ? random.nextLong(115, 150) : random.nextLong(50, 125);
    return longestMicros / MILLI * percent / 100;
  }

  /** Mostly hits the host that begins the next exchange, which tends to be a coordinator. */
  private void addProvocation(List<Trigger> plan, long at, Cue start, int phase) {
    Action action = pick(random.nextInt(5) == 0 ? actions : provocations);
    Target target = pick(List.of(Target.ACTOR, Target.ACTOR, pick(List.of(Target.values()))));
    if (random.nextInt(4) == 0) {
      add(plan, at, start, action, target, random.nextLong(MILLI, longestMicros), Cue.NEVER);
    } else {
      long lag = random.nextLong(pick(List.of(MILLI, SECOND / 2, SECOND)));
      add(plan, at, start, action, target, longestMicros, new Cue(phase, quietMillis, lag));
    }
  }

  private void addFollowUp(List<Trigger> plan, long at, Cue start) {
    long micros =
        random.nextBoolean()
            ? logUniform(MILLI, longestMicros)
            : random.nextLong(MILLI, longestMicros);
    add(plan, at, start, pick(actions), pick(List.of(Target.values())), micros, Cue.NEVER);
  }

  private void add(
      List<Trigger> plan, long at, Cue start, Action action, Target target, long micros, Cue end) {
    List<Integer> order = shuffled(hosts);
    int group = random.nextInt(1, hosts.size() + 1);
    double strength = random.nextDouble();
    long lasts = action == Action.QUICK_RESTART ? logUniform(100, 50 * MILLI) : micros;
    long deadline = longestMicros / MILLI * (settles ? 1 : 3);
    BiConsumer<Cue, Direction> fault =
        (cue, direction) ->
            plan.add(
                new Trigger(
                    at, deadline, cue, action, target, order, group, direction, strength, lasts,
                    end));
    if (action == Action.HOLD && random.nextInt(4) > 0) {
      // The target's last requests still get out, so that their responses are among the held.
      fault.accept(start, Direction.IN);
      fault.accept(start.later(logUniform(MILLI, 20 * MILLI)), Direction.OUT);
    } else {
      fault.accept(start, pick(List.of(Direction.values())));
    }
  }

  private Cue any(int count) {
    return new Cue(count, 0, lag());
  }

  /** Before the tasks that the activity starts, after them, or about one round trip later. */
  private long lag() {
    return pick(List.of(0L, 20L, 20L, random.nextLong(2 * MILLI)));
  }

  private long logUniform(long min, long max) {
    return (long) (min * StrictMath.pow((double) max / min, random.nextDouble()));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return List.copyOf(copy);
  }
}
