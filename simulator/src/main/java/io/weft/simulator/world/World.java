package io.weft.simulator.world;

/**
 * A single-threaded discrete-event simulation in virtual time. The same seed gives the same run on
 * every machine.
 */
public final class World {
  /** Guards against a run that never becomes idle. */
  public static final long MAX_EVENTS = 2_000_000_000L;

  private final EventQueue queue = new EventQueue();
  private final RandomStreams random;
  private final TraceHash trace = new TraceHash();
  private long nowNanos;
  private long events;
  private boolean halted;

  public World(long seed) {
    this.random = new RandomStreams(seed);
    trace.add(seed);
  }

  /** Virtual time since the start. */
  public long nowNanos() {
    return nowNanos;
  }

  public RandomStreams random() {
    return random;
  }

  /** The trace hash, to which every event source contributes. */
  public TraceHash trace() {
    return trace;
  }

  /** How many events have run. */
  public long events() {
    return events;
  }

  /** Schedules an event; a past time means now. */
  public void at(long timeNanos, SimEvent event) {
    queue.add(Math.max(timeNanos, nowNanos), event);
  }

  /** Schedules an event after a non-negative delay. */
  public void after(long delayNanos, SimEvent event) {
    at(nowNanos + delayNanos, event);
  }

  /** Stops the simulation, leaving pending events unexecuted. */
  public void halt() {
    halted = true;
  }

  public boolean halted() {
    return halted;
  }

  /**
   * Runs all events up to a time and advances the clock to it, unless halted.
   *
   * @throws IllegalStateException after {@link #MAX_EVENTS} events
   */
  public void runUntil(long timeNanos) {
    while (!halted && !queue.isEmpty() && queue.firstTime() <= timeNanos) {
      nowNanos = queue.firstTime();
      trace.add(nowNanos);
      queue.take().run();
      events++;
      if (events >= MAX_EVENTS) {
        throw new IllegalStateException("still not idle after " + MAX_EVENTS + " events");
      }
    }
    if (!halted) {
      nowNanos = Math.max(nowNanos, timeNanos);
    }
  }
}
