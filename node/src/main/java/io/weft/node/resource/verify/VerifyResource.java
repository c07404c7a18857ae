package io.weft.node.resource.verify;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.VerifyRequest;
import io.weft.node.api.view.VerifyView;
import io.weft.node.control.CoreClient;
import io.weft.node.health.HealthMonitor;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.node.resource.explain.ExplainResource;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Serves the connectivity test. It runs in the agent, which cleans up even if the client dies. */
public final class VerifyResource {
  private static final int MAX_RUNNING = 4;
  private static final int MAX_KEPT = 16;
  private static final long MIN_TIMEOUT_MILLIS = 1_000;
  private static final long MAX_TIMEOUT_MILLIS = 600_000;

  private final CoreClient calls;
  private final ExplainResource explain;
  private final TaskServer server;

  /** The verifications, oldest first. Guarded by this object's lock. */
  private final Map<String, Progress> runs = new LinkedHashMap<>();

  public VerifyResource(CoreClient calls, HealthMonitor health, ExplainResource explain) {
    this.calls = calls;
    this.explain = explain;
    server = new TaskServer(calls, health);
    server.listen();
  }

  @Route(
      value = "POST /v1/verifications",
      summary = "Start a connectivity test",
      description = "Returns at once. The test stops if its results are not read for 30 s.")
  public VerifyView startVerification(VerifyRequest request) {
    List<String> names = Objects.requireNonNullElse(request.hosts(), List.of());
    int sample = Objects.requireNonNullElse(request.sample(), VerifyRequest.DEFAULT_SAMPLE);
    long timeoutMillis =
        Objects.requireNonNullElse(
            request.timeoutMillis(), VerifyRequest.DEFAULT_TIMEOUT_SECONDS * 1_000L);
    if (sample < 1 || Math.max(sample, names.size()) > VerifyRequest.MAX_HOSTS) {
      throw new ApiException(
          ErrorKind.USAGE, "name or sample from 1 to %d hosts".formatted(VerifyRequest.MAX_HOSTS));
    }
    if (request.sample() != null && !names.isEmpty()) {
      throw new ApiException(ErrorKind.USAGE, "name hosts or use --sample, not both");
    }
    if (timeoutMillis < MIN_TIMEOUT_MILLIS || timeoutMillis > MAX_TIMEOUT_MILLIS) {
      throw new ApiException(ErrorKind.USAGE, "the timeout must be from 1s to 10m");
    }
    if (calls.cluster(core -> core.isWorker(core.self().id()))) {
      throw new ApiException(
          ErrorKind.NOT_PERMITTED,
          PeerAccess.needsAdmin("'weft verify'") + "; run it on an admin and name this host");
    }
    var _ = calls.confirm(); // a host may just have joined
    HostSelection hosts = calls.cluster(core -> HostSelection.of(core, names, sample));
    NodeId self = hosts.self().id();
    TestNetwork network = new TestNetwork(calls, self);
    var run =
        new Verification(
            new TaskClient(calls, server, self), explain, hosts, network, timeoutMillis);
    register(network.id, run.progress);
    Thread.startVirtualThread(run::run);
    return run.progress.view();
  }

  @Route(
      value = "GET /v1/verifications/{id}",
      summary = "Show a connectivity test",
      description = "The agent keeps the last 16 in memory.")
  public VerifyView getVerification(
      @Param(name = "id", description = "The test's ID.") String id,
      @Param(
              name = "after",
              description = "Wait up to 2 s for more than this many checks.",
              min = 0)
          long after)
      throws InterruptedException {
    return find(id).poll(after);
  }

  private synchronized void register(String id, Progress progress) {
    List<Progress> finished = runs.values().stream().filter(Progress::done).toList();
    if (runs.size() - finished.size() >= MAX_RUNNING) {
      throw new ApiException(
          ErrorKind.REFUSED,
          MAX_RUNNING + " verifications are running on this host; wait for one to end");
    }
    if (runs.size() >= MAX_KEPT) {
      runs.values().remove(finished.getFirst());
    }
    runs.put(id, progress);
  }

  private synchronized Progress find(String id) {
    Progress progress = runs.get(id);
    if (progress == null) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "no verification '%s'; the agent may have restarted, so run 'weft verify' again"
              .formatted(id));
    }
    return progress;
  }
}
