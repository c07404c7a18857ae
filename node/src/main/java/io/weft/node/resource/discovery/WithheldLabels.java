package io.weft.node.resource.discovery;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.Json;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.labels.Labelled;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.LabelLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Scope;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Fetches the discovery labels that containers' hosts keep from gossip, and serves this host's.
 * Thread-safe.
 */
public final class WithheldLabels {
  /** An endpoint has at most 40 KiB of labels, so the response for this many fits a message. */
  private static final int BATCH = 32;

  /** How long a discovery request waits, well within Traefik's timeout. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  /** {@code keys} are the further labels that Traefik's constraints test. */
  record Request(List<String> ids, List<String> keys) {}

  record Response(Map<String, Map<String, String>> labels) {}

  private record Key(NodeId host, String id, List<String> keys) {}

  private record Fetched(String version, Map<String, String> labels) {}

  private final CoreClient calls;
  private final Map<Key, Fetched> cache = new ConcurrentHashMap<>();
  private final Map<NodeId, CompletableFuture<Void>> fetching = new ConcurrentHashMap<>();

  WithheldLabels(CoreClient calls) {
    this.calls = calls;
  }

  /** Starts responding to the hosts that serve discovery. */
  public static void listen(CoreClient calls) {
    calls.put(
        new RpcController.Serve(
            RpcTopic.DISCOVERY_LABELS,
            request ->
                Thread.startVirtualThread(() -> {
                  Response response;
                  try {
                    response =
                        own(calls, request.peer(), Json.answer(request.payload(), Request.class));
                  } catch (IOException | RuntimeException _) {
                    response =
                        new Response(Map.of()); // the peer reports each endpoint that it lacks
                  }
                  calls.put(new RpcController.Respond(request, Json.bytes(response)));
                })));
  }

  /** A worker gets only the discovery labels of the networks in its scope. */
  private static Response own(CoreClient calls, NodeId peer, Request request) {
    return calls.endpoints(core -> {
      Map<String, Map<String, String>> found = new TreeMap<>();
      Grant grant = core.registry().grant(peer).orElse(null);
      for (String id : request.ids().stream().limit(BATCH).toList()) {
        LocalEndpoint endpoint = core.lifecycle().published().get(id);
        if (grant != null
            && endpoint != null
            && grant.scope().allowsNetwork(endpoint.networkName())) {
          Map<String, String> labels = new TreeMap<>(endpoint.record().labels());
          labels
              .keySet()
              .removeIf(key ->
                  !LabelGroup.isDiscovery(key)
                      && (grant.isWorker() || !request.keys().contains(key)));
          found.put(id, labels);
        }
      }
      return new Response(found);
    });
  }

  /**
   * Adds their withheld labels to the endpoints. Throws while a host's first response is
   * outstanding.
   */
  List<Labelled> complete(
      List<Labelled> endpoints, List<String> keys, Consumer<Labelled.Rejection> reject) {
    Set<String> ids =
        endpoints.stream().map(source -> source.endpoint().id()).collect(Collectors.toSet());
    cache.keySet().removeIf(key -> !ids.contains(key.id()));
    NodeId self = calls.self().id();
    Scope scope =
        calls.registry(registry -> registry.grant(self)).map(Grant::scope).orElse(Scope.UNLIMITED);
    List<Labelled> visible =
        endpoints.stream()
            .filter(
                source -> version(source).isEmpty() || scope.allowsNetwork(source.network().name()))
            .toList();
    Map<NodeId, CompletableFuture<Void>> started = new HashMap<>();
    visible.stream()
        .filter(source -> source.live() && isOutdated(source, keys))
        .collect(Collectors.groupingBy(source -> source.host().id()))
        .forEach((host, sources) ->
            started.put(
                host,
                fetching.compute(
                    host,
                    (_, running) ->
                        running != null && !running.isDone()
                            ? running
                            : CompletableFuture.runAsync(
                                () -> fetch(self, host, sources, keys),
                                Thread::startVirtualThread))));
    var _ =
        CompletableFuture.allOf(started.values().toArray(CompletableFuture<?>[]::new))
            .exceptionally(_ -> null)
            .completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    List<Labelled> completed = new ArrayList<>();
    for (Labelled source : visible) {
      Fetched fetched = cache.get(new Key(source.host().id(), source.endpoint().id(), keys));
      if (version(source).isEmpty()) {
        completed.add(source);
      } else if (fetched != null) {
        SortedMap<String, String> labels = new TreeMap<>(fetched.labels());
        labels
            .entrySet()
            .removeIf(label ->
                !source
                    .host()
                    .grant()
                    .scope()
                    .allowsEndpointLabel(label.getKey(), label.getValue()));
        labels.putAll(source.endpoint().labels());
        completed.add(
            new Labelled(
                source.host(),
                source.network(),
                source.endpoint().withLabels(labels),
                source.live()));
      } else if (started.containsKey(source.host().id())
          && !started.get(source.host().id()).isDone()) {
        throw new ApiException(
            ErrorKind.REFUSED, "the agent is still fetching the labels of " + source);
      } else if (source.live()) {
        reject.accept(new Labelled.Rejection(source, "its host did not send its labels"));
      }
    }
    return completed;
  }

  private static String version(Labelled source) {
    return source.endpoint().labels().getOrDefault(WeftLabels.DISCOVERY_VERSION, "");
  }

  private boolean isOutdated(Labelled source, List<String> keys) {
    Fetched fetched = cache.get(new Key(source.host().id(), source.endpoint().id(), keys));
    return !version(source).equals(fetched == null ? "" : fetched.version());
  }

  private void fetch(NodeId self, NodeId host, List<Labelled> sources, List<String> keys) {
    for (List<Labelled> batch : sources.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      Request request =
          new Request(batch.stream().map(source -> source.endpoint().id()).toList(), keys);
      try {
        Response response =
            host.equals(self)
                ? own(calls, self, request)
                : Json.answer(
                    calls.await(reply ->
                        new RpcController.Call(
                            host, RpcTopic.DISCOVERY_LABELS, Json.bytes(request), reply)),
                    Response.class);
        for (Labelled source : batch) {
          Optional.ofNullable(response.labels().get(source.endpoint().id()))
              .filter(LabelLimits.LARGE::allows)
              .ifPresent(labels ->
                  cache.put(
                      new Key(host, source.endpoint().id(), keys),
                      new Fetched(version(source), labels)));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
