package io.weft.chaos.workload;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.traffic.Prober;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Sends a deployment's probes and makes each of its changes once, early in the fault. */
final class FeaturesRound implements Workload.Round {
  private static final int PROBE_MILLIS = 500;
  private static final long LATEST_CHANGE_NANOS = 4_000_000_000L;

  /**
   * The observation time: longer than a probe's timeout, and enough to try each backend over both
   * protocols.
   */
  private static final int OBSERVE_MILLIS = 5_000;

  private final LiveCluster cluster;
  private final HistoryRecorder recorder;
  private final Client reader;
  private final Prober prober = new Prober();
  private final Deployment deployment;
  private final Map<String, Long> dueNanos = new ConcurrentHashMap<>();
  private final Set<String> claimed = ConcurrentHashMap.newKeySet();
  private final Set<String> done = ConcurrentHashMap.newKeySet();
  private final Map<Expectation, List<Future<Probed.Sample>>> samples = new LinkedHashMap<>();
  private final ScheduledExecutorService ticker =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
  private final ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor();

  FeaturesRound(LiveCluster cluster, HistoryRecorder recorder, int number) {
    this.cluster = cluster;
    this.recorder = recorder;
    reader = new Client(recorder, new Acknowledged(), "reader-" + number);
    deployment = new Deployment(cluster, prober, number);
  }

  void open() {
    deployment.create(reader);
    insist(new Deployment.Change(Deployment.SETUP, cluster.hosts().getFirst(), null, () -> {}));
    List<FeatureProbes.Probe> probes = FeatureProbes.of(deployment, prober);
    probes.forEach(probe -> samples.put(probe.expected(), new ArrayList<>()));
    var _ =
        ticker.scheduleWithFixedDelay(
            () -> probes.forEach(this::send), 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
    observe();
  }

  private void send(FeatureProbes.Probe probe) {
    Expectation expected = probe.expected();
    if (isDone(expected.after())
        && (expected.until() == null || !done.contains(expected.until()))) {
      List<Future<Probed.Sample>> sent = Objects.requireNonNull(samples.get(expected));
      int number = sent.size();
      sent.add(
          senders.submit(() -> {
            long fromNanos = recorder.nowNanos();
            Prober.Result result = probe.send().apply(number);
            return new Probed.Sample(fromNanos, recorder.nowNanos(), result);
          }));
    }
  }

  private boolean isDone(@Nullable String change) {
    return change == null || done.contains(change);
  }

  /** Waits out every bound, whatever the probes find, so that each expectation is checked. */
  private void observe() {
    long leftNanos = new ProbeExemptions(recorder.history()).endNanos() - recorder.nowNanos();
    Pause.millis(Math.max(0, leftNanos) / 1_000_000 + OBSERVE_MILLIS);
  }

  @Override
  public OperationType ask(Client client, String host, RandomGenerator random) {
    for (Deployment.Change change : deployment.changes()) {
      long due =
          dueNanos.computeIfAbsent(
              change.name(), _ -> recorder.nowNanos() + random.nextLong(LATEST_CHANGE_NANOS));
      if (change.host().equals(host)
          && due <= recorder.nowNanos()
          && isDone(change.after())
          && claimed.add(change.name())
          && !make(client, change)) {
        claimed.remove(change.name());
      }
    }
    return new NetworkCalls(cluster).writeNothing(client, host);
  }

  private boolean make(Client client, Deployment.Change change) {
    JsonNode value =
        JsonNodeFactory.instance.objectNode().put("name", change.name()).put("host", change.host());
    OperationType result =
        client.ask(
            ProbeExemptions.CHANGE,
            value,
            () -> {
              change.action().run();
              return value;
            });
    if (result == OperationType.OK) {
      done.add(change.name());
    }
    return result == OperationType.OK;
  }

  private void insist(Deployment.Change change) {
    Retry.until(
        change.host() + " accepts the change '" + change.name() + "'", () -> make(reader, change));
  }

  @Override
  public void cameBack(String host) {
    insist(
        new Deployment.Change(
            ProbeExemptions.REJOIN, host, null, () -> deployment.provision(host)));
  }

  @Override
  public void calm(long millis) {
    deployment.changes().stream()
        .filter(change -> !done.contains(change.name()))
        .forEach(this::insist);
    observe();
    Pause.millis(millis);
  }

  @Override
  public void settle() {
    close();
    deployment.remove();
  }

  @Override
  public void close() {
    ticker.close();
    senders.close();
    prober.close();
    samples.forEach((expected, sent) -> {
      Probed probed = new Probed(expected, sent.stream().map(FeaturesRound::result).toList());
      reader.ask(Probed.F, JsonNodeFactory.instance.objectNode(), probed::toJson);
    });
    samples.clear();
  }

  private static Probed.Sample result(Future<Probed.Sample> probe) {
    if (probe.state() == Future.State.FAILED) {
      throw new ClusterException(
          "cannot send a probe: " + probe.exceptionNow(), probe.exceptionNow());
    }
    return probe.resultNow();
  }
}
