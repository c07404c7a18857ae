package io.weft.simulator.script;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.simulator.application.Activity;
import io.weft.simulator.application.Failure;
import io.weft.simulator.application.Journal;
import io.weft.simulator.application.Stepper;
import io.weft.simulator.application.ThreadGuard;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.ServiceStep;
import io.weft.simulator.fleet.model.Environment;
import io.weft.simulator.fleet.run.Stopwatch;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.script.Trigger.Action;
import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One execution of a script. */
public final class ScriptRun<T extends Testbed> {
  private static final long VIEW_INTERVAL_NANOS = 100_000_000;

  /** The test's code. */
  public interface Body<T extends Testbed> {
    void run(ScriptRun<T> run) throws Exception;
  }

  /** The result's notes list the faults that were injected. */
  record Outcome(
      RunResult result,
      Optional<Failure> failure,
      FaultPlan plan,
      Journal journal,
      ThreadGuard threads,
      int platformThreads,
      List<String> unfinishedThreads) {}

  private final T testbed;
  private final Environment environment;
  private final FaultInjector faults;
  private final RandomFaults randomFaults;
  private final SwarmFaults swarmFaults;
  private final Coverage coverage;
  private final List<Runnable> finalChecks = new ArrayList<>();
  private long nextViewNanos;

  ScriptRun(T testbed, Coverage coverage, @Nullable FaultPlan plan) {
    this.testbed = testbed;
    this.environment = testbed.environment();
    this.faults = new FaultInjector(testbed);
    this.coverage = coverage;
    coverage.swarmPossible = testbed.reportsActivity();
    coverage.preempted |= testbed.stepper().preempts();
    this.randomFaults =
        new RandomFaults(testbed, faults, coverage, plan == null ? null : plan.timed());
    this.swarmFaults =
        new SwarmFaults(testbed, faults, coverage, plan == null ? null : plan.triggers());
    Journal journal = testbed.stepper().journal();
    testbed.watch(activity -> {
      if (activity.step().equals(Activity.DISK_SYNC)) {
        faults.syncPassed(activity.host());
      } else {
        journal.add(activity);
        swarmFaults.observe(activity);
      }
    });
  }

  public T testbed() {
    return testbed;
  }

  public FaultInjector faults() {
    return faults;
  }

  public RandomFaults randomFaults() {
    return randomFaults;
  }

  public SwarmFaults swarmFaults() {
    return swarmFaults;
  }

  /** Records that the script's nth history has calls, and whether any of them succeeded. */
  public void historyUsed(int index, boolean anySucceeded) {
    coverage.answered.merge(index, anySucceeded, Boolean::logicalOr);
  }

  /**
   * Schedules timed faults, swarm faults or both, in turn from seed to seed. Timed faults last long
   * and need no traffic, swarm faults hit a protocol's rare moments, and either can hide the
   * other's bugs.
   */
  public void mixFaults(long millis, List<Action> actions) {
    int turn = testbed.reportsActivity() ? Math.floorMod(environment.scenario().seed(), 3) : 1;
    if (turn != 0) {
      randomFaults.schedule(millis, actions);
    }
    List<Action> swarm = new ArrayList<>(actions);
    if (actions.contains(Action.CRASH)) {
      swarm.add(Action.QUICK_RESTART);
    }
    coverage.allowed.addAll(swarm);
    coverage.swarmAllowed = testbed.reportsActivity();
    if (turn != 1) {
      swarmFaults.schedule(millis, swarm);
    }
  }

  /** Runs a check after the script and its faults have ended, unless the run has failed. */
  public void atEnd(Runnable check) {
    finalChecks.add(check);
  }

  /** The state of each member that a host knows, by host number. */
  public SortedMap<Integer, MemberState> view(int host) {
    SortedMap<Integer, MemberState> view = new TreeMap<>();
    for (Member member : testbed.members(host)) {
      view.put(Integer.parseInt(member.name().substring(1)), member.state()); // h1, h2 and so on
    }
    return view;
  }

  Outcome execute(Body<T> body) {
    Stopwatch stopwatch = new Stopwatch();
    Stepper stepper = testbed.stepper();
    World world = environment.world();
    if (environment.observer().wantsViews()) {
      stepper.always("recording the report", this::recordViews);
    }
    stepper.runScript(
        () -> runToEnd(body), environment.observer().wantsViews() ? this::recordLog : null);
    world.halt();
    RunResult result =
        new RunResult(
            environment.scenario().name(),
            environment.scenario().seed(),
            world.trace().hex(),
            world.nowNanos(),
            stopwatch.nanos(),
            world.events(),
            stepper.failure().map(Failure::violation).stream().toList(),
            new TreeMap<>(),
            new TreeMap<>(),
            faults.finish(),
            List.of());
    return new Outcome(
        result,
        stepper.failure(),
        new FaultPlan(randomFaults.plan(), swarmFaults.plan()),
        stepper.journal(),
        stepper.threads(),
        stepper.platformThreads(),
        stepper.unfinishedPlatformThreads());
  }

  private void runToEnd(Body<T> body) {
    Stepper stepper = testbed.stepper();
    World world = environment.world();
    try {
      body.run(this);
      world.runUntil(world.nowNanos()); // the last step may have scheduled tasks
      // Otherwise a script that ends early would pass without its faults.
      long endNanos = Math.max(randomFaults.endNanos(), swarmFaults.endNanos());
      stepper.advanceUntil(() -> false, endNanos - world.nowNanos());
      finalChecks.forEach(Runnable::run);
    } catch (Exception | Error e) {
      stepper.fail(e);
    }
  }

  private void recordLog(String line, int host) {
    environment
        .observer()
        .service(new ServiceStep(environment.world().nowNanos(), host, 0, "log", "", line));
  }

  private void recordViews() {
    long now = environment.world().nowNanos();
    if (now < nextViewNanos) {
      return;
    }
    nextViewNanos = now + VIEW_INTERVAL_NANOS;
    for (ScenarioHost host : environment.scenario().hosts()) {
      Map<Integer, String> states = new TreeMap<>();
      view(host.number())
          .forEach((other, state) -> states.put(other, state.name().toLowerCase(Locale.ROOT)));
      states.remove(host.number());
      environment.observer().view(now, host.number(), states);
    }
  }
}
