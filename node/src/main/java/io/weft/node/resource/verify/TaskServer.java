package io.weft.node.resource.verify;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.Json;
import io.weft.node.api.WeftVersion;
import io.weft.node.control.CoreClient;
import io.weft.node.firewall.BridgeHooks;
import io.weft.node.firewall.Drop;
import io.weft.node.health.HealthMonitor;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs tasks on this host, for itself and for peers. Repeating a task is safe. */
final class TaskServer {
  static final RpcTopic TOPIC = RpcTopic.VERIFY;

  /** The longest wait of one task, well within the timeout of a request between agents. */
  static final long MAX_WAIT_MILLIS = 8_000;

  private static final int MAX_FIXTURES = 16;
  private static final int MAX_TASKS = 128;

  private final CoreClient calls;
  private final HealthMonitor health;
  private final Map<String, Fixture> fixtures = new ConcurrentHashMap<>();
  private final Semaphore slots = new Semaphore(MAX_TASKS);

  TaskServer(CoreClient calls, HealthMonitor health) {
    this.calls = calls;
    this.health = health;
  }

  void listen() {
    calls.put(
        new RpcController.Serve(TOPIC, request -> Thread.startVirtualThread(() -> serve(request))));
  }

  private void serve(RpcController.Request request) {
    TaskResult result;
    try {
      result = run(request.peer(), Json.answer(request.payload(), Task.class));
    } catch (IOException _) {
      result = TaskResult.failed("the host does not know this check", "upgrade Weft on it");
    }
    calls.put(new RpcController.Respond(request, Json.bytes(result)));
  }

  TaskResult run(NodeId requester, Task task) {
    if (!slots.tryAcquire()) {
      return TaskResult.retry(MAX_TASKS + " checks are already running");
    }
    try {
      // Keeps requests away from users' networks.
      return TemporaryNetwork.isOwnedBy(task.network(), requester)
          ? perform(task.waiting(Math.min(task.waitMillis(), MAX_WAIT_MILLIS)))
          : TaskResult.failed("the network is not the requester's", "run 'weft verify' again");
    } catch (TimeoutException _) {
      return TaskResult.retry("the agent did not finish in time");
    } catch (ExecutionException e) {
      return TaskResult.failed(TaskResult.causeOf(e), "run 'weft doctor' on that host");
    } catch (InterruptedException | RuntimeException e) {
      return TaskResult.retry(TaskResult.causeOf(e));
    } finally {
      slots.release();
    }
  }

  private TaskResult perform(Task task)
      throws ExecutionException, InterruptedException, TimeoutException {
    Fixture fixture = fixtures.get(task.network());
    return switch (task.kind()) {
      case HELLO -> TaskResult.passed("runs Weft " + WeftVersion.current());
      case ATTACH -> {
        Optional<Drop> hazard = fixture == null ? hazardToWorkloads() : Optional.empty();
        yield hazard.isPresent()
            ? TaskResult.failed(
                "not tested: with a service on this host, '%s' would drop the traffic of networks that have a policy"
                    .formatted(hazard.get().rule()),
                "accept forwarded traffic from wfb* to wfb* ahead of that rule")
            : TaskResult.passed(
                open(task).ready.get(task.waitMillis(), TimeUnit.MILLISECONDS).serverAddress());
      }
      case DETACH -> {
        if (fixture != null) {
          fixture.stop();
          fixture.removed.get(task.waitMillis(), TimeUnit.MILLISECONDS);
        }
        yield TaskResult.passed("removed its endpoints");
      }
      case STATUS -> fixture == null ? lost() : TaskResult.passed(worstProblem());
      case SMALL, FULL_SIZE, TRANSFER, RESOLVE, CONNECT, DENIED ->
          fixture == null ? lost() : new TestClient(fixture.ready.resultNow().client(), task).run();
      case HAIRPIN ->
          fixture == null ? lost() : new TestClient(fixture.ready.resultNow().server(), task).run();
    };
  }

  /**
   * A firewall rule that would start to drop existing workloads' traffic. A host's first service
   * moves policy to br_netfilter, and so behind the host's firewall.
   */
  private Optional<Drop> hazardToWorkloads() {
    List<Network> guarded =
        calls.policies(core ->
            core.registry().networks().stream()
                .filter(network -> !core.policies().in(network.name()).isEmpty())
                .toList());
    Map<IpPrefix, Integer> subnets = new HashMap<>();
    for (Network network : guarded) {
      subnets.put(network.subnet(), network.vni());
      Optional.ofNullable(network.subnet6())
          .ifPresent(subnet -> subnets.put(subnet, network.vni()));
    }
    return subnets.isEmpty() ? Optional.empty() : BridgeHooks.dropOnceEnabled(subnets);
  }

  private String worstProblem() {
    return health.check().problems().stream()
        .filter(problem -> problem.severity() == Problem.Severity.FAIL)
        .findFirst()
        .map(problem -> "%s (%s)".formatted(problem.message(), problem.remedy()))
        .orElse("");
  }

  private TaskResult lost() {
    return TaskResult.failed(
        "the agent on %s restarted or lost contact during the test".formatted(calls.self().name()),
        "see its log, and run 'weft verify' again");
  }

  private Fixture open(Task task) {
    var _ = calls.network(task.network()); // waits for this host's replica
    synchronized (this) {
      Fixture existing = fixtures.get(task.network());
      if (existing != null) {
        return existing;
      }
      if (fixtures.size() >= MAX_FIXTURES) {
        throw new IllegalStateException(MAX_FIXTURES + " verifications already use this host");
      }
      Fixture fixture = new Fixture(calls, task.network(), task.name());
      fixtures.put(task.network(), fixture);
      Thread.startVirtualThread(() -> {
        fixture.run();
        fixtures.remove(task.network());
      });
      return fixture;
    }
  }
}
