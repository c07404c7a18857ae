package io.weft.node.testing;

import io.weft.node.agent.AgentApi;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.EventSource;
import io.weft.node.api.Operation;
import io.weft.node.api.PayloadText;
import io.weft.node.api.Router;
import io.weft.node.api.view.AnswerView;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.CaRotationView;
import io.weft.node.api.view.CaView;
import io.weft.node.api.view.CreateNetworkRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.EventsView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.FireRequest;
import io.weft.node.api.view.FiredView;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.GossipKeysView;
import io.weft.node.api.view.IpamCheckView;
import io.weft.node.api.view.IpamFindingView;
import io.weft.node.api.view.KeysView;
import io.weft.node.api.view.LabelsRequest;
import io.weft.node.api.view.LabelsView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.LeasesView;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.MembersView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.NetworksView;
import io.weft.node.api.view.PeerView;
import io.weft.node.api.view.PeersView;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.QueryRequest;
import io.weft.node.api.view.QueryView;
import io.weft.node.api.view.RegistryChangeView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.api.view.RegistryEntryView;
import io.weft.node.api.view.RemovedPolicyView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.api.view.RotationView;
import io.weft.node.api.view.RttView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.ServicesView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.SubnetUseView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TokenView;
import io.weft.node.api.view.TokensView;
import io.weft.node.api.view.TunnelKeyView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.TunnelsView;
import io.weft.node.api.view.UserEventView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersRequest;
import io.weft.node.api.view.VotersView;
import io.weft.node.resource.routes.RoutesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An agent of one node that keeps what it is told in lists: enough to speak the whole API. */
public final class ListedAgent implements EventSource {
  public static final String NODE = "ab".repeat(32);

  private final SortedMap<String, PolicyView> policies = new TreeMap<>();
  private final List<NetworkView> networks = new ArrayList<>();
  private final List<EndpointView> endpoints = new ArrayList<>();
  private final List<EventView> events = new ArrayList<>();
  private final List<Consumer<EventView>> followers = new CopyOnWriteArrayList<>();
  private final List<String> rotation = new ArrayList<>();
  private int gossipEpoch = 1;
  private long tunnelSpi = 0x5678;
  private long tunnelEpoch;
  private int looksUntilAgreed;
  private long rotationsAsked;
  private long rotationsDone;
  private boolean left;

  /** Serves the real route definitions from this fake. */
  public Router router() {
    return router(this::members);
  }

  public Router router(Supplier<List<MemberView>> members) {
    Router router = new Router(this);
    for (Operation operation : AgentApi.operations()) {
      String id = operation.id();
      router.add(
          operation,
          args -> id.equals("listMembers") ? new MembersView(members.get()) : handle(id, args));
    }
    return router;
  }

  private Object handle(String operation, List<@Nullable Object> args) {
    Object first = args.isEmpty() ? "" : Objects.requireNonNull(args.getFirst());
    FreshnessView now = freshness();
    return switch (operation) {
      case "getStatus" -> status();
      case "listPeers" -> new PeersView(peers());
      case "listVoters" -> voters();
      case "listTunnels" -> tunnels();
      case "getKeys" -> keys();
      case "getRtt" -> rtt((String) first, (String) args.get(1));
      case "checkIpam" -> ipamCheck(now);
      case "listEvents" -> new EventsView(from((Long) first));
      case "listRegistryChanges" -> registryChanges((Long) first);
      case "updateLabels" -> new LabelsView(Objects.requireNonNull(((LabelsRequest) first).set()));
      case "listNetworks" -> new NetworksView(networks(), now.stale(), now.ageSeconds());
      case "listEndpoints" -> new EndpointsView(endpoints(), now.stale(), now.ageSeconds());
      case "listLeases" -> new LeasesView(leases(), now.stale(), now.ageSeconds());
      case "listPolicies" -> new PoliciesView(policies(), now.stale(), now.ageSeconds());
      case "listServices" -> new ServicesView(services(), now.stale(), now.ageSeconds());
      case "listRoutes" -> new RoutesView(List.of());
      case "listTokens" -> new TokensView(tokens(), now.stale(), now.ageSeconds());
      case "createNetwork" -> createNetwork((CreateNetworkRequest) first);
      case "applyPolicy" -> applyPolicy((PolicyView) first);
      case "removePolicy" -> removePolicy((String) first);
      case "removeNetwork" -> removeNetwork((String) first);
      case "attach" -> attach((AttachRequest) first);
      case "expose" -> expose((ExposeRequest) first);
      case "unexpose" -> unexpose((String) first);
      case "detach" -> detach((String) first);
      case "createToken" -> createToken((TokenRequest) first);

      case "createService" -> createService((ServiceRequest) first);
      case "removeService" -> removeService((String) first);
      case "revokeNode" -> revokeNode((String) first);
      case "removeNode" -> removeNode((String) first);
      case "setVoters" -> setVoters((VotersRequest) first);
      case "leave" -> leave((LeaveRequest) first);
      case "fireEvent" -> fire((FireRequest) first);
      case "query" -> query((QueryRequest) first);
      case "rotateGossipKey" -> rotateGossipKey();
      case "rotateTunnelKeys" -> rotateTunnelKeys();
      case "beginTunnelEpoch" -> beginTunnelEpoch();
      case "getRegistrySnapshot" -> registryCopy();
      case "rotateCa" -> rotateCa();
      default -> throw new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, operation + " is not faked");
    };
  }

  public int followers() {
    return followers.size();
  }

  public synchronized boolean hasLeft() {
    return left;
  }

  public synchronized void emit(String type, String subject) {
    EventView event =
        new EventView(events.size() + 1L, "2026-01-01T00:00:00Z", type, subject, "a test");
    events.add(event);
    followers.forEach(follower -> follower.accept(event));
  }

  public StatusView status() {
    return new StatusView(
        NODE,
        "n1",
        "mesh",
        "10.0.0.1:7940",
        "alive",
        7,
        3,
        "leader",
        2L,
        41,
        1,
        1,
        "user",
        "the kernel has no ESP",
        1390,
        "0.1.0",
        false,
        0);
  }

  public List<MemberView> members() {
    TreeMap<String, String> labels = new TreeMap<>();
    labels.put("rack", "r1");
    return List.of(new MemberView(NODE, "n1", "10.0.0.1:7940", "alive", 3, 7, 9, -1, labels, null));
  }

  public RttView rtt(String from, @Nullable String to) {
    if (from.equals("nobody")) {
      throw new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, "no member is named 'nobody'");
    }
    return new RttView(from, to == null ? "n1" : to, 12.345, to == null);
  }

  public List<PeerView> peers() {
    return List.of(
        new PeerView(
            "cd".repeat(32),
            "10.0.0.2:7940",
            "up",
            "down",
            0.25,
            "2026-01-01T00:00:10Z",
            "refused"));
  }

  public VotersView voters() {
    return new VotersView(
        List.of(new VoterView(NODE, "leader", 41, true)),
        2L,
        NODE,
        new VoterPolicyView(List.of(), null, 600_000),
        false,
        0);
  }

  public synchronized TunnelsView tunnels() {
    return new TunnelsView(
        List.of(
            new TunnelView(
                "cd".repeat(32),
                "10.0.0.2",
                "user",
                "up",
                1390,
                1390,
                0.4,
                0,
                0x1234,
                tunnelSpi,
                null,
                1,
                2,
                3,
                4,
                5,
                6,
                "198.51.100.7:40000",
                null)),
        new TreeMap<>(Map.of("clear_in", 7L)));
  }

  public synchronized KeysView keys() {
    // A rotation goes on by one step each time somebody looks.
    String phase = rotation.isEmpty() ? GossipKeysView.STEADY : rotation.removeFirst();
    if (looksUntilAgreed > 0) {
      tunnelSpi++; // at first by an exchange that was under way
      rotationsDone = --looksUntilAgreed == 0 ? rotationsAsked : rotationsDone;
    }
    return new KeysView(
        switch (phase) {
          case "installing" ->
              new GossipKeysView(gossipEpoch - 1, List.of(gossipEpoch - 1), phase, List.of("n2"));
          case "retiring" ->
              new GossipKeysView(
                  gossipEpoch, List.of(gossipEpoch - 1, gossipEpoch), phase, List.of());
          default -> new GossipKeysView(gossipEpoch, List.of(gossipEpoch), phase, List.of());
        },
        List.of(new TunnelKeyView("cd".repeat(32), tunnelSpi, 61, 7, rotationsDone)),
        tunnelEpoch,
        rotationsAsked,
        new CaView("ef".repeat(32), "2036-01-01T00:00:00Z", List.of()));
  }

  public synchronized CompletableFuture<RotationView> rotateGossipKey() {
    if (!rotation.isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED, "a rotation to gossip key " + gossipEpoch + " is under way");
    }
    gossipEpoch++;
    rotation.addAll(List.of("installing", "installing", "retiring"));
    return CompletableFuture.completedFuture(new RotationView(gossipEpoch));
  }

  public synchronized CompletableFuture<TunnelRotationView> rotateTunnelKeys() {
    looksUntilAgreed = 4;
    return CompletableFuture.completedFuture(
        new TunnelRotationView(
            ++rotationsAsked,
            List.of(new TunnelKeyView("cd".repeat(32), tunnelSpi, 61, 7, rotationsDone)),
            List.of("n3")));
  }

  public synchronized CompletableFuture<TunnelRotationView> beginTunnelEpoch() {
    tunnelEpoch++;
    return rotateTunnelKeys();
  }

  /** Old once there is a network that is called "old". */
  public synchronized FreshnessView freshness() {
    return networks.stream().anyMatch(n -> n.name().equals("old"))
        ? new FreshnessView(true, 7)
        : FreshnessView.CURRENT;
  }

  public CompletableFuture<RegistryCopyView> registryCopy() {
    return CompletableFuture.completedFuture(
        new RegistryCopyView("mesh", "ef".repeat(32), 41, "2026-01-01T00:00:00Z", "n1", "AQID"));
  }

  /** Each network is an entry, with the indexes 1, 2 and so on. Stops when there is no news. */
  public synchronized RegistryChangesView registryChanges(long afterIndex) {
    if (afterIndex >= networks.size()) {
      throw new ApiException(ErrorKind.REFUSED, "the agent is stopping");
    }
    List<RegistryEntryView> entries = new ArrayList<>();
    for (long index = afterIndex + 1; index <= networks.size(); index++) {
      NetworkView network = networks.get((int) index - 1);
      entries.add(
          new RegistryEntryView(
              index,
              "2026-01-01T00:00:00Z",
              index == 1,
              List.of(new RegistryChangeView("network", network.id(), network, null, null))));
    }
    return new RegistryChangesView(networks.size(), entries, false, 0);
  }

  public synchronized List<NetworkView> networks() {
    return List.copyOf(networks);
  }

  public synchronized List<EndpointView> endpoints() {
    return List.copyOf(endpoints);
  }

  public List<LeaseView> leases() {
    return List.of(new LeaseView("blue", "10.32.0.0/24", NODE, 1, "held"));
  }

  /** Something is found while there is a network that is called "crowded". */
  public synchronized IpamCheckView ipamCheck(FreshnessView freshness) {
    boolean crowded = networks.stream().anyMatch(n -> n.name().equals("crowded"));
    return new IpamCheckView(
        41,
        !crowded,
        List.of(new SubnetUseView("blue", "10.32.0.0/16", 256, 1, 0, 0, 255, 2, 2)),
        crowded
            ? List.of(
                new IpamFindingView(
                    "orphan", "blue", "10.32.0.0/24", null, List.of(NODE), "it is", "do it"),
                new IpamFindingView(
                    "full", "crowded", null, null, List.of(NODE), "all\u001b[2J", "wait"))
            : List.of(),
        false,
        0);
  }

  public synchronized CompletableFuture<NetworkView> createNetwork(CreateNetworkRequest request) {
    if ("full".equals(request.name())) {
      return CompletableFuture.failedFuture(
          new ApiException(ErrorKind.REFUSED, "no quorum: 1 of 3 voters is reachable; heal first"));
    }
    if ("broken".equals(request.name())) {
      return CompletableFuture.failedFuture(new IllegalStateException("a defect"));
    }
    NetworkView network =
        new NetworkView(
            request.name(),
            "n-" + request.name(),
            networks.size() + 1,
            request.subnet() == null ? "10.32.0.0/16" : request.subnet(),
            request.subnet6(),
            request.mtu() == null ? 1390 : request.mtu(),
            request.hostBlock() == null ? 24 : request.hostBlock(),
            request.reserved());
    networks.add(network);
    return CompletableFuture.completedFuture(network);
  }

  public synchronized List<PolicyView> policies() {
    return List.copyOf(policies.values());
  }

  public synchronized CompletableFuture<PolicyView> applyPolicy(PolicyView request) {
    policies.put(request.name(), request);
    return CompletableFuture.completedFuture(request);
  }

  public synchronized CompletableFuture<RemovedPolicyView> removePolicy(String name) {
    policies.remove(name);
    return CompletableFuture.completedFuture(new RemovedPolicyView(name));
  }

  public synchronized CompletableFuture<NetworkView> removeNetwork(String name) {
    for (NetworkView network : networks) {
      if (network.name().equals(name)) {
        networks.remove(network);
        return CompletableFuture.completedFuture(network);
      }
    }
    throw new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, "there is no network " + name);
  }

  public synchronized CompletableFuture<EndpointView> attach(AttachRequest request) {
    EndpointView endpoint =
        new EndpointView(
            "ep" + endpoints.size(),
            request.name() == null ? request.netns() : request.name(),
            request.network(),
            request.ip() == null ? "10.32.0.2" : request.ip(),
            null,
            "02:00:00:00:00:01",
            "n1",
            request.labels());
    endpoints.add(endpoint);
    return CompletableFuture.completedFuture(endpoint);
  }

  public CompletableFuture<EndpointView> expose(ExposeRequest request) {
    return attach(
        new AttachRequest(
            request.network(), request.network(), request.ip(), null, request.labels(), null));
  }

  public CompletableFuture<EndpointView> unexpose(String network) {
    return detach(network);
  }

  public synchronized CompletableFuture<EndpointView> detach(String id) {
    for (EndpointView endpoint : endpoints) {
      if (endpoint.id().equals(id) || endpoint.name().equals(id)) {
        endpoints.remove(endpoint);
        return CompletableFuture.completedFuture(endpoint);
      }
    }
    throw new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, "there is no endpoint " + id);
  }

  public CompletableFuture<TokenView> createToken(TokenRequest request) {
    return CompletableFuture.completedFuture(
        new TokenView("id.secret." + request.ttlMillis(), "2026-01-02T00:00:00Z", request.uses()));
  }

  public List<TokenStatusView> tokens() {
    return List.of();
  }

  public CompletableFuture<CaRotationView> rotateCa() {
    return CompletableFuture.completedFuture(new CaRotationView("ef".repeat(32), List.of("n1")));
  }

  public List<ServiceView> services() {
    return List.of(new ServiceView("web", "blue", "10.32.255.1", NODE));
  }

  public CompletableFuture<ServiceView> createService(ServiceRequest request) {
    return CompletableFuture.completedFuture(services().getFirst());
  }

  public CompletableFuture<ServiceView> removeService(String name) {
    return CompletableFuture.completedFuture(services().getFirst());
  }

  public CompletableFuture<RevokedView> revokeNode(String node) {
    return CompletableFuture.completedFuture(new RevokedView(NODE, node, "revoked", 2));
  }

  public CompletableFuture<RemovedView> removeNode(String node) {
    return CompletableFuture.completedFuture(new RemovedView(NODE, node, "removed", 2, 600_000));
  }

  public CompletableFuture<VoterPolicyView> setVoters(VotersRequest request) {
    Long after = request.replaceAfterMillis();
    return CompletableFuture.completedFuture(
        new VoterPolicyView(request.hosts(), request.count(), after == null ? 600_000 : after));
  }

  public synchronized CompletableFuture<LeftView> leave(LeaveRequest request) {
    left = true;
    return CompletableFuture.completedFuture(new LeftView(NODE, "left", request.purge()));
  }

  public synchronized CompletableFuture<FiredView> fire(FireRequest request) {
    byte[] payload = PayloadText.bytes(request.payload(), request.encoding());
    if (payload.length > 512) {
      throw new ApiException(ErrorKind.USAGE, "it is too long");
    }
    PayloadText text = PayloadText.of(payload);
    EventView event =
        new EventView(
            events.size() + 1L,
            "2026-01-01T00:00:00Z",
            "user-event",
            request.name(),
            "fired here",
            new UserEventView(
                request.name(), text.text(), text.encoding(), "n1", NODE, events.size() + 1L));
    events.add(event);
    followers.forEach(follower -> follower.accept(event));
    return CompletableFuture.completedFuture(new FiredView(request.name(), events.size()));
  }

  public CompletableFuture<QueryView> query(QueryRequest request) {
    boolean none = request.labels().containsValue("nobody");
    AnswerView answer =
        request.name().equals("bytes")
            ? new AnswerView("n1", NODE, "Yf8=", PayloadText.BASE64, 3)
            : new AnswerView("n1", NODE, "n1 0.1.0\u001b[2J", PayloadText.TEXT, 3);
    return CompletableFuture.completedFuture(
        new QueryView(
            request.name(),
            7,
            none ? 0 : 2,
            none ? List.of() : List.of(answer),
            request.nodes(),
            0));
  }

  @Override
  public synchronized List<EventView> from(long fromIndex) {
    return events.stream().filter(event -> event.index() >= fromIndex).toList();
  }

  @Override
  public synchronized Subscription follow(long fromIndex, Consumer<EventView> listener) {
    from(fromIndex).forEach(listener);
    followers.add(listener);
    return () -> followers.remove(listener);
  }
}
