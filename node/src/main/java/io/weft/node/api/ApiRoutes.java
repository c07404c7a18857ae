package io.weft.node.api;

import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.CreateNetworkRequest;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.api.view.EventsView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.FireRequest;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.LabelsRequest;
import io.weft.node.api.view.LabelsView;
import io.weft.node.api.view.LeasesView;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.MembersView;
import io.weft.node.api.view.NetworksView;
import io.weft.node.api.view.PeersView;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.QueryRequest;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServicesView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokensView;
import io.weft.node.api.view.VotersRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Which request leads to which method of the {@link AgentService}. */
final class ApiRoutes {
  static final String EVENTS = "/v1/events";
  private static final String OPENAPI_RESOURCE = "openapi.json";

  /** The longest that an answer waits for a change. */
  static final int MAX_WAIT_SECONDS = 60;

  /** What a request holds. */
  @SuppressWarnings("ArrayRecordComponent") // in passing: never compared
  private record Asked(String name, Map<String, String> query, byte[] body) {}

  private interface Action {
    CompletableFuture<? extends Object> run(Asked asked);
  }

  /**
   * A path and what a method does there.
   *
   * @param before all of the path, or what comes before the one name in it
   * @param after what comes after that name; null where the path holds none
   */
  private record Route(String method, String before, @Nullable String after, Action action) {
    /** The name that the path holds, empty where it should hold none; null when it is another. */
    @Nullable String match(String path) {
      if (after == null) {
        return path.equals(before) ? "" : null;
      }
      int end = path.length() - after.length();
      return path.startsWith(before) && path.endsWith(after) && end > before.length()
          ? path.substring(before.length(), end)
          : null;
    }
  }

  private final List<Route> routes = new ArrayList<>();

  ApiRoutes(AgentService service) {
    get("/v1/status", service::status);
    get("/v1/members", () -> new MembersView(service.members()));
    add(
        "GET",
        "/v1/rtt",
        null,
        asked -> {
          String from = asked.query().get("from");
          if (from == null) {
            throw new ApiException(ErrorKind.USAGE, "specify the members: ?from=A&to=B");
          }
          return CompletableFuture.completedFuture(service.rtt(from, asked.query().get("to")));
        });
    get("/v1/peers", () -> new PeersView(service.peers()));
    get("/v1/voters", service::voters);
    post("/v1/voters", body -> service.setVoters(voters(body)));
    get("/v1/tunnels", service::tunnels);
    get("/v1/keys", service::keys);
    post("/v1/keys/gossip/rotate", body -> service.rotateGossipKey());
    post("/v1/keys/tunnels/rotate", body -> service.rotateTunnelKeys());
    post("/v1/keys/tunnels/epoch", body -> service.beginTunnelEpoch());
    read(
        "/v1/leases",
        service,
        now -> new LeasesView(service.leases(), now.stale(), now.ageSeconds()));
    read("/v1/ipam/check", service, service::ipamCheck);
    add("GET", "/v1/registry", null, asked -> service.registryCopy());
    add("GET", "/v1/registry/changes", null, asked -> changes(service, asked.query()));
    get("/v1/openapi.json", ApiRoutes::openApi);
    add(
        "GET",
        EVENTS,
        null,
        asked ->
            CompletableFuture.completedFuture(
                new EventsView(service.events(fromIndex(asked.query())))));
    post("/v1/labels", body -> labels(service, body));
    post("/v1/event", body -> service.fire(event(body)));
    post("/v1/query", body -> service.query(query(body)));
    read(
        "/v1/networks",
        service,
        now -> new NetworksView(service.networks(), now.stale(), now.ageSeconds()));
    post("/v1/networks", body -> service.createNetwork(network(body)));
    add("DELETE", "/v1/networks/", "", asked -> service.removeNetwork(asked.name()));
    get(
        "/v1/endpoints",
        () -> {
          FreshnessView now = service.freshness();
          return new EndpointsView(service.endpoints(), now.stale(), now.ageSeconds());
        });
    post("/v1/endpoints", body -> service.attach(endpoint(body)));
    add("DELETE", "/v1/endpoints/", "", asked -> service.detach(asked.name()));
    post("/v1/exposed", body -> service.expose(exposure(body)));
    add("DELETE", "/v1/exposed/", "", asked -> service.unexpose(asked.name()));
    read(
        "/v1/policies",
        service,
        now -> new PoliciesView(service.policies(), now.stale(), now.ageSeconds()));
    post("/v1/policies", body -> service.applyPolicy(Json.exactRequest(body, PolicyView.class)));
    add("DELETE", "/v1/policies/", "", asked -> service.removePolicy(asked.name()));
    add("POST", "/v1/nodes/", "/remove", asked -> service.removeNode(asked.name()));
    add("POST", "/v1/nodes/", "/revoke", asked -> service.revokeNode(asked.name()));
    post("/v1/ca/rotate", body -> service.rotateCa());
    read(
        "/v1/services",
        service,
        now -> new ServicesView(service.services(), now.stale(), now.ageSeconds()));
    post("/v1/services", body -> service.createService(service(body)));
    add("DELETE", "/v1/services/", "", asked -> service.removeService(asked.name()));
    post("/v1/tokens", body -> service.createToken(Json.request(body, TokenRequest.class)));
    read(
        "/v1/tokens",
        service,
        now -> new TokensView(service.tokens(), now.stale(), now.ageSeconds()));
    add("POST", "/v1/tokens/", "/revoke", asked -> service.revokeToken(asked.name()));
    post(
        "/v1/leave",
        body ->
            service.leave(
                body.length == 0
                    ? new LeaveRequest(false)
                    : Json.request(body, LeaveRequest.class)));
  }

  private void get(String path, Supplier<Object> answer) {
    add("GET", path, null, asked -> CompletableFuture.completedFuture(answer.get()));
  }

  /** A read of the registry: linearizable, unless this node's own copy is asked for. */
  private void read(String path, AgentService service, Function<FreshnessView, Object> answer) {
    add(
        "GET",
        path,
        null,
        asked -> {
          FreshnessView now =
              switch (asked.query().getOrDefault("local", "false")) {
                case "false" -> service.confirm();
                case "true" -> service.freshness();
                default -> throw new ApiException(ErrorKind.USAGE, "local must be true or false");
              };
          return CompletableFuture.completedFuture(answer.apply(now));
        });
  }

  private void post(String path, Function<byte[], CompletableFuture<? extends Object>> action) {
    add("POST", path, null, asked -> action.apply(asked.body()));
  }

  private void add(String method, String before, @Nullable String after, Action action) {
    routes.add(new Route(method, before, after, action));
  }

  /**
   * Answers a request.
   *
   * @param method HEAD is answered as GET is
   * @param path without the query
   * @param query the first value of each parameter
   * @return the object to send as JSON, or its bytes where it is JSON already
   * @throws WrongMethodException when the path knows other methods only
   * @throws ApiException for what the caller can mend; the future may fail with it as well
   */
  CompletableFuture<? extends Object> answer(
      String method, String path, Map<String, String> query, byte[] body) {
    String meant = method.equals("HEAD") ? "GET" : method;
    TreeSet<String> allowed = new TreeSet<>();
    for (Route route : routes) {
      String name = route.match(path);
      if (name != null && route.method().equals(meant)) {
        return route.action().run(new Asked(name, query, body));
      }
      if (name != null) {
        allowed.add(route.method());
      }
    }
    if (allowed.isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE, "unknown API path " + path + ": see /v1/openapi.json");
    }
    if (allowed.contains("GET")) {
      allowed.add("HEAD");
    }
    throw new WrongMethodException(method, path, String.join(", ", allowed));
  }

  private static FireRequest event(byte[] body) {
    FireRequest request = Json.request(body, FireRequest.class);
    require(request.name(), "name");
    return request;
  }

  private static QueryRequest query(byte[] body) {
    QueryRequest request = Json.request(body, QueryRequest.class);
    require(request.name(), "name");
    if (request.nodes().stream().anyMatch(Objects::isNull)) {
      throw new ApiException(ErrorKind.USAGE, "'nodes' must be names or identities, not null");
    }
    requireValues(request.labels());
    return request;
  }

  private static CompletableFuture<LabelsView> labels(AgentService service, byte[] body) {
    LabelsRequest request = Json.request(body, LabelsRequest.class);
    SortedMap<String, String> set = request.set() == null ? new TreeMap<>() : request.set();
    List<String> delete = request.delete() == null ? List.of() : request.delete();
    requireValues(set);
    if (delete.stream().anyMatch(Objects::isNull)) {
      throw new ApiException(ErrorKind.USAGE, "'delete' must be label keys, not null");
    }
    return service.labels(set, delete);
  }

  private static void requireValues(Map<String, String> labels) {
    for (String label : labels.keySet()) {
      if ((Object) labels.get(label) == null) { // JSON may well say null
        throw new ApiException(
            ErrorKind.USAGE, "label '" + label + "' has no value; set one or omit the label");
      }
    }
  }

  private static VotersRequest voters(byte[] body) {
    VotersRequest request = Json.request(body, VotersRequest.class);
    if (request.hosts().stream().anyMatch(Objects::isNull)) {
      throw new ApiException(ErrorKind.USAGE, "'hosts' must be names or identities, not null");
    }
    return request;
  }

  private static CreateNetworkRequest network(byte[] body) {
    CreateNetworkRequest request = Json.request(body, CreateNetworkRequest.class);
    require(request.name(), "name");
    return request;
  }

  private static ServiceRequest service(byte[] body) {
    ServiceRequest request = Json.request(body, ServiceRequest.class);
    require(request.name(), "name");
    require(request.network(), "network");
    return request;
  }

  private static AttachRequest endpoint(byte[] body) {
    AttachRequest request = Json.request(body, AttachRequest.class);
    require(request.network(), "network");
    require(request.netns(), "netns");
    requireMetadata(request.labels(), request.aliases());
    return request;
  }

  private static ExposeRequest exposure(byte[] body) {
    ExposeRequest request = Json.request(body, ExposeRequest.class);
    require(request.network(), "network");
    requireMetadata(request.labels(), request.aliases());
    return request;
  }

  private static void requireMetadata(
      @Nullable Map<String, String> labels, @Nullable List<String> aliases) {
    if (labels != null) {
      requireValues(labels);
    }
    if (aliases != null && aliases.stream().anyMatch(Objects::isNull)) {
      throw new ApiException(ErrorKind.USAGE, "'aliases' must be names, not null");
    }
  }

  /** The index that a request for events starts from; 0 means all that are kept. */
  static long fromIndex(Map<String, String> query) {
    return index("from", query.getOrDefault("from", "0"));
  }

  /** An event's index that stands there as text. */
  static long index(String where, String text) {
    return number(where, text, "an event index");
  }

  private static long number(String where, String text, String meant) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new ApiException(
          ErrorKind.USAGE, where + " must be " + meant + ", not '" + text + "'", e);
    }
  }

  private static CompletableFuture<RegistryChangesView> changes(
      AgentService service, Map<String, String> query) {
    long after = number("after", query.getOrDefault("after", "0"), "a registry index");
    String range = "a number of seconds from 0 to " + MAX_WAIT_SECONDS;
    long wait = number("wait", query.getOrDefault("wait", "0"), range);
    if (after < 0 || wait < 0 || wait > MAX_WAIT_SECONDS) {
      throw new ApiException(
          ErrorKind.USAGE,
          after < 0 ? "after must be a non-negative registry index" : "wait must be " + range);
    }
    return CompletableFuture.completedFuture(
        service.registryChanges(after, Duration.ofSeconds(wait)));
  }

  private static byte[] openApi() {
    try (InputStream in = ApiRoutes.class.getResourceAsStream(OPENAPI_RESOURCE)) {
      if (in == null) {
        throw new IllegalStateException("missing from the jar: " + OPENAPI_RESOURCE);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void require(@Nullable Object value, String key) {
    if (value == null) {
      throw new ApiException(ErrorKind.USAGE, "the request is missing the key '" + key + "'");
    }
  }
}
