package io.weft.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.gossip.Member;
import io.weft.node.agent.AgentExtension;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** The policy work that enforcement on this node must not wait for: copies, Events and problems. */
final class PolicyLoop implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 1_000;
  private static final Duration RETRY = Duration.ofMinutes(1);

  private interface Action {
    void run() throws IOException;
  }

  private final Map<String, Problem> problems = new ConcurrentSkipListMap<>();
  private final CoreClient calls;
  private final PolicySource source;
  private PolicySync copies;
  private long retriedNanos = System.nanoTime();
  private final PolicyEvents events;
  private volatile boolean stopped;

  private PolicyLoop(KubernetesClient client, CoreClient calls, PolicySource source, String node) {
    this.calls = calls;
    this.source = source;
    copies = newSync(calls, source);
    events = new PolicyEvents(client, source.translation, node);
  }

  static PolicyLoop start(
      KubernetesClient client, AgentExtension.Agent agent, PolicySource source, String node) {
    PolicyLoop loop = new PolicyLoop(client, agent.calls(), source, node);
    agent.health().add(loop.problems.values()::forEach);
    Thread.ofPlatform().name("weft-policy-loop").daemon().start(loop::run);
    return loop;
  }

  private void run() {
    try {
      while (!stopped) {
        attempt(
            "kubernetes-policy-cache",
            "free space in the node's /run; until then, a restart waits for the API server",
            source::save);
        if (source.watch.isCurrent()) {
          attempt(
              "kubernetes-policy-copies",
              "until that is fixed, hosts outside Kubernetes keep the previous policies",
              this::reconcileCopies);
          attempt(
              "kubernetes-policy",
              "see 'kubectl get events -A --field-selector reason=RulesRejected'; rejected rules allow nothing",
              this::reportRejected);
        }
        Thread.sleep(INTERVAL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static PolicySync newSync(CoreClient calls, PolicySource source) {
    return new PolicySync(source.translation, new PolicySyncBackend(calls, source));
  }

  private void reconcileCopies() {
    String network = source.translation.network();
    if (!calls.cluster(ClusterState::of).isCoordinator()
        || calls.registry(registry -> registry.network(network)).isEmpty()) {
      copies = newSync(calls, source);
      return;
    }
    if (System.nanoTime() - retriedNanos > RETRY.toNanos()) {
      retriedNanos = System.nanoTime();
      copies.retryRejected();
    }
    boolean copied = copies.isCopied();
    if (calls.cluster(core -> needsCopies(core, copied))) {
      copies.copy(source.cache.contents().policies());
    } else {
      copies.clear();
    }
  }

  /**
   * Whether some host needs copies of the policies in the registry. A host whose gossip records
   * have not arrived, such as one that is joining, does not change the result.
   */
  private static boolean needsCopies(ClusterQueries core, boolean copied) {
    Map<NodeId, Boolean> outside =
        core.members().stream()
            .filter(member -> member.present() && member.version() > 0)
            .collect(
                Collectors.toMap(Member::id, m -> !m.labels().containsKey(ClusterState.WATCHING)));
    return core.registry().hosts().stream()
        .filter(host -> host.state() == HostState.ACTIVE)
        .anyMatch(host -> outside.getOrDefault(host.id(), copied));
  }

  private void reportRejected() {
    PolicyCache.Contents contents = source.cache.contents();
    SortedMap<String, String> rejected = new TreeMap<>(copies.rejected());
    if (!contents.unsupported().isEmpty() && calls.cluster(ClusterState::of).isCoordinator()) {
      rejected.putAll(contents.unsupported());
    }
    rejected.putAll(calls.policies(PolicyQueries::policyFailures));
    rejected.keySet().removeIf(id -> !contents.policies().byId().containsKey(id));
    events.report(rejected, contents.policies());
    var first = rejected.firstEntry();
    if (first != null) {
      throw new ApiException(ErrorKind.REFUSED, first.getKey() + ": " + first.getValue());
    }
  }

  private void attempt(String problem, String remedy, Action action) {
    try {
      action.run();
      problems.remove(problem);
    } catch (IOException | RuntimeException e) {
      problems.put(problem, Problem.warn(problem, Failures.describe(e), remedy));
    }
  }

  @Override
  public void close() {
    stopped = true;
  }
}
