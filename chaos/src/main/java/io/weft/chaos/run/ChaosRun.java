package io.weft.chaos.run;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.Footprint;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Disturbance;
import io.weft.chaos.nemesis.FaultAction;
import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.nemesis.StuckException;
import io.weft.chaos.nemesis.Survivors;
import io.weft.chaos.nemesis.TargetedNemesis;
import io.weft.chaos.workload.Acknowledged;
import io.weft.chaos.workload.Load;
import io.weft.chaos.workload.Observers;
import io.weft.chaos.workload.Workload;
import io.weft.chaos.workload.Workloads;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.VoterView;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import io.weft.simulator.history.RoundMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * One part of a run: consecutive rounds on one cluster. A round starts the clients, injects and
 * removes faults, stops the clients, reads the final state and checks the history. A failed round
 * ends the part, so that the agents' logs end there.
 */
public final class ChaosRun {
  private static final int LEAD_MILLIS = 200;
  private static final int MOST_LEAD_MILLIS = 700;
  private static final int GAP_MILLIS = 300;

  private final LiveCluster cluster;
  private final RunDirectory folder;
  private final RunPlan plan;
  private final int part;
  private final Workload workload;
  private final List<List<TargetedNemesis>> nemeses;
  private final long beganNanos = System.nanoTime();
  private final HistoryRecorder recorder =
      new HistoryRecorder(() -> System.nanoTime() - beganNanos);

  private int voters;
  private volatile boolean abandoned;

  /** Prepares the next part of the run stored in the directory. */
  public ChaosRun(LiveCluster cluster, RunDirectory folder) throws IOException {
    this.cluster = cluster;
    this.folder = folder;
    this.plan = folder.plan();
    this.part = folder.parts() + 1;
    this.workload = Workloads.named(plan.workload());
    this.nemeses = Nemeses.named(plan.nemesis());
  }

  /** Discards the current round, because its cluster is about to be removed. */
  public void abandon() {
    abandoned = true;
  }

  /**
   * Runs the remaining rounds.
   *
   * @param untilNanos no round begins after this, by {@link System#nanoTime}
   * @param told receives each round's result
   */
  public void run(long untilNanos, Consumer<RoundResult> told) throws IOException {
    Files.createDirectories(folder.part(part));
    try {
      voters = cluster.chooseVoters();
      int first = folder.rounds().size() + 1;
      for (int number = first; number <= plan.rounds(); number++) {
        if (untilNanos - System.nanoTime() <= 0) {
          return;
        }
        RoundResult result = checkedRound(number);
        if (result == null) {
          return;
        }
        told.accept(result);
        if (!result.holds()) {
          return;
        }
        System.gc(); // gives back what the round held, now that no call is being timed
      }
    } catch (RuntimeException e) {
      if (!abandoned) {
        folder.addError(part, String.valueOf(e.getMessage()));
      }
      throw e;
    } finally {
      cluster.keepLogs(folder.part(part));
      folder.draw();
    }
  }

  /** Runs a round and saves its result, whatever the outcome. Returns null if it was abandoned. */
  private @Nullable RoundResult checkedRound(int number) throws IOException {
    RoundFindings findings = new RoundFindings();
    long roundNanos = System.nanoTime();
    RuntimeException failed = null;
    RoundMark.record(recorder, cluster.hosts(), number);
    try (Observers _ = Observers.begin(cluster, recorder, number)) {
      roundOrItsCause(number, findings);
    } catch (StuckException e) {
      findings.violations.add(
          new Verdict.Violation(
              RoundResult.LIVENESS, recorder.nowNanos(), String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      failed = e;
    }
    if (abandoned) {
      return null;
    }
    List<Operation> history = recorder.drain();
    folder.add(part, history);
    cluster.keepLogs(folder.part(part));
    findings.check(history);
    if (failed != null) {
      // It is done again by the next part, unless it has found something all the same.
      if (findings.violations.isEmpty()) {
        throw failed;
      }
      findings.gaps.add("the round was aborted: " + failed.getMessage());
    }
    RoundResult result = findings.result(number, (System.nanoTime() - roundNanos) / 1e9);
    folder.add(result);
    return result;
  }

  /** Runs a round. If it fails because an agent exited, reports that exit as the cause. */
  private void roundOrItsCause(int number, RoundFindings findings) {
    try {
      round(number, findings);
    } catch (ApiException | ClusterException e) {
      try {
        Survivors.besides(cluster, findings.faults);
      } catch (ApiException | ClusterException unknown) {
        e.addSuppressed(unknown);
      }
      throw e;
    }
  }

  private void round(int number, RoundFindings findings) {
    Retry.until(voters + " voters are alive", this::hasVoters);
    // A resumed run makes the same random choices as an uninterrupted one.
    SplittableRandom random = new SplittableRandom(plan.seed() * 1_000_003 + number);
    List<TargetedNemesis> chosen = nemeses.get(random.nextInt(nemeses.size()));
    try (Workload.Round work = workload.begin(cluster, recorder, number)) {
      disturb(work, number, chosen, random, findings);
      findings.faults.forEach(fault -> fault.parted().forEach(work::cameBack));
      work.calm(plan.calmMillis());
      work.settle();
      Survivors.besides(cluster, List.of());
    }
    findings.faults.forEach(Disturbance::tidy);
  }

  private void disturb(
      Workload.Round work,
      int number,
      List<TargetedNemesis> chosen,
      SplittableRandom random,
      RoundFindings findings) {
    try (Load load =
        Load.begin(
            work, cluster.hosts(), recorder, "client-" + number, plan.rate(), random.split())) {
      Pause.millis(random.nextInt(LEAD_MILLIS, MOST_LEAD_MILLIS));
      List<Disturbance> faults = chosen.stream().map(aim -> aim.draw(cluster, random)).toList();
      findings.faults = faults;
      long beganNanos = System.nanoTime();
      try {
        disturb(number, faults, load.acknowledged(), random, findings);
        long liftedNanos = System.nanoTime();
        Retry.until(
            "a write is acknowledged after all faults were healed",
            () -> load.acknowledged().firstAfter(liftedNanos).isPresent());
      } finally {
        findings.figures.put("writesAcknowledged", load.acknowledged().count());
        findings.figures.put(
            "writeGapMillis",
            load.acknowledged().longestSilence(beganNanos, System.nanoTime()) / 1_000_000);
      }
    }
  }

  /**
   * Whether every host sees the expected number of reachable voters. All hosts are queried, because
   * a removed voter may not know of its removal.
   */
  private boolean hasVoters() {
    return cluster.hosts().stream()
        .map(host -> cluster.client(host).voters().voters())
        .allMatch(known -> known.stream().filter(VoterView::reachable).count() >= voters);
  }

  private void disturb(
      int number,
      List<Disturbance> faults,
      Acknowledged writes,
      SplittableRandom random,
      RoundFindings findings) {
    boolean writable = faults.size() == 1 && faults.getFirst().leavesMajority();
    long beforeNanos = System.nanoTime();
    int struck = 0;
    try {
      for (Disturbance fault : faults) {
        Pause.millis(struck == 0 ? 0 : random.nextInt(GAP_MILLIS));
        struck++;
        record(
            recorder,
            named(fault.act(), FaultSpan.STRIKES, fault),
            () -> {
              fault.strike();
              fault.prove();
            });
      }
      if (writable) {
        long _ = nextWrite(writes);
      }
      Pause.millis(plan.hold().draw(number, random));
      if (writable) { // again: a registry may well stand still from when a failure is declared
        findings.writelessMillis = writes.longestSilence(beforeNanos, nextWrite(writes)) / 1e6;
      }
      Survivors.besides(cluster, faults); // now: some faults start agents when they are lifted
    } catch (RuntimeException e) {
      throw liftedAfter(e, faults.subList(0, struck));
    }
    lift(faults);
    Optional<String> setback = faults.size() == 1 ? faults.getFirst().setback() : Optional.empty();
    if (setback.isPresent()) {
      throw new StuckException(setback.get());
    }
  }

  /**
   * Removes faults after a failure, and returns the failure to report. Removing a fault that never
   * took effect may fail too, but a missing agent is always a violation.
   */
  private RuntimeException liftedAfter(RuntimeException first, List<Disturbance> placed) {
    cluster.spare();
    try {
      lift(placed);
    } catch (RuntimeException more) {
      first.addSuppressed(more);
      if (!(first instanceof StuckException)
          && more instanceof StuckException
          && !cluster.alive(cluster.hosts()).equals(cluster.hosts())) {
        return more;
      }
    }
    return first;
  }

  /** Waits for a write that starts after this call, and returns when it was acknowledged. */
  private static long nextWrite(Acknowledged writes) {
    long nowNanos = System.nanoTime();
    Retry.until(
        "a write is acknowledged while a quorum is running and connected",
        () -> writes.firstAfter(nowNanos).isPresent());
    return writes.firstAfter(nowNanos).orElseThrow();
  }

  /** Heals every fault, even if healing some of them fails. */
  private void lift(List<Disturbance> placed) {
    List<RuntimeException> failures = new ArrayList<>();
    for (Disturbance fault : placed.reversed()) {
      try {
        StuckException.unlessDone(
            () -> record(recorder, named(fault.end(), FaultSpan.LIFTS, fault), fault::lift));
      } catch (RuntimeException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      // A violation takes precedence over a harness error.
      throw failures.stream()
          .filter(StuckException.class::isInstance)
          .findFirst()
          .orElse(failures.getFirst());
    }
    placed.forEach(fault -> StuckException.unlessDone(fault::awaitRecovery));
  }

  private static FaultAction named(FaultAction act, String key, Disturbance fault) {
    ObjectNode value = act.value().asObject().deepCopy();
    return new FaultAction(act.f(), value.put(key, fault.kind()));
  }

  /**
   * Runs a fault action and records it in the history. A failed action may still have taken effect,
   * fully or partly.
   */
  static void record(HistoryRecorder recorder, FaultAction act, Runnable doing) {
    recorder.invoke(Operation.NEMESIS, act.f(), act.value());
    try {
      doing.run();
    } catch (RuntimeException e) {
      recorder.info(Operation.NEMESIS, act.f(), String.valueOf(e.getMessage()));
      throw e;
    }
    recorder.ok(Operation.NEMESIS, act.f(), act.value());
  }

  /** The findings collected so far in a round. */
  private final class RoundFindings {
    private final List<Verdict.Violation> violations = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private final SortedMap<String, RoundResult.Said> verdicts = new TreeMap<>();
    private final SortedMap<String, Long> figures = new TreeMap<>();
    private final CpuWait before = CpuWait.of(cluster);
    private List<Disturbance> faults = List.of();
    private @Nullable Double writelessMillis;
    private int lines;
    private int calls;
    private int answered;
    private int unknown;

    void check(List<Operation> history) {
      lines = history.size();
      figures.putAll(workload.figures(history));
      CpuWait.of(cluster)
          .longestMillisSince(before)
          .ifPresent(millis -> figures.put(RoundResult.PROCESSOR_WAIT, millis));
      for (Verdict verdict : CheckResult.of(workload, history)) {
        verdicts.put(verdict.checker(), new RoundResult.Said(verdict.outcome(), verdict.judged()));
        violations.addAll(verdict.violations());
        gaps.addAll(verdict.gaps());
      }
      for (Operation operation : history) {
        if (Observers.isOfClient(operation)) {
          calls += operation.type() == OperationType.INVOKE ? 1 : 0;
          answered += operation.type() == OperationType.OK ? 1 : 0;
          unknown += operation.type() == OperationType.INFO ? 1 : 0;
        }
      }
    }

    RoundResult result(int number, double seconds) throws IOException {
      return new RoundResult(
          number,
          part,
          faults.stream().map(Disturbance::kind).collect(Collectors.joining("+")),
          faults.stream().map(f -> f.act().value().toString()).collect(Collectors.joining(" ")),
          calls,
          answered,
          unknown,
          writelessMillis,
          seconds,
          violations,
          gaps,
          footprints(),
          verdicts,
          figures,
          lines);
    }
  }

  private SortedMap<String, Footprint> footprints() throws IOException {
    SortedMap<String, Footprint> all = new TreeMap<>();
    for (String host : cluster.hosts()) {
      try {
        all.put(host, cluster.footprint(host));
        Optional<Path> encryptor = cluster.encryptor(host);
        if (encryptor.isPresent()) {
          all.put(host + " encryptor", Footprint.of(encryptor.get()));
        }
      } catch (IOException | RuntimeException e) {
        // It does not run.
      }
    }
    all.put("runner", Footprint.of(Path.of("/proc/self")));
    return all;
  }
}
