package io.weft.simulator.application;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Chooses when the tasks that a member spawns begin. In production each has its own thread, so they
 * start in any order, whatever the order of the messages that caused them.
 */
final class Dispatcher {
  /**
   * Tasks that begin without a delay, although in any order. Tests rely on a listener having caught
   * up whenever the script runs.
   */
  private static final Set<String> PROMPT =
      Set.of("weft-listener", "weft-resolver", "weft-member-ended");

  /** Some handlers are prompt too, so that they can overtake a listener. */
  private static final int PROMPT_ONE_IN = 4;

  private static final long USUAL_DELAY_NANOS = 50_000;
  private static final long LONG_DELAY_NANOS = 2_000_000;
  private static final int LONG_DELAY_ONE_IN = 32;

  private final VirtualProcess process;
  private final RandomGenerator random;
  private final List<Runnable> ready = new ArrayList<>();
  private long inOrderNanos = -1;

  Dispatcher(VirtualProcess process) {
    this.process = process;
    this.random = process.stream("dispatch");
  }

  /** Starts the tasks that are spawned at the current instant at once, and in order. */
  void keepOrder() {
    inOrderNanos = process.environment().world().nowNanos();
  }

  void dispatch(String name, Runnable task) {
    if (process.environment().world().nowNanos() == inOrderNanos) {
      process.after(0, task);
    } else if (!PROMPT.contains(name) && random.nextInt(PROMPT_ONE_IN) != 0) {
      long limit = random.nextInt(LONG_DELAY_ONE_IN) == 0 ? LONG_DELAY_NANOS : USUAL_DELAY_NANOS;
      process.after(random.nextLong(limit), task);
    } else {
      ready.add(task);
      process.after(0, this::runAnyReady);
    }
  }

  private void runAnyReady() {
    Collections.swap(ready, random.nextInt(ready.size()), ready.size() - 1);
    ready.removeLast().run();
  }
}
