package io.weft.node.resource.explain;

import io.weft.gossip.Member;
import io.weft.node.api.Json;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import org.slf4j.LoggerFactory;

/** Runs a check here or on a peer, and serves the checks that peers request. */
final class CheckDispatcher {
  private static final int MAX_CONCURRENT = 8;
  private static final Expectation AGENT = new Expectation("agent", "the agent runs the checks");

  private final CoreClient calls;
  private final LocalChecks local;
  private final Semaphore slots = new Semaphore(MAX_CONCURRENT);

  private CheckDispatcher(CoreClient calls, LocalChecks local) {
    this.calls = calls;
    this.local = local;
  }

  static CheckDispatcher start(CoreClient calls, LocalChecks local) {
    CheckDispatcher dispatcher = new CheckDispatcher(calls, local);
    calls.put(
        new RpcController.Serve(
            request -> Thread.startVirtualThread(() -> dispatcher.serve(request))));
    return dispatcher;
  }

  static String unreachableHint(Member host) {
    return "check that %s is up and its agent runs, and allow TCP and UDP to %s"
        .formatted(host.name(), host.address());
  }

  CheckResponse run(Member host, CheckRequest request) {
    if (host.id().equals(calls.self().id())) {
      return guarded(() -> local.run(request, false));
    }
    try {
      byte[] response =
          calls
              .<byte[]>ask(reply -> new RpcController.Call(host.id(), Json.bytes(request), reply))
              .join();
      return Json.answer(response, CheckResponse.class);
    } catch (CompletionException | IOException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      return CheckResponse.of(
          new Expectation("link", host.name() + " responds to this host")
              .failed(
                  "cannot reach %s: %s".formatted(host.name(), cause.getMessage()),
                  unreachableHint(host)));
    }
  }

  private void serve(RpcController.Request request) {
    CheckResponse response =
        guarded(() -> runFor(request.peer(), Json.answer(request.payload(), CheckRequest.class)));
    calls.put(new RpcController.Respond(request, Json.bytes(response)));
  }

  private CheckResponse runFor(NodeId peer, CheckRequest request) {
    if (calls.endpoints(core -> permits(core, peer, request))) {
      return local.run(request, true);
    }
    String action =
        request.kind() == CheckRequest.Kind.FIREWALL
            ? "reading another host's firewall rules"
            : "a check outside the worker's networks";
    calls.put(new PeerAccess.Refused(peer, action));
    return CheckResponse.of(
        AGENT.failed(PeerAccess.needsAdmin(action), "run 'weft explain' on an admin"));
  }

  /**
   * Whether a peer may request this check. A worker may examine its own tunnels, and the endpoints
   * of its networks.
   */
  private static boolean permits(EndpointQueries core, NodeId peer, CheckRequest request) {
    if (!core.isWorker(peer)) {
      return true;
    }
    boolean inScope =
        core.localEndpoints().stream()
            .anyMatch(e ->
                e.record().id().equals(request.endpoint())
                    && core.mayUse(peer, e.record().networkId()));
    return switch (request.kind()) {
      case EXPOSED -> core.mayUse(peer, request.target());
      case TUNNEL ->
          inScope || (request.endpoint().isEmpty() && request.target().equals(peer.hex()));
      case INTERFACE, ENTRIES, ROUTE, LISTENER, PROBE -> inScope;
      case FIREWALL, FORWARDING, LOOKUP -> false;
    };
  }

  private CheckResponse guarded(Callable<CheckResponse> check) {
    if (!slots.tryAcquire()) {
      return CheckResponse.of(
          AGENT.failed(MAX_CONCURRENT + " checks are already running", "try again"));
    }
    try {
      return check.call();
    } catch (Exception e) {
      LoggerFactory.getLogger(CheckDispatcher.class).debug("event=check-failed", e);
      return CheckResponse.of(
          AGENT.failed(
              String.valueOf(e.getMessage()), "try again, or run 'weft doctor' on that host"));
    } finally {
      slots.release();
    }
  }
}
