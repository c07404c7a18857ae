package io.weft.node.resource.verify;

import io.weft.node.api.ApiException;
import io.weft.node.api.view.VerifyCheckView;
import io.weft.node.resource.explain.ExplainResource;
import io.weft.overlay.registry.Host;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** One run of {@code weft verify}. Checks run in order, each on all pairs at once. */
final class Verification {
  /** Setup includes commits and loading kernel modules, which a short timeout must not cut off. */
  private static final long MIN_SETUP_MILLIS = 60_000;

  /**
   * The most failures to trace for one check. Traces run one at a time, as they compare firewall
   * counters.
   */
  private static final int MAX_TRACES_PER_CHECK = 4;

  private static final String REGISTRY_HINT = "see 'weft status' and 'weft voters'";

  private record Passed(TrafficCheck check, Pair pair) {}

  final Progress progress;

  private final TaskClient tasks;
  private final ExplainResource explain;
  private final HostSelection selection;
  private final TestNetwork network;
  private final long timeoutMillis;
  private final Set<Passed> passed = new HashSet<>();
  private Map<Host, String> servers = Map.of();
  private Map<Host, String> services = Map.of();

  Verification(
      TaskClient tasks,
      ExplainResource explain,
      HostSelection selection,
      TestNetwork network,
      long timeoutMillis) {
    this.tasks = tasks;
    this.explain = explain;
    this.selection = selection;
    this.network = network;
    this.timeoutMillis = timeoutMillis;
    progress = new Progress(network.id, selection);
  }

  void run() {
    try {
      List<Host> hosts = greet();
      if (!hosts.isEmpty() && change("network", network::create)) {
        try {
          test(hosts);
        } finally {
          cleanUp(hosts);
        }
      }
    } catch (RuntimeException | Error e) { // an incomplete run must not count as ok
      LoggerFactory.getLogger(Verification.class).debug("event=verify-aborted", e);
      report(
          "run",
          Map.of(
              selection.self(),
              TaskResult.failed(TaskResult.causeOf(e), "run 'weft verify' again")));
    } finally {
      network.release();
      progress.finish();
    }
  }

  /** Returns the hosts that can be tested. */
  private List<Host> greet() {
    progress.begin("agent");
    Task hello = new Task(Task.Kind.HELLO, network.name);
    Map<Host, TaskResult> results = new LinkedHashMap<>();
    selection.down().forEach(host -> results.put(host, TaskClient.unreachable(host)));
    results.putAll(
        TaskClient.each(
            selection.tested(),
            host ->
                tasks
                    .run(Pair.within(host), hello, timeoutMillis, progress::abandoned)
                    .orHint(TaskClient.unreachableHint(host))));
    Set<Host> responding = report("agent", results).keySet();
    return selection.tested().stream().filter(responding::contains).toList();
  }

  private void test(List<Host> hosts) {
    progress.begin("endpoints");
    servers = report("endpoints", TaskClient.each(hosts, host -> manage(host, Task.Kind.ATTACH)));
    check(
        TrafficCheck.SMALL_PACKET,
        TrafficCheck.FULL_SIZE_PACKET,
        TrafficCheck.TCP,
        TrafficCheck.DNS);

    progress.begin("create-service");
    services =
        report(
            "create-service",
            TaskClient.each(servers.keySet(), host -> commit(() -> network.createService(host))));
    check(TrafficCheck.SERVICE_DNS, TrafficCheck.SERVICE, TrafficCheck.HAIRPIN);

    if (change("apply-policy", network::applyPolicy)) {
      // The denial comes first, since it shows that the policy is in force.
      check(
          TrafficCheck.POLICY_DENY,
          TrafficCheck.POLICY_ALLOW,
          TrafficCheck.POLICY_SERVICE,
          TrafficCheck.POLICY_HAIRPIN);
      if (change("remove-policy", network::removePolicy)) {
        check(TrafficCheck.POLICY_REMOVAL);
      }
    }
  }

  private void cleanUp(List<Host> hosts) {
    progress.begin("cleanup");
    Map<Host, TaskResult> results = TaskClient.each(hosts, host -> manage(host, Task.Kind.DETACH));
    results.merge(
        selection.self(), commit(network::remove), (first, second) -> first.ok() ? second : first);
    results.replaceAll((_, result) ->
        result.ok()
            ? result
            : TaskResult.failed(
                result.detail(),
                "the agents finish this themselves once they run and have a quorum"));
    report("cleanup", results);
  }

  private TaskResult manage(Host host, Task.Kind kind) {
    Task task = new Task(kind, network.name, network.server(host), "");
    return tasks
        .run(Pair.within(host), task, Math.max(MIN_SETUP_MILLIS, timeoutMillis), () -> false)
        .orHint("run 'weft doctor' on " + host.name());
  }

  private boolean change(String name, Supplier<String> command) {
    progress.begin(name);
    return !report(name, Map.of(selection.self(), commit(command))).isEmpty();
  }

  private static TaskResult commit(Supplier<String> command) {
    try {
      return TaskResult.passed(command.get());
    } catch (ApiException | CompletionException e) {
      return TaskResult.failed(TaskResult.causeOf(e), REGISTRY_HINT);
    }
  }

  /** Returns the details of the hosts that passed. */
  private Map<Host, String> report(String name, Map<Host, TaskResult> results) {
    progress.add(
        results.entrySet().stream()
            .map(e -> view(name, e.getKey(), null, e.getValue()))
            .sorted(Comparator.comparing(VerifyCheckView::from))
            .toList());
    Map<Host, String> details = new LinkedHashMap<>();
    results.forEach((host, result) -> {
      if (result.ok()) {
        details.put(host, result.detail());
      }
    });
    return details;
  }

  private void check(TrafficCheck... checks) {
    for (TrafficCheck check : checks) {
      progress.begin(check.label());
      List<Pair> pairs =
          Pair.among(List.copyOf(servers.keySet())).stream()
              .filter(pair -> pair.isLocal() || check.kind != Task.Kind.HAIRPIN)
              .toList();
      Map<Pair, TaskResult> results =
          TaskClient.each(
              pairs.stream().filter(pair -> unmet(check, pair).isEmpty()).toList(),
              pair -> tasks.run(pair, task(check, pair.to()), timeoutMillis, progress::abandoned));
      if (progress.abandoned()) {
        throw new CancellationException("stopped because the client no longer read the results");
      }
      progress.add(evaluate(check, pairs, results));
    }
  }

  private List<VerifyCheckView> evaluate(
      TrafficCheck check, List<Pair> pairs, Map<Pair, TaskResult> results) {
    List<VerifyCheckView> views = new ArrayList<>();
    int failures = 0;
    for (Pair pair : pairs) {
      TaskResult result = results.get(pair);
      if (result == null) {
        String detail = unmet(check, pair).orElseThrow() + " did not pass";
        views.add(
            new VerifyCheckView(
                check.label(),
                VerifyCheckView.SKIPPED,
                pair.from().name(),
                pair.to().name(),
                detail,
                null));
        continue;
      }
      if (result.ok()) {
        passed.add(new Passed(check, pair));
      } else if (result.unexplained()) {
        result = diagnose(check, pair, result.detail(), failures++ < MAX_TRACES_PER_CHECK);
      }
      views.add(view(check.label(), pair.from(), pair.to().name(), result));
    }
    return views;
  }

  private Optional<String> unmet(TrafficCheck check, Pair pair) {
    return check.usesService() && !services.containsKey(pair.to())
        ? Optional.of("create-service")
        : check.prerequisites().stream()
            .filter(other -> !passed.contains(new Passed(other, pair)))
            .findFirst()
            .map(TrafficCheck::label);
  }

  private Task task(TrafficCheck check, Host to) {
    return new Task(
        check.kind,
        network.name,
        check == TrafficCheck.SERVICE_DNS ? network.service(to) : network.server(to),
        Objects.requireNonNull((check.usesService() ? services : servers).get(to)));
  }

  private TaskResult diagnose(TrafficCheck check, Pair pair, String symptom, boolean trace) {
    StringBuilder detail = new StringBuilder(symptom);
    for (Host host : new LinkedHashSet<>(List.of(pair.from(), pair.to()))) {
      TaskResult status = tasks.once(host, new Task(Task.Kind.STATUS, network.name));
      if (!status.ok()) {
        return status.orHint(TaskClient.unreachableHint(host));
      }
      if (!status.detail().isEmpty()) {
        detail.append("; %s reports: %s".formatted(host.name(), status.detail()));
      }
    }
    return check
        .tracedPort()
        .filter(_ -> trace)
        .map(port ->
            explain.explain(
                Fixture.clientOf(network.server(pair.from())), network.server(pair.to()), port))
        .filter(path -> !path.ok())
        .map(path -> path.steps().getLast())
        .filter(step -> !step.name().equals("probe")) // only repeats the symptom
        .map(step ->
            new TaskResult(
                false, "%s; %s: %s".formatted(symptom, step.name(), step.actual()), step.hint()))
        .orElseGet(() -> TaskResult.failed(detail.toString(), check.hint(pair)));
  }

  private static VerifyCheckView view(
      String name, Host from, @Nullable String to, TaskResult result) {
    return new VerifyCheckView(
        name,
        result.ok() ? VerifyCheckView.OK : VerifyCheckView.FAILED,
        from.name(),
        to,
        result.detail(),
        result.hint());
  }
}
