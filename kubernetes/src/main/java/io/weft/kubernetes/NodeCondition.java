package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This Node's NetworkUnavailable condition, which keeps the scheduler away while pods cannot start.
 * The kubelet's Ready only shows that a CNI configuration exists, and that outlives the agent.
 */
final class NodeCondition {
  private static final Logger LOG = LoggerFactory.getLogger("weft");
  private static final String TYPE = "NetworkUnavailable";
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The minimum time between updates of the condition's message. Each write wakes the loop, so a
   * message that keeps changing would make it spin.
   */
  private static final Duration MESSAGE_INTERVAL = Duration.ofSeconds(10);

  private record State(String status, String reason, String message) {}

  private static final State READY = new State("False", "WeftReady", "pods can start");
  private static final State STOPPED =
      new State("True", "WeftStopped", "Weft's agent is not running; see its pod on this node");

  private final KubernetesClient client;
  private final NodeOptions options;
  private long writtenNanos = System.nanoTime() - MESSAGE_INTERVAL.toNanos();
  private volatile boolean stopped;

  NodeCondition(KubernetesClient client, NodeOptions options) {
    this.client = client;
    this.options = options;
  }

  /**
   * Corrects the condition if needed.
   *
   * @param obstacle why pods cannot start, or null if they can
   */
  synchronized void reconcile(Node cached, @Nullable String obstacle) {
    if (options.nodeCondition && !stopped) {
      update(cached, obstacle == null ? READY : new State("True", "WeftNotReady", obstacle));
    }
  }

  /**
   * Reports that the agent has stopped. This is best effort, because an API server that is down
   * must not delay a restart.
   */
  void reportStopped() {
    stopped = true;
    if (options.nodeCondition) {
      try {
        var _ = Thread.startVirtualThread(this::writeStopped).join(STOP_TIMEOUT);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized void writeStopped() {
    try {
      Node node = client.nodes().withName(options.node).get();
      if (node != null) {
        update(node, STOPPED);
      }
    } catch (KubernetesClientException e) {
      LOG.warn("event=kubernetes-condition-failed cause=\"{}\"", Failures.describe(e));
    }
  }

  private void update(Node node, State next) {
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    String since = now;
    for (var current : node.getStatus().getConditions()) {
      if (TYPE.equals(current.getType()) && next.status().equals(current.getStatus())) {
        boolean recent = System.nanoTime() - writtenNanos < MESSAGE_INTERVAL.toNanos();
        if (next.reason().equals(current.getReason())
            && (recent || next.message().equals(current.getMessage()))) {
          return;
        }
        since = Objects.requireNonNullElse(current.getLastTransitionTime(), now);
      }
    }
    var condition =
        Map.of(
            "type",
            TYPE,
            "status",
            next.status(),
            "reason",
            next.reason(),
            "message",
            next.message(),
            "lastHeartbeatTime",
            now,
            "lastTransitionTime",
            since);
    // A strategic merge leaves the kubelet's conditions alone.
    client
        .resource(node)
        .subresource("status")
        .patch(
            PatchContext.of(PatchType.STRATEGIC_MERGE),
            Serialization.asJson(Map.of("status", Map.of("conditions", List.of(condition)))));
    writtenNanos = System.nanoTime();
  }
}
