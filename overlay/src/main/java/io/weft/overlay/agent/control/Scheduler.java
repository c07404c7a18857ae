package io.weft.overlay.agent.control;

import java.util.List;

/**
 * Runs the controllers that are due or dirty, in list order. Deadlines are read in each step rather
 * than registered, because controllers call each other directly and so move each other's.
 */
public final class Scheduler {
  private final HostContext context;
  private final Controller[] controllers;
  private final boolean[] mayBeDirty;
  private long nextNanos = Long.MAX_VALUE;
  private boolean checking;

  public Scheduler(HostContext context, List<Controller> all) {
    this.context = context;
    controllers = all.stream().filter(c -> overrides(c, "runDue")).toArray(Controller[]::new);
    mayBeDirty = new boolean[controllers.length];
    for (int i = 0; i < controllers.length; i++) {
      mayBeDirty[i] = overrides(controllers[i], "isDirty");
    }
  }

  private static boolean overrides(Controller controller, String method) {
    try {
      return controller.getClass().getMethod(method).getDeclaringClass() != Controller.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException("Controller has no method " + method, e);
    }
  }

  /** For tests: also runs the controllers that would be skipped, and throws if one has work. */
  public void checkWakeups() {
    checking = true;
  }

  public void run() {
    int lastRun = -1;
    long next = Long.MAX_VALUE;
    for (int i = 0; i < controllers.length; i++) {
      Controller controller = controllers[i];
      long deadline = controller.nextDeadlineNanos();
      if (deadline <= context.now() || (mayBeDirty[i] && controller.isDirty())) {
        controller.runDue();
        lastRun = i;
        next = Long.MAX_VALUE;
      } else {
        next = Math.min(next, deadline);
        if (checking) {
          requireIdle(controller, deadline);
        }
      }
    }
    // A run may have moved the deadlines that were read before it.
    for (int i = 0; i <= lastRun; i++) {
      next = Math.min(next, controllers[i].nextDeadlineNanos());
    }
    nextNanos = next;
  }

  private void requireIdle(Controller controller, long deadline) {
    long before = context.activity();
    controller.runDue();
    if (context.activity() != before || controller.nextDeadlineNanos() != deadline) {
      throw new IllegalStateException(
          "missed wake-up: %s had work, but was neither due nor dirty"
              .formatted(controller.getClass().getName()));
    }
  }

  /** The earliest deadline after the last run. */
  public long nextDeadlineNanos() {
    return nextNanos;
  }
}
