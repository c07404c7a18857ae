package io.weft.simulator.script;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.simulator.application.Failure;
import io.weft.simulator.application.Journal;
import io.weft.simulator.application.Stepper;
import io.weft.simulator.application.ThreadGuard;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.ServiceStep;
import io.weft.simulator.fleet.model.Environment;
import io.weft.simulator.fleet.run.Stopwatch;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.world.World;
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
      ThreadGuard threads) {}

  private final T testbed;
  private final Environment environment;
  private final FaultInjector faults;
  private final RandomFaults randomFaults;
  private final SwarmFaults swarmFaults;
  private long nextViewNanos;

  ScriptRun(T testbed, @Nullable FaultPlan plan) {
    this.testbed = testbed;
    this.environment = testbed.environment();
    this.faults = new FaultInjector(testbed);
    this.randomFaults = new RandomFaults(testbed, faults, plan == null ? null : plan.timed());
    this.swarmFaults = new SwarmFaults(testbed, faults, plan == null ? null : plan.triggers());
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
        stepper.threads());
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
