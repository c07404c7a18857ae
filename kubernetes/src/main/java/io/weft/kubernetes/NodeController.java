package io.weft.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.node.agent.AgentExtension;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.registry.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reconciliation loop of one node. A step that fails is reported as a problem and retried. */
final class NodeController implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");
  private static final long INTERVAL_SECONDS = 2;

  /** Time for a watch to reconnect. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private enum Step {
    API(
        "check the API server, kube-proxy and the service account; traffic continues, but pods cannot start"),
    CLUSTER("check the Secret weft-join and the ConfigMap weft-nodes"),
    NETWORK("check the chart's 'network' and 'cni' values, and the node's CNI directories"),
    LABELS("restore API access, or use fewer labels; a pod whose labels do not fit is isolated"),
    BANDWIDTH(
        "write a quantity from 1k to 1P, such as 10M; for no limit, remove the annotation and set the label weft.ingress-bandwidth or weft.egress-bandwidth to 'unlimited'"),
    ADDRESSES("check the Node's addresses; an ipBlock still sees the previous ones"),
    TOKEN("check the quorum and the Role 'weft'; new nodes cannot join"),
    NODES("check the ConfigMap weft-nodes and the quorum; lost nodes are not replaced meanwhile"),
    ROLE("check the chart's admins.nodeLabel, or run 'weft node promote' or 'demote' on an admin"),
    CLAIM("check the ClusterRole 'weft-worker'; a new worker node starts no pods meanwhile"),
    CONDITION(
        "check the ClusterRole 'weft'; the scheduler cannot tell whether pods can start here"),
    CGROUP("run the pod privileged; until then, restarting it interrupts traffic");

    final String remedy;

    Step(String remedy) {
      this.remedy = remedy;
    }
  }

  private interface Action {
    void run() throws IOException;
  }

  private final Semaphore wake = new Semaphore(0);
  private final Map<Step, Problem> problems = new ConcurrentSkipListMap<>();
  private final KubernetesClient client;
  private final CoreClient calls;
  private final Watches watches;
  private final PodNetwork network;
  private final NodeCondition condition;
  private final NodeAddressSync addresses;
  private final PodSync pods;
  private final TokenPublisher tokens;
  private final TokenPublisher workerTokens;
  private final NodeRoles roles;
  private final NodeOptions options;
  private final NodeMembership membership;
  private final DataPlaneCgroup cgroup;
  private long watchingNanos = System.nanoTime();
  private volatile boolean stopped;

  private NodeController(
      KubernetesClient client,
      AgentExtension.Agent agent,
      ApiClient api,
      CniFiles files,
      PolicySource policies,
      NodeOptions options) {
    this.client = client;
    calls = agent.calls();
    this.options = options;
    watches = new Watches(client, options, policies.watch, wake::release);
    network = new PodNetwork(client, calls, api, files, options);
    condition = new NodeCondition(client, options);
    addresses = new NodeAddressSync(calls, options);
    pods = new PodSync(client, calls, policies, files);
    tokens = new TokenPublisher(client, calls, api, Role.ADMIN);
    workerTokens = new TokenPublisher(client, calls, api, Role.WORKER);
    roles = new NodeRoles(client, api, options);
    membership = new NodeMembership(client, agent, api, options);
    cgroup = new DataPlaneCgroup(options.hostRoot.resolve("sys/fs/cgroup"), Path.of("/proc"));
  }

  static NodeController start(
      KubernetesClient client,
      AgentExtension.Agent agent,
      ApiClient api,
      CniFiles files,
      PolicySource policies,
      NodeOptions options) {
    NodeController controller = new NodeController(client, agent, api, files, policies, options);
    agent.podHook().accept(controller.membership.guarding(controller.pods));
    agent.health().add(controller.membership::problems);
    agent.health().add(controller.problems.values()::forEach);
    Thread.ofPlatform().name("weft-kubernetes").daemon().start(controller::run);
    return controller;
  }

  private void run() {
    try {
      while (!stopped) {
        attempt(Step.CGROUP, cgroup::adoptHelpers);
        var _ = wake.tryAcquire(INTERVAL_SECONDS, TimeUnit.SECONDS);
        wake.drainPermits();
        attempt(Step.API, this::reportWatches);
        if (watches.current()) {
          attemptIf(
              options.worker,
              Step.CLAIM,
              () -> watches.node().ifPresent(new WorkerNode(client, calls)::reconcile));
          attempt(Step.NODES, () -> membership.reconcile(watches.nodeUid()));
          attempt(Step.CLUSTER, this::reconcile);
          attempt(
              Step.CONDITION,
              () ->
                  watches
                      .node()
                      .ifPresent(own ->
                          condition.reconcile(
                              own,
                              membership.admits(watches.nodeUid())
                                  ? network.obstacle()
                                  : NodeMembership.NOT_ADMITTED)));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void reportWatches() {
    if (watches.current()) {
      watchingNanos = System.nanoTime();
    }
    boolean watching = !pastGrace(watchingNanos);
    String label = Boolean.toString(watching && !options.worker);
    if (!label.equals(calls.self().labels().getOrDefault(ClusterState.WATCHING, ""))) {
      calls.<SortedMap<String, String>>await(reply ->
          new HostInput.ChangeLabels(
              new TreeMap<>(Map.of(ClusterState.WATCHING, label)), List.of(), reply));
    }
    if (!watching) {
      throw new ApiException(
          ErrorKind.UNREACHABLE,
          "cannot watch " + client.getMasterUrl() + ": " + watches.lastFailure());
    }
  }

  private void reconcile() {
    ClusterState state = calls.cluster(ClusterState::of);
    if (state.self().isEmpty()) {
      return; // the registry is not synchronized yet
    }
    boolean coordinator = state.isCoordinator();
    attempt(Step.LABELS, () -> pods.reconcile(watches));
    attempt(Step.BANDWIDTH, () -> RateAnnotations.check(watches.pods.getStore().list()));
    attempt(Step.ADDRESSES, () -> watches.node().ifPresent(addresses::reconcile));
    JoinSecret secret = watches.secret(options.secret());
    String cluster = state.identity().cluster();
    boolean published = !secret.token().isEmpty();
    if (published && !secret.cluster().isEmpty() && !secret.cluster().equals(cluster)) {
      yieldTo(secret, state);
      return;
    }
    membership.requireAdmitted(watches.nodeUid());
    attemptIf(coordinator, Step.TOKEN, () -> publishTokens(secret, state));
    // A worker founds nothing, and during a rollout it may precede the admin that publishes its
    // token.
    if (published || options.worker) {
      attempt(Step.NETWORK, network::reconcile);
    }
    attempt(Step.ROLE, () -> roles.reconcile(state));
  }

  /**
   * Publishes the join tokens. The worker token follows the admin token, because until then another
   * founder may win.
   */
  private void publishTokens(JoinSecret secret, ClusterState state) {
    tokens.reconcile(secret, state);
    if (options.adminLabel != null && !secret.token().isEmpty()) {
      workerTokens.reconcile(watches.secret(JoinSecret.WORKER_NAME), state);
    }
  }

  /**
   * Discards this node's cluster in favour of the Secret's, or throws if it is in use. A founder
   * whose claim expired has no members and no network yet, so nothing is lost.
   */
  private void yieldTo(JoinSecret secret, ClusterState state) {
    String cluster = state.identity().cluster();
    if (!cluster.startsWith(JoinSecret.FOUNDED)
        || state.activeHosts().size() > 1
        || calls.registry(registry -> !registry.networks().isEmpty())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "this node belongs to cluster '%s', not '%s'; to move it, drain it and run 'weft leave --purge'"
              .formatted(cluster, secret.cluster()));
    }
    membership.discard("another node founded the cluster first");
  }

  private static boolean pastGrace(long sinceNanos) {
    return System.nanoTime() - sinceNanos > GRACE.toNanos();
  }

  private void attemptIf(boolean needed, Step step, Action action) {
    attempt(step, needed ? action : () -> {});
  }

  private void attempt(Step step, Action action) {
    try {
      action.run();
      problems.remove(step);
    } catch (IOException | RuntimeException e) {
      LOG.debug("event=kubernetes-step-failed step={}", step, e);
      problems.put(
          step,
          Problem.warn(
              "kubernetes-" + step.name().toLowerCase(Locale.ROOT),
              Failures.describe(e),
              step.remedy));
    }
  }

  @Override
  public void close() throws IOException {
    stopped = true;
    watches.close();
    condition.reportStopped();
    cgroup.adoptHelpers();
  }
}
