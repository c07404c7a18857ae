package io.weft.node.resource.verify;

import io.weft.node.api.ApiClient;
import io.weft.node.control.CoreClient;
import io.weft.node.control.EndpointIds;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** One host's client and server endpoints. One thread creates them, waits, and removes them. */
final class Fixture {
  static final String ROLE_LABEL = "role";
  static final String NAME_LABEL = "name";
  static final String CLIENT = "client";
  static final String SERVER = "server";

  private static final long POLL_MILLIS = 250;

  record Endpoints(Sandbox client, Sandbox server, String serverAddress) {}

  final CompletableFuture<Endpoints> ready = new CompletableFuture<>();
  final CompletableFuture<Boolean> removed = new CompletableFuture<>();

  private final CoreClient calls;
  private final String network;
  private final String serverName;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final List<Owner> owners = new ArrayList<>();

  Fixture(CoreClient calls, String network, String serverName) {
    this.calls = calls;
    this.network = network;
    this.serverName = serverName;
  }

  static String clientOf(String serverName) {
    return serverName + "-" + CLIENT;
  }

  void stop() {
    stop.countDown();
  }

  /** Runs the fixture until it is stopped or its network is abandoned. */
  void run() {
    try (Sandbox client = new Sandbox();
        Sandbox server = new Sandbox()) {
      TestServer.start(server, serverName);
      try {
        var first = attach(server, SERVER, serverName);
        CompletableFuture.allOf(first, attach(client, CLIENT, clientOf(serverName))).join();
        ready.complete(
            new Endpoints(client, server, first.join().record().ips().getFirst().getHostAddress()));
        awaitEnd();
      } finally {
        // Before the sandboxes close, since their paths then lead to whatever reuses the
        // descriptors.
        release();
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (!ready.completeExceptionally(e)) {
        removed.completeExceptionally(e);
      }
    } finally {
      removed.complete(true);
    }
  }

  private void awaitEnd() throws InterruptedException {
    boolean needed = true;
    while (needed) {
      needed =
          !stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)
              && calls.endpoints(core -> core.temporaryNetworkInUse(network));
    }
  }

  private CompletableFuture<LocalEndpoint> attach(Sandbox sandbox, String role, String name) {
    String id = EndpointIds.next();
    var order =
        new AttachOrder(
            id,
            network,
            sandbox.path(),
            Sandbox.INTERFACE,
            null,
            name,
            new TreeMap<>(Map.of(ROLE_LABEL, role, NAME_LABEL, name)),
            List.of(),
            Owner.attached(id, Sandbox.INTERFACE),
            new EndpointOptions(role.equals(CLIENT), false));
    owners.add(order.owner());
    return bounded(calls.ask(reply -> new HostInput.Attach(order, reply)));
  }

  private void release() {
    owners.stream()
        .map(owner ->
            bounded(
                calls.<Boolean>ask(reply ->
                    new HostInput.EndpointStep(new EndpointRequest.Release(owner, false, reply)))))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Adds a timeout, because a core that was replaced after an address change never responds. */
  static <T> CompletableFuture<T> bounded(CompletableFuture<T> response) {
    return response.orTimeout(ApiClient.ANSWER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }
}
