package io.weft.simulator.script;

import io.weft.simulator.disk.DiskFault;
import io.weft.simulator.fleet.ServiceStep;
import io.weft.simulator.fleet.faults.NetworkFaults;
import io.weft.simulator.network.HeldMessages;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FaultText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Injects and lifts a run's faults, and remembers when each was active. Each method that injects a
 * fault returns what lifts it.
 */
public final class FaultInjector {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int MAX_SKIPPED_SYNCS = 8;
  private static final String HOLD = "hold";
  private static final String CRASH = FaultKind.CRASH.key();
  private static final String PAUSE = FaultKind.PAUSE.key();

  private final Testbed testbed;
  private final NetworkFaults network;
  private final List<Span> spans = new ArrayList<>();
  private final Map<Integer, List<Double>> clockRates = new TreeMap<>();

  /** The countdown to each host's crash at a sync. A newer one replaces it. */
  private final Map<Integer, Runnable> armed = new TreeMap<>();

  /** Describes the activity that triggered the faults that are being injected. */
  private String trigger = "";

  private final class Span {
    final String kind;
    final List<Integer> hosts;
    final Runnable undo;
    final long fromNanos = testbed.stepper().nowNanos();
    long untilNanos = -1;
    String text;

    Span(String kind, List<Integer> hosts, String text, Runnable undo) {
      this.kind = kind;
      this.hosts = hosts;
      this.text = text + trigger;
      this.undo = undo;
    }

    /** Ends the fault. Returns false if it had already ended. */
    boolean end() {
      if (untilNanos >= 0) {
        return false;
      }
      untilNanos = testbed.stepper().nowNanos();
      report("fault ends");
      return true;
    }

    /** Places the fault among the service's steps, which may have the same time. */
    Span report(String step) {
      if (!testbed.environment().world().halted()) {
        testbed
            .environment()
            .observer()
            .service(
                new ServiceStep(
                    testbed.stepper().nowNanos(),
                    0,
                    0,
                    step,
                    kind,
                    text.substring(kind.length()).strip()));
      }
      return this;
    }

    void lift() {
      if (end()) {
        undo.run();
      }
    }
  }

  FaultInjector(Testbed testbed) {
    this.testbed = testbed;
    this.network = new NetworkFaults(testbed.environment());
  }

  private Span begin(FaultSpec fault, Runnable undo) {
    return begin(new Span(fault.kind().key(), fault.hosts(), FaultText.brief(fault), undo));
  }

  private Span begin(Span span) {
    spans.add(span);
    testbed.stepper().journal().add(0, "injected " + span.text + " as fault", spans.size());
    return span;
  }

  private List<Span> active(String kind, Integer... hosts) {
    return spans.stream()
        .filter(span ->
            span.untilNanos < 0 && span.kind.equals(kind) && span.hosts.equals(List.of(hosts)))
        .toList();
  }

  private long nowMillis() {
    return testbed.stepper().nowNanos() / NANOS_PER_MILLI;
  }

  /** Appends the cause to the description of each fault that the injection begins. */
  <T> T triggeredBy(String cause, Supplier<T> injection) {
    trigger = cause;
    try {
      return injection.get();
    } finally {
      trigger = "";
    }
  }

  /** Injects a network or clock fault. */
  public Runnable inject(FaultSpec fault) {
    Span span = begin(fault, () -> apply(fault, false));
    if (fault.effect() instanceof Effect.Partition partition && partition.oneWay()) {
      span.text = FaultText.brief(fault) + ", one way" + trigger;
    }
    testbed.injecting(fault);
    apply(fault, true);
    return span.report("fault")::lift;
  }

  private void apply(FaultSpec fault, boolean on) {
    List<Integer> hosts = fault.hosts();
    switch (fault.effect()) {
      case Effect.ClockJump jump ->
          hosts.forEach(host -> testbed.clock(host).jump(on ? jump.byMillis() : -jump.byMillis()));
      case Effect.ClockDrift drift -> hosts.forEach(host -> drift(host, drift.rate(), on));
      default -> network.apply(fault, on);
    }
  }

  /**
   * Adds or removes a clock drift. The product of the rates is recomputed, because dividing would
   * not restore the exact rate.
   */
  private void drift(int host, Double rate, boolean on) {
    List<Double> rates =
        clockRates.computeIfAbsent(host, _ -> new ArrayList<>(List.of(testbed.clock(host).rate())));
    if (on) {
      rates.add(rate);
    } else {
      rates.remove(rate);
    }
    testbed.setClockRate(host, rates.stream().reduce(1.0, (a, b) -> a * b));
  }

  public Runnable hold(int from, int to) {
    return hold(from, to, () -> {});
  }

  private Runnable hold(int from, int to, Runnable onRelease) {
    HeldMessages held = testbed.environment().fabric().held();
    testbed.injecting(new FaultSpec(nowMillis(), 0, List.of(from), new Effect.Isolate()));
    held.hold(from, to, true);
    String text = "hold {from: " + from + ", to: " + to + "}";
    Runnable undo =
        () -> {
          held.hold(from, to, false);
          onRelease.run();
        };
    return begin(new Span(HOLD, List.of(from, to), text, undo)).report("fault")::lift;
  }

  /** Holds messages whose handlers then start in order, so that a script can stage that order. */
  public void holdInOrder(int from, int to) {
    hold(from, to, () -> testbed.keepOrder(to));
  }

  public void release(int from, int to) {
    active(HOLD, from, to).forEach(Span::lift);
  }

  /** Pauses a running host until the last of its overlapping pauses ends. */
  public Runnable pause(int host) {
    FaultSpec fault = new FaultSpec(nowMillis(), 0, List.of(host), new Effect.Pause());
    testbed.injecting(fault);
    if (active(PAUSE, host).isEmpty()) {
      testbed.pause(host, true);
    }
    Span span =
        begin(
            fault,
            () -> {
              if (active(PAUSE, host).isEmpty()) {
                testbed.pause(host, false);
              }
            });
    return span.report("fault")::lift;
  }

  public void resume(int host) {
    active(PAUSE, host).forEach(Span::lift);
  }

  /** Makes a host's disk fail, also across restarts. */
  public Runnable failDisk(int host, DiskFault fault) {
    testbed.failDisk(host, fault, true);
    String text = fault.key() + " {hosts: [" + host + "]}";
    Runnable undo = () -> testbed.failDisk(host, fault, false);
    return begin(new Span(fault.key(), List.of(host), text, undo)).report("fault")::lift;
  }

  public void repairDisk(int host) {
    for (DiskFault fault : DiskFault.values()) {
      active(fault.key(), host).forEach(Span::lift);
    }
  }

  /** Lifts all faults but crashes. */
  public void heal() {
    List.copyOf(armed.keySet()).forEach(this::disarm);
    spans.stream().filter(span -> !span.kind.equals(CRASH)).forEach(Span::lift);
  }

  /** Crashes a host. Lifting restarts it, unless a later crash or restart intervenes. */
  public Runnable crash(int host) {
    return beginCrash(host, "")::lift;
  }

  /** Crashes a host during its next sync, unless the fault is lifted first. */
  public Runnable crashAtSync(int host) {
    return crashAtSync(host, 0, false);
  }

  /**
   * Crashes a host during its next sync, or in half of the cases during a later one. Otherwise a
   * task that syncs several times would only ever crash at its first.
   *
   * @param choice from 0 to 1; selects the sync
   * @param mayFail whether the sync may fail first, so that the task can react to that
   */
  Runnable crashAtSomeSync(int host, double choice, boolean mayFail) {
    int skipped = (int) Math.ceil((2 * choice - 1) * MAX_SKIPPED_SYNCS);
    return crashAtSync(host, testbed.reportsActivity() ? Math.max(0, skipped) : 0, mayFail);
  }

  private Runnable crashAtSync(int host, int skipped, boolean mayFail) {
    List<Span> crashed = new ArrayList<>();
    int[] left = {skipped};
    Runnable countDown =
        () -> {
          if (left[0]-- == 0) {
            testbed.crashAtSync(host, () -> crashed.add(beginCrash(host, " during a sync")));
            if (mayFail) {
              testbed.letSyncFail(host);
            }
          }
        };
    disarm(host);
    armed.put(host, countDown);
    countDown.run();
    return () -> {
      if (armed.remove(host, countDown)) {
        disarm(host);
      }
      crashed.forEach(Span::lift);
    };
  }

  /** Runs inside the application's task. */
  void syncPassed(int host) {
    armed.getOrDefault(host, () -> {}).run();
  }

  private void disarm(int host) {
    armed.remove(host);
    testbed.crashAtSync(host, null);
  }

  private Span beginCrash(int host, String moment) {
    armed.remove(host);
    resume(host);
    active(CRASH, host).forEach(Span::end);
    FaultSpec fault = new FaultSpec(nowMillis(), 0, List.of(host), new Effect.Crash(false, false));
    Span span = begin(fault, () -> restart(host));
    span.text += moment;
    if (testbed.running(host)) {
      testbed.injecting(fault);
      testbed.crash(host).forEach(loss -> span.text += "; " + loss);
    }
    return span.report("fault");
  }

  public void restart(int host) {
    if (testbed.running(host)) {
      crash(host);
    }
    active(CRASH, host).forEach(Span::end);
    testbed.start(host);
  }

  /** Reports the faults to the observer, now that their ends are known, and describes each. */
  List<String> finish() {
    List<String> lines = new ArrayList<>();
    for (Span span : spans) {
      span.end();
      testbed.environment().observer().fault(span.fromNanos, span.untilNanos, span.kind, span.text);
      lines.add(
          String.format(
              Locale.ROOT,
              "%.3f s to %.3f s: %s",
              span.fromNanos / 1e9,
              span.untilNanos / 1e9,
              span.text));
    }
    return lines;
  }
}
