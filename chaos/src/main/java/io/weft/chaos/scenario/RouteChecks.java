package io.weft.chaos.scenario;

import io.weft.chaos.traffic.Conversation;
import io.weft.simulator.checker.traffic.FlowResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * INV-NET-6 on real agents: during a lasting fault, the host pairs that the simulator found a route
 * for must exchange traffic.
 */
final class RouteChecks {
  /**
   * The minimum duration of a check. A shorter one proves nothing and is skipped, as when the lab
   * is behind schedule.
   */
  private static final long MIN_MILLIS = 8_000;

  private static final long MAX_MILLIS = 15_000;

  /**
   * A longer gap between the simulator's checks starts a new window. It checks once a second while
   * the topology stays the same.
   */
  private static final long MAX_GAP_MILLIS = 2_000;

  private static final class Window {
    final long fromMillis;
    final Set<List<Integer>> pairs = new HashSet<>();
    long untilMillis;

    Window(long fromMillis) {
      this.fromMillis = fromMillis;
    }
  }

  private final List<Window> windows = new ArrayList<>();
  private final List<Comparison.Violation> violations = new ArrayList<>();
  private int checked;

  void routed(long atMillis, int from, int to) {
    if (windows.isEmpty() || atMillis - windows.getLast().untilMillis > MAX_GAP_MILLIS) {
      windows.add(new Window(atMillis));
    }
    Window window = windows.getLast();
    window.untilMillis = atMillis;
    if (atMillis - window.fromMillis < MIN_MILLIS) {
      window.pairs.add(List.of(from, to));
    }
  }

  /**
   * Schedules the checks that end before the last fault does. {@link LabConvergence} covers the
   * time after it.
   */
  void addTo(FaultSchedule schedule, ScenarioLab lab, Clients clients, RunClock clock) {
    for (Window window : windows) {
      long until = Math.min(window.untilMillis, window.fromMillis + MAX_MILLIS);
      if (until < lab.scenario().lastFaultEndMillis()
          && lab.scenario().expect().checks("INV-NET-6")) {
        schedule.at(
            window.fromMillis,
            "the check of INV-NET-6",
            () -> {
              if (until - clock.millis() >= MIN_MILLIS) {
                talk(clients, clock, until).forEach(talk -> check(window, talk, lab));
              }
            });
      }
    }
  }

  private static List<FlowResult> talk(Clients clients, RunClock clock, long untilMillis) {
    List<Conversation> conversations = new ArrayList<>();
    try {
      clients.networks().forEach(network -> conversations.add(clients.talk(network)));
      clock.sleepUntil(untilMillis);
      return conversations.stream()
          .flatMap(conversation -> conversation.talks(clock.nanos()).stream())
          .toList();
    } finally {
      conversations.forEach(Conversation::close);
    }
  }

  private void check(Window window, FlowResult talk, ScenarioLab lab) {
    if (window.pairs.contains(List.of(lab.number(talk.from()), lab.number(talk.to())))) {
      checked++;
      if (talk.arrived().stream().allMatch(count -> count == 0)) {
        violations.add(
            new Comparison.Violation(
                "real",
                "INV-NET-6",
                "%s: no datagram arrived after %d s, although a route exists"
                    .formatted(talk.pair(), window.fromMillis / 1000)));
      }
    }
  }

  int checked() {
    return checked;
  }

  List<Comparison.Violation> violations() {
    return violations;
  }
}
