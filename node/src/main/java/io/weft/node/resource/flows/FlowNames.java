package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowSample;
import io.weft.hostnet.flow.FlowSample.Arrival;
import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.OwnAddresses;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.WorkloadView;
import io.weft.node.resource.flows.DepartedEndpoints.Departed;
import io.weft.node.resource.flows.DepartedEndpoints.Snapshot;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PublishedAccess;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.Subnets;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RouterAddresses;
import java.net.InetAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A snapshot that gives flow samples their network, endpoint names and policies. */
final class FlowNames {
  private static final int ICMPV6 = 58;

  private final List<NetworkEndpoints> networks;
  private final List<Departed> departed;
  private final ResolvedNames resolved;
  private final DomainGrants grants;
  private final OwnAddresses own;
  private final PolicyIndex policies;
  private final List<Network> registered;
  private final Subnets subnets;
  private final Map<String, List<PublishedAccess.Target>> published = new HashMap<>();
  private final Map<String, Optional<Origin>> origins = new HashMap<>();

  /** {@code sender} is null for a packet from a gateway or another host. */
  private record Origin(NetworkEndpoints network, @Nullable EndpointRecord sender) {
    String networkName() {
      return network.known().map(Network::name).orElse(network.id());
    }
  }

  /** A sample as it is listed, and as it enters the history. */
  record Described(FlowView view, boolean named, List<Connection> connections) {}

  FlowNames(
      PolicyQueries core,
      List<Departed> departed,
      ResolvedNames resolved,
      DomainGrants grants,
      OwnAddresses own) {
    this.own = own;
    this.grants = grants;
    this.departed = departed;
    this.resolved = resolved;
    networks = core.plannedNetworks();
    policies = core.policies();
    registered = core.registry().networks();
    subnets = core.registry().subnets();
    for (NetworkEndpoints network : networks) {
      network
          .known()
          .ifPresent(known ->
              published.put(known.name(), PublishedAccess.targets(core.registry(), known)));
    }
  }

  PolicyIndex policies() {
    return policies;
  }

  List<Network> registered() {
    return registered;
  }

  /** The name of the network whose subnet has the address. */
  Optional<String> networkOf(InetAddress ip) {
    return subnets.overlapping(IpPrefix.host(ip)).map(Network::name).findFirst();
  }

  /**
   * Whether the address is the Docker router's, which hides the host and docker-proxy's clients.
   */
  boolean isRouter(InetAddress ip) {
    return ip.equals(RouterAddresses.LINK_LOCAL)
        || subnets
            .overlapping(IpPrefix.host(ip))
            .anyMatch(network -> RouterAddresses.all(network.subnets()).contains(ip));
  }

  /**
   * Whether the address is that of a container on one of the engine's own bridges, which policy
   * leaves alone.
   */
  boolean isNeighbour(InetAddress ip) {
    return own.isNeighbour(IpAddress.of(ip));
  }

  /** A local endpoint's peer, in its role as that endpoint's host if it is. */
  private Party seenFromHere(Origin origin, Party peer) {
    EndpointRecord endpoint = peer.endpoint();
    if (endpoint != null) {
      boolean host =
          endpoint.gateway() != null
              || WeftLabels.kind(endpoint.labels()) == LocalWorkload.Kind.HOST;
      return host && origin.network().local().containsKey(endpoint.id())
          ? peer.as(Party.Role.HOST)
          : peer;
    }
    boolean hidden =
        isRouter(peer.address().toInetAddress())
            || own.onBridges().stream().anyMatch(bridge -> bridge.ip().equals(peer.address()));
    return hidden
        ? peer.as(Party.Role.HIDDEN_HOST)
        : own.all().contains(peer.address()) ? peer.as(Party.Role.HOST) : peer;
  }

  boolean knows(String port) {
    return origins.computeIfAbsent(port, this::origin).isPresent();
  }

  /** The ID of the local endpoint at a bridge port. */
  Optional<String> senderAt(String port) {
    return origins.computeIfAbsent(port, this::origin).map(Origin::sender).map(EndpointRecord::id);
  }

  /** A lookup, in each of the client's networks. */
  List<Connection> lookups(FlowQueue.Lookup lookup) {
    List<Connection> all =
        inNetworksOf(
            lookup.endpointIds(),
            (network, client) ->
                lookup.outcome() == FlowQueue.Outcome.FAILED
                    ? Connection.failedLookup(network, client, lookup.name())
                    : Connection.lookup(network, client, lookup.name()));
    return all.stream().map(flow -> flow.among(all)).toList();
  }

  private List<Connection> inNetworksOf(
      List<String> endpointIds, BiFunction<String, Party, Connection> flow) {
    return endpointIds.stream()
        .flatMap(id -> origins.computeIfAbsent(DeviceNames.port(id), this::origin).stream())
        .flatMap(origin ->
            Stream.ofNullable(origin.sender())
                .map(sender -> flow.apply(origin.networkName(), Party.of(sender))))
        .toList();
  }

  /**
   * Adds an outbound flow's counterparts in the sender's other networks. A container's outbound
   * traffic leaves by one network, but the policies of all apply to it.
   */
  private Connection withSiblings(Origin origin, Connection flow, Snapshot then) {
    EndpointRecord sender = origin.sender();
    Party to = flow.to();
    InetAddress ip = to.address().toInetAddress();
    boolean outbound =
        to.endpoint() != null
            ? to.selectable() == null
            : (networkOf(ip).isEmpty() || isRouter(ip)) && !ip.isMulticastAddress();
    return sender == null || !outbound
        ? flow
        : flow.among(
            inNetworksOf(
                then.containers().getOrDefault(sender.id(), List.of()),
                (network, client) ->
                    new Connection(network, client, to, flow.protocol(), flow.port(), false)));
  }

  /** The candidates whose verdict is the observed one, or else all. */
  private List<Connection> explaining(boolean passed, List<Connection> candidates) {
    List<Connection> agreeing =
        candidates.stream().filter(flow -> flow.enforced(policies).allowed() == passed).toList();
    return agreeing.isEmpty() ? candidates : agreeing;
  }

  /**
   * Returns the flow under each likely name of its outside destination. A packet does not say which
   * of its address's names the client meant.
   */
  private List<Connection> byName(Origin origin, Connection flow, FlowSample sample) {
    EndpointRecord sender = origin.sender();
    if (sender == null
        || flow.to().endpoint() != null
        || networkOf(sample.destination()).isPresent()) {
      return List.of();
    }
    return explaining(
        sample.denied() == null,
        namesOf(sender.id(), sample.destination()).stream()
            .filter(ResolvedNames::isLiteral)
            .map(flow::named)
            .toList());
  }

  /**
   * The names by which an endpoint knows an address. They come from its grants if it has domain
   * rules or no recent lookups, since only grants survive an agent restart.
   */
  private List<String> namesOf(String endpointId, InetAddress address) {
    List<String> granted = grants.namesOf(endpointId, address);
    List<String> recent = resolved.namesOf(endpointId, address);
    return recent.isEmpty() || grants.hasRules(endpointId)
        ? granted.reversed().stream().limit(ResolvedNames.MAX_PER_ADDRESS).toList().reversed()
        : recent;
  }

  /** Describes a sample; empty if the bridge port that the packet came from is gone. */
  Optional<Described> describe(long index, FlowQueue.Sample sample) {
    return origins
        .computeIfAbsent(sample.port(), this::origin)
        .flatMap(origin ->
            sample.packet().arrival() == Arrival.DIRECT
                ? Optional.of(describe(index, origin, sample.packet(), sample.endpoints()))
                : describePublished(index, origin, sample.packet(), sample.endpoints()));
  }

  /** Describes a sample whose port is that of its receiver. */
  private Optional<Described> describePublished(
      long index, Origin origin, FlowSample sample, Snapshot then) {
    EndpointRecord receiver = origin.sender();
    if (receiver == null) {
      return Optional.empty();
    }
    PortRange port = port(sample);
    // A late reply looks like a new datagram, but does not go to an exposed port.
    if (sample.denied() == null
        && sample.protocol() != PortRange.Protocol.TCP.number()
        && receiver.ports().stream().noneMatch(exposed -> exposed.equals(port))) {
      return Optional.empty();
    }
    Party client = seenFromHere(origin, new Party(IpAddress.of(sample.source()), null));
    BiFunction<String, Party, Connection> toContainer =
        (network, to) ->
            new Connection(
                network,
                client,
                to,
                sample.protocol(),
                port,
                false,
                List.of(),
                client.role() != Party.Role.PEER ? Arrival.PROXIED : Arrival.PUBLISHED);
    // Of a container's networks, those that filter its ports decide.
    List<Connection> filtering =
        inNetworksOf(then.containers().getOrDefault(receiver.id(), List.of()), toContainer).stream()
            .filter(each -> !each.enforced(policies).ingress().policies().isEmpty())
            .toList();
    Connection flow =
        filtering.isEmpty()
            ? toContainer.apply(origin.networkName(), Party.of(receiver))
            : explaining(sample.denied() == null, filtering).getFirst();
    return Optional.of(
        new Described(
            view(index, flow, sample.denied(), false),
            false,
            sample.midstream() ? List.of() : List.of(flow)));
  }

  private Described describe(long index, Origin origin, FlowSample sample, Snapshot then) {
    Party from =
        origin.sender() != null
            ? new Party(IpAddress.of(sample.source()), origin.sender())
            : party(origin.network(), then, sample.source());
    Party to = party(origin.network(), then, sample.destination());
    EndpointRecord receiver = to.selectable();
    boolean local = receiver != null && origin.network().local().containsKey(receiver.id());
    // A gateway's address also stands for the clients that it masquerades.
    if (local && (sample.hostSocket() || from.selectable() != null)) {
      from = seenFromHere(origin, from);
    }
    return describe(
        index, origin, sample, then, from, origin.sender() != null ? seenFromHere(origin, to) : to);
  }

  private Described describe(
      long index, Origin origin, FlowSample sample, Snapshot then, Party from, Party to) {
    Connection flow = withSiblings(origin, connection(origin, from, to, sample), then);
    // Policy does not apply to a node's probes of its pods, or to hairpin traffic.
    boolean exempt =
        (sample.hostSocket()
                && from.selectable() == null
                && !flow.published()
                && to.endpoint() != null
                && WeftLabels.kind(to.endpoint().labels()) == LocalWorkload.Kind.POD)
            || (from.endpoint() != null && from.endpoint().equals(to.endpoint()));
    // Its own host knows a sender that is new, or uses a floating address.
    boolean anonymous = from.endpoint() == null && networkOf(sample.source()).isPresent();
    List<Connection> named = byName(origin, flow, sample);
    List<Connection> connections =
        named.isEmpty()
            ? receivers(origin, to).stream()
                .map(each -> connection(origin, from, each, sample).among(flow.siblings()))
                .toList()
            : named;
    return new Described(
        view(
            index,
            named.isEmpty() ? flow : named.getLast(),
            deniedIn(origin, sample, flow),
            exempt),
        !named.isEmpty(),
        exempt || anonymous || sample.midstream()
            ? List.of()
            : connections.stream().flatMap(Connection::inEachNetwork).toList());
  }

  /**
   * The possible receivers of a flow. Any endpoint that is allowed a floating address may hold it
   * next.
   */
  private List<Party> receivers(Origin origin, Party to) {
    if (to.endpoint() != null || networkOf(to.address().toInetAddress()).isEmpty()) {
      return List.of(to);
    }
    List<Party> granted =
        origin.network().holders().values().stream()
            .map(PlacedEndpoint::endpoint)
            .filter(endpoint -> isGranted(endpoint, to.address()))
            .map(endpoint -> new Party(to.address(), endpoint))
            .toList();
    return granted.isEmpty() ? List.of(to) : granted;
  }

  static boolean isGranted(EndpointRecord endpoint, IpAddress ip) {
    return endpoint.allowedAddresses().stream().anyMatch(prefix -> prefix.contains(ip));
  }

  private Connection connection(Origin origin, Party from, Party to, FlowSample sample) {
    String network = origin.networkName();
    PortRange port = port(sample);
    EndpointRecord backend = to.selectable();
    boolean outside =
        from.selectable() == null
            && backend != null
            && published.getOrDefault(network, List.of()).stream()
                .anyMatch(target -> target.leadsTo(backend, port));
    return new Connection(network, from, to, sample.protocol(), port, outside);
  }

  /**
   * The direction in which a flow is denied, if any. The destination's host enforces ingress, so a
   * packet that passed here may be dropped there.
   */
  private @Nullable PolicyDirection deniedIn(Origin origin, FlowSample sample, Connection flow) {
    EndpointRecord receiver = flow.to().endpoint();
    return sample.denied() == null
            && receiver != null
            && !origin.network().local().containsKey(receiver.id())
            && !flow.enforced(policies).ingress().allowed()
        ? PolicyDirection.INGRESS
        : sample.denied();
  }

  FlowView view(long index, Connection flow, @Nullable PolicyDirection denied, boolean exempt) {
    Party from = flow.from();
    Party to = flow.to();
    Verdict verdict = flow.enforced(policies);
    Verdict.Decision decision =
        denied == null
            ? verdict.deciding()
            : denied == PolicyDirection.EGRESS ? verdict.egress() : verdict.ingress();
    List<String> wouldDeny = denied == null && !exempt ? flow.wouldDeny(policies) : List.of();
    String reason = wouldDeny.isEmpty() ? null : flow.cause(policies);
    if (denied != null) {
      reason =
          decision.allowed()
              ? "denied at the time; the current policies allow it"
              : decision.cause();
    }
    return new FlowView(
        index,
        Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
        flow.network(),
        name(from),
        from.address().toString(),
        name(to),
        flow.isLookup() ? "" : to.address().toString(),
        flow.portText(),
        denied == null ? "allowed" : "denied",
        denied == null ? null : denied.toString(),
        decision.allowed() == (denied == null) ? decision.policies() : List.of(),
        wouldDeny,
        reason);
  }

  private static String name(Party party) {
    return party.role() != Party.Role.PEER && party.selectable() == null && party.domain() == null
        ? WorkloadView.HOST.name()
        : party.name();
  }

  private Optional<Origin> origin(String port) {
    for (NetworkEndpoints network : networks) {
      if (DeviceNames.tunnelOf(port).equals(DeviceNames.vxlan(network.vni()))
          || port.equals(DeviceNames.bridge(network.vni()))) {
        return Optional.of(new Origin(network, null));
      }
      for (EndpointRecord endpoint : network.local().values()) {
        if (isPortOf(port, endpoint)) {
          return Optional.of(new Origin(network, endpoint));
        }
      }
    }
    return departed.stream()
        .filter(gone -> isPortOf(port, gone.endpoint()))
        .filter(gone -> registered.stream().anyMatch(n -> n.id().equals(gone.network().id())))
        .map(gone -> new Origin(gone.network(), gone.endpoint()))
        .findFirst();
  }

  private static boolean isPortOf(String port, EndpointRecord endpoint) {
    return port.regionMatches(
        DeviceNames.PORT.length(), endpoint.id(), 0, DeviceNames.ENDPOINT_DIGITS);
  }

  /** The address's owner when the packet arrived, with its latest labels; or else its owner now. */
  private static Party party(NetworkEndpoints network, Snapshot then, InetAddress ip) {
    PlacedEndpoint now = network.holders().get(ip);
    PlacedEndpoint holder =
        then.networks().stream()
            .filter(old -> old.id().equals(network.id()))
            .flatMap(old -> Stream.ofNullable(old.holders().get(ip)))
            .filter(old -> now == null || !old.endpoint().id().equals(now.endpoint().id()))
            .findFirst()
            .orElse(now);
    return new Party(IpAddress.of(ip), holder == null ? null : holder.endpoint());
  }

  private static @Nullable PortRange port(FlowSample sample) {
    int number = sample.protocol() == ICMPV6 ? PortRange.Protocol.ICMP.number() : sample.protocol();
    return Stream.of(PortRange.Protocol.values())
        .filter(p -> p.number() == number && (p == PortRange.Protocol.ICMP || sample.port() > 0))
        .map(p -> new PortRange(p, sample.port(), sample.port()))
        .findFirst()
        .orElse(null);
  }
}
