package io.weft.node.api;

import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.BackendRequest;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.CaRotationView;
import io.weft.node.api.view.DrainRequest;
import io.weft.node.api.view.DrainsView;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.api.view.ErrorView;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.EventsView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.FireRequest;
import io.weft.node.api.view.FiredView;
import io.weft.node.api.view.IpamCheckView;
import io.weft.node.api.view.KeysView;
import io.weft.node.api.view.LabelsRequest;
import io.weft.node.api.view.LabelsView;
import io.weft.node.api.view.LeaseRequest;
import io.weft.node.api.view.LeasesView;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.api.view.MembersView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkList;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PeersView;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.QueryRequest;
import io.weft.node.api.view.QueryView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.api.view.RemovedPolicyView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.api.view.RoleView;
import io.weft.node.api.view.RotationView;
import io.weft.node.api.view.RttView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.ServicesView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TokenView;
import io.weft.node.api.view.TokensView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.node.api.view.TunnelsView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VotersRequest;
import io.weft.node.api.view.VotersView;
import io.weft.node.api.view.WorkerLimits;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client of the agent's API. Each call opens its own connection. Failures throw {@link
 * ApiException}, of kind UNREACHABLE if no agent responds.
 */
public final class ApiClient {
  /** The response timeout; longer than any of the agent's own timeouts. */
  public static final int ANSWER_TIMEOUT_MILLIS = 90_000;

  /** Bound while the agent runs a listing itself, to the function that serves a GET. */
  public static final ScopedValue<Function<String, Object>> IN_AGENT = ScopedValue.newInstance();

  private final Path socket;
  private final boolean local;

  /** Creates a client for the agent's Unix socket. */
  public ApiClient(Path socket) {
    this(socket, false);
  }

  private ApiClient(Path socket, boolean local) {
    this.socket = socket;
    this.local = local;
  }

  /** Returns a client whose registry reads use the local replica and may be stale. */
  public ApiClient local() {
    return new ApiClient(socket, true);
  }

  /** Returns this host's status. */
  public StatusView status() {
    return get("/v1/status", StatusView.class);
  }

  /** Lists the members. */
  public MembersView members() {
    return get("/v1/members", MembersView.class);
  }

  /**
   * Returns the round-trip time between two members, given by name, ID or ID prefix.
   *
   * @param to null for the agent's own host
   */
  public RttView rtt(String from, @Nullable String to) {
    String query = "?from=" + encoded(from) + (to == null ? "" : "&to=" + encoded(to));
    return get("/v1/rtt" + query, RttView.class);
  }

  /** Lists the paths to each peer. */
  public PeersView peers() {
    return get("/v1/peers", PeersView.class);
  }

  /** Lists the registry's voters. */
  public VotersView voters() {
    return get("/v1/voters", VotersView.class);
  }

  /** Lists the tunnels. */
  public TunnelsView tunnels() {
    return get("/v1/tunnels", TunnelsView.class);
  }

  /** Describes the keys in use. */
  public KeysView keys() {
    return get("/v1/keys", KeysView.class);
  }

  /** Starts a gossip key rotation. */
  public RotationView rotateGossipKey() {
    return call("POST", "/v1/keys/gossip/rotate", null, RotationView.class);
  }

  /** Rekeys all tunnels in the cluster. */
  public TunnelRotationView beginTunnelEpoch() {
    return call("POST", "/v1/keys/tunnels/epoch", null, TunnelRotationView.class);
  }

  /** Starts rekeying this host's tunnels. */
  public TunnelRotationView rotateTunnelKeys() {
    return call("POST", "/v1/keys/tunnels/rotate", null, TunnelRotationView.class);
  }

  /** Lists the networks. */
  public NetworkList networks() {
    return read("/v1/networks", NetworkList.class);
  }

  /** Lists the endpoints. */
  public EndpointsView endpoints() {
    return get("/v1/endpoints", EndpointsView.class);
  }

  /** Lists the address leases. */
  public LeasesView leases() {
    return read("/v1/leases", LeasesView.class);
  }

  /** Leases a block to this host unless it has one, and returns its leases in that network. */
  public LeasesView createLease(LeaseRequest request) {
    return call("POST", "/v1/leases", request, LeasesView.class);
  }

  /** Checks leases and endpoint addresses for consistency. */
  public IpamCheckView ipamCheck() {
    return read("/v1/ipam/check", IpamCheckView.class);
  }

  /** Returns a registry snapshot, confirmed as current by a quorum. */
  public RegistryCopyView registryCopy() {
    return get("/v1/registry", RegistryCopyView.class);
  }

  /**
   * Returns the registry changes after an index; 0 returns the full state.
   *
   * @param waitSeconds how long to wait for a change, at most 60
   */
  public RegistryChangesView registryChanges(long afterIndex, int waitSeconds) {
    return get(
        "/v1/registry/changes?after=" + afterIndex + "&wait=" + waitSeconds,
        RegistryChangesView.class);
  }

  /** Creates a network. */
  public NetworkView createNetwork(NetworkCreation request) {
    return call("POST", "/v1/networks", request, NetworkView.class);
  }

  /** Removes a network by name or ID. */
  public NetworkView removeNetwork(String network) {
    return call("DELETE", "/v1/networks/" + encoded(network), null, NetworkView.class);
  }

  /** Lists the network policies. */
  public PoliciesView policies() {
    return read("/v1/policies", PoliciesView.class);
  }

  /** Creates or replaces a policy. */
  public PolicyView applyPolicy(PolicyView policy) {
    return call("POST", "/v1/policies", policy, PolicyView.class);
  }

  /** Removes a policy. */
  public RemovedPolicyView removePolicy(String name) {
    return call("DELETE", "/v1/policies/" + encoded(name), null, RemovedPolicyView.class);
  }

  /** Creates an endpoint. */
  public EndpointView attach(AttachRequest request) {
    return call("POST", "/v1/endpoints", request, EndpointView.class);
  }

  /** Removes an endpoint by name or ID. */
  public EndpointView detach(String endpoint) {
    return call("DELETE", "/v1/endpoints/" + encoded(endpoint), null, EndpointView.class);
  }

  /** Gives this host an endpoint on a network, or updates the one it has. */
  public EndpointView expose(ExposeRequest request) {
    return call("POST", "/v1/exposed", request, EndpointView.class);
  }

  /** Removes this host's own endpoint from a network. */
  public EndpointView unexpose(String network) {
    return call("DELETE", "/v1/exposed/" + encoded(network), null, EndpointView.class);
  }

  /** Starts a CA rotation. */
  public CaRotationView rotateCa() {
    return call("POST", "/v1/ca/rotate", null, CaRotationView.class);
  }

  /** Lists the services. */
  public ServicesView services() {
    return read("/v1/services", ServicesView.class);
  }

  /** Creates a service and allocates its address. */
  public ServiceView createService(ServiceRequest request) {
    return call("POST", "/v1/services", request, ServiceView.class);
  }

  /** A service, with its backends as this agent sees them. */
  public ServiceView service(String name) {
    return get("/v1/services/" + encoded(name), ServiceView.class);
  }

  /** Drains, restores or reweights a backend. */
  public BackendView setBackend(String service, BackendRequest request) {
    return call("POST", "/v1/services/" + encoded(service), request, BackendView.class);
  }

  /** Drains or restores containers of this host, or reads their state. */
  public DrainsView drain(DrainRequest request) {
    return call("POST", "/v1/drains", request, DrainsView.class);
  }

  /** Removes a service. */
  public ServiceView removeService(String name) {
    return call("DELETE", "/v1/services/" + encoded(name), null, ServiceView.class);
  }

  /** Creates a join token. */
  public TokenView createToken(TokenRequest request) {
    return call("POST", "/v1/tokens", request, TokenView.class);
  }

  /** Lists the join tokens, without their secrets. */
  public TokensView tokens() {
    return read("/v1/tokens", TokensView.class);
  }

  /** Revokes a join token by its ID. Hosts that joined with it stay. */
  public TokenStatusView revokeToken(String id) {
    return call("POST", "/v1/tokens/" + encoded(id) + "/revoke", null, TokenStatusView.class);
  }

  /** Revokes a host by name, ID or ID prefix. */
  public RevokedView revokeNode(String node) {
    return call("POST", "/v1/nodes/" + encoded(node) + "/revoke", null, RevokedView.class);
  }

  /** Removes a permanently failed host by name, ID or ID prefix. */
  public RemovedView removeNode(String node) {
    return call("POST", "/v1/nodes/" + encoded(node) + "/remove", null, RemovedView.class);
  }

  /** Makes a host an admin. */
  public RoleView promoteNode(String node) {
    return call("POST", "/v1/nodes/" + encoded(node) + "/promote", null, RoleView.class);
  }

  /** Makes a host a worker, or changes a worker's limits. */
  public RoleView demoteNode(String node, WorkerLimits limits) {
    return call("POST", "/v1/nodes/" + encoded(node) + "/demote", limits, RoleView.class);
  }

  /** Sets the voter policy. */
  public VoterPolicyView setVoters(VotersRequest request) {
    return call("POST", "/v1/voters", request, VoterPolicyView.class);
  }

  /** Makes the agent leave the cluster and exit. */
  public LeftView leave(LeaveRequest request) {
    return call("POST", "/v1/leave", request, LeftView.class);
  }

  /** Changes this host's labels. */
  public LabelsView labels(LabelsRequest request) {
    return call("POST", "/v1/labels", request, LabelsView.class);
  }

  /** Fires a user event. */
  public FiredView fire(FireRequest request) {
    return call("POST", "/v1/event", request, FiredView.class);
  }

  /** Sends a query to the members. */
  public QueryView query(QueryRequest request) {
    return call("POST", "/v1/query", request, QueryView.class);
  }

  /** Lists the retained events, starting at an index. */
  public EventsView events(long fromIndex) {
    return get("/v1/events?from=" + fromIndex, EventsView.class);
  }

  /**
   * Streams retained events, starting at an index, and then new ones.
   *
   * @param more receives each event; returns false to stop
   * @throws ApiException of kind UNREACHABLE if the agent ends the stream
   */
  public void follow(long fromIndex, Predicate<EventView> more) {
    String path = "/v1/events?follow=true&from=" + fromIndex;
    try (HttpExchange exchange = HttpExchange.open(socket, "GET", path, new byte[0])) {
      check(exchange, ANSWER_TIMEOUT_MILLIS);
      while (true) {
        // The agent writes a comment every few seconds, so silence means that it is gone.
        String line = exchange.readLine(3 * HttpExchange.HEARTBEAT_SECONDS * 1000);
        if (line == null) {
          throw new ApiException(ErrorKind.UNREACHABLE, "the agent at " + socket + " has stopped");
        }
        if (line.startsWith("data: ")) {
          byte[] json = line.substring("data: ".length()).getBytes(StandardCharsets.UTF_8);
          if (!more.test(Json.answer(json, EventView.class))) {
            return;
          }
        }
      }
    } catch (IOException e) {
      throw broken(e);
    }
  }

  private <T> T read(String path, Class<T> type) {
    return get(local ? path + "?local=true" : path, type);
  }

  /** Sends a GET request to any route; the path includes its query. */
  public <T> T get(String path, Class<T> type) {
    if (IN_AGENT.isBound()) {
      Object response = IN_AGENT.get().apply(path);
      return type.isInstance(response) ? type.cast(response) : Json.convert(response, type);
    }
    return call("GET", path, null, type);
  }

  /** Sends a request, with an optional JSON body, to any route. */
  public <T> T call(String method, String path, @Nullable Object request, Class<T> type) {
    byte[] body = request == null ? new byte[0] : Json.bytes(request);
    try (HttpExchange exchange = HttpExchange.open(socket, method, path, body)) {
      check(exchange, ANSWER_TIMEOUT_MILLIS);
      return Json.answer(exchange.readBody(ANSWER_TIMEOUT_MILLIS), type);
    } catch (IOException e) {
      throw broken(e);
    }
  }

  private static void check(HttpExchange exchange, int timeoutMillis) throws IOException {
    int status = exchange.readHead(timeoutMillis);
    if (status == 200) {
      return;
    }
    byte[] body = exchange.readBody(timeoutMillis);
    if (body.length == 0) {
      throw new ApiException(ErrorKind.REFUSED, "the agent returned HTTP " + status);
    }
    ErrorView.Detail error = Json.answer(body, ErrorView.class).error();
    throw new ApiException(ErrorKind.named(error.kind()), error.message());
  }

  private ApiException broken(IOException e) {
    if (e instanceof ClosedByInterruptException) {
      return new ApiException(ErrorKind.UNREACHABLE, "interrupted", e);
    }
    return new ApiException(
        ErrorKind.UNREACHABLE,
        "lost the connection to the agent at "
            + socket
            + ": "
            + e.getMessage()
            + " (is it still running?)",
        e);
  }

  /** Percent-encodes a path segment or query value. */
  public static String encoded(String segment) {
    return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
