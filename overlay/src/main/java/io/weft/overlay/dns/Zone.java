package io.weft.overlay.dns;

import io.weft.linux.ip.IpPort;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the DNS records of some networks. An endpoint is found as {@code NAME},
 * {@code NAME.NETWORK} and {@code NAME.NETWORK.weft}. If several networks have a name, the first in
 * the {@link SearchOrder} wins, which is alphabetical by default.
 */
public final class Zone {
  /** The zone without networks. */
  public static final Zone EMPTY = new Zone(List.of(), ClusterEndpoints.NONE);

  public static final String DOMAIN = "weft";

  private final List<NetworkZone> networks;

  private final ClusterEndpoints endpoints;
  private final SearchOrder order;
  private final @Nullable CustomSearch custom;
  private final boolean forHost;

  private Zone(List<NetworkZone> networks, ClusterEndpoints endpoints) {
    this(networks, endpoints, SearchOrder.of(List.of(), networks, true), false);
  }

  private Zone(
      List<NetworkZone> networks, ClusterEndpoints endpoints, SearchOrder order, boolean forHost) {
    this.forHost = forHost;
    this.order = order;
    custom = CustomSearch.of(order);
    this.endpoints = endpoints;
    this.networks = networks;
  }

  /**
   * Builds the zone of the given networks, reusing the unchanged parts of this one.
   *
   * @param live the endpoints whose names resolve
   */
  public Zone rebuild(List<Network> wanted, ClusterEndpoints live) {
    Map<String, EndpointIndex> indexes = new TreeMap<>();
    networks.forEach(zone -> indexes.put(zone.network().id(), zone.index()));
    update(indexes, endpoints, live);
    Map<String, EndpointIndex> added = new TreeMap<>();
    wanted.stream()
        .filter(network -> !indexes.containsKey(network.id()))
        .forEach(network -> added.put(network.id(), EndpointIndex.EMPTY));
    update(added, ClusterEndpoints.NONE, live);
    indexes.putAll(added);
    return new Zone(
        wanted.stream()
            .sorted(Comparator.comparing(Network::name))
            .map(network ->
                new NetworkZone(
                    network,
                    Objects.requireNonNull(indexes.get(network.id())),
                    Preferences.NONE,
                    null))
            .toList(),
        live);
  }

  private static void update(
      Map<String, EndpointIndex> indexes, ClusterEndpoints before, ClusterEndpoints now) {
    if (!indexes.isEmpty()) {
      now.diff(
          before,
          (host, e) ->
              indexes.computeIfPresent(e.networkId(), (_, index) -> index.update(host, e, false)),
          (host, e) ->
              indexes.computeIfPresent(e.networkId(), (_, index) -> index.update(host, e, true)));
    }
  }

  /** This zone with services and a preferred region. */
  public Zone with(Preferences preferences) {
    return new Zone(
        networks.stream()
            .map(zone -> new NetworkZone(zone.network(), zone.index(), preferences, null))
            .toList(),
        endpoints);
  }

  /** The part of this zone that a member of the given networks may see. */
  public Zone restrictTo(Set<String> networkIds) {
    return new Zone(
        networks.stream().filter(zone -> networkIds.contains(zone.network().id())).toList(),
        endpoints);
  }

  /** This zone for a container whose engine searches these networks, in this order. */
  public Zone searchedAs(List<Attachment> attachments) {
    return servedTo(attachments, true);
  }

  /**
   * Like {@link #searchedAs}, but with the records of the engine's containers, in place of the
   * engine's resolver.
   */
  public Zone replacingEngine(List<Attachment> attachments) {
    return servedTo(attachments, false);
  }

  private Zone servedTo(List<Attachment> attachments, boolean engine) {
    List<NetworkZone> own = networks.stream().map(zone -> zone.servedTo(attachments)).toList();
    return new Zone(own, endpoints, SearchOrder.of(attachments, own, engine), false);
  }

  /** This zone with only the reverse names under {@code .weft}, as a host resolves no others. */
  public Zone forHost() {
    return new Zone(networks, endpoints, order, true);
  }

  /** Whether the address belongs to an endpoint whose runtime has not revealed its names yet. */
  public boolean isUnnamed(InetAddress address) {
    return networks.stream().anyMatch(zone -> zone.isUnnamed(address));
  }

  /** Whether this is the reverse name of such an address. */
  public boolean isReverseOfUnnamed(String queryName) {
    InetAddress address = DomainNames.reverseAddress(DomainNames.normalize(queryName));
    return address != null && isUnnamed(address);
  }

  /** Whether each network is among the attachments. */
  public boolean isCoveredBy(List<Attachment> attachments) {
    return networks.stream()
        .allMatch(zone -> attachments.stream().map(Attachment::address).anyMatch(zone::contains));
  }

  /** Whether the name ends in {@code .weft}, and so must never reach another resolver. */
  public static boolean isInDomain(String queryName) {
    return DomainNames.relative(DomainNames.normalize(queryName), DOMAIN) != null;
  }

  /**
   * Whether a result yields to public DNS. As in Docker, a name outside {@code .weft} hides only
   * the public addresses and MX records, so that its mail goes to the endpoint (RFC 5321, section
   * 5.1).
   */
  public static boolean yieldsToUpstream(String queryName, QueryType type, Lookup result) {
    if (result == Lookup.Miss.FORWARD) {
      return true;
    }
    boolean local =
        result instanceof Lookup.Found found
            && (!found.records().isEmpty()
                || type == QueryType.A
                || type == QueryType.AAAA
                || type == QueryType.MX);
    return !local
        && result != Lookup.Miss.PRIVATE
        && !isInDomain(queryName)
        && DomainNames.reverseAddress(DomainNames.normalize(queryName)) == null;
  }

  /** Whether the address is in one of the networks. */
  public boolean contains(InetAddress address) {
    return networks.stream().anyMatch(zone -> zone.contains(address));
  }

  /** Whether the address is in one of the networks, or in a subnet that is advertised into one. */
  public boolean routes(InetAddress address) {
    return networks.stream().anyMatch(zone -> zone.contains(address) || zone.routes(address));
  }

  /** The servers of the forwarded zones in which the rules allow a name. */
  public Stream<IpPort> zoneServers(EgressRules rules) {
    return custom == null ? Stream.empty() : custom.servers(rules);
  }

  /** The names that several Compose projects define on one network. */
  public List<SharedName> sharedNames() {
    return networks.stream().flatMap(zone -> SharedName.within(zone).stream()).toList();
  }

  /** The names that hide another Compose project's name in this search order. */
  public List<SharedName> hidingNames() {
    return SharedName.across(order);
  }

  /** Whether none of the networks allows traffic to leave the cluster. */
  public boolean isInternal() {
    return networks.stream().allMatch(zone -> zone.network().kind() == NetworkKind.INTERNAL);
  }

  /** Looks up a name in any letter case, with or without a trailing dot. */
  public Lookup lookup(String queryName, QueryType type) {
    String name = DomainNames.normalize(queryName);
    Lookup builtIn = lookupBuiltIn(name, type);
    return custom == null ? builtIn : custom.lookup(name, type, builtIn);
  }

  private Lookup lookupBuiltIn(String name, QueryType type) {
    InetAddress address = DomainNames.reverseAddress(name);
    if (address != null) {
      return networks.stream()
          .filter(zone -> zone.contains(address))
          .findFirst()
          .map(zone ->
              zone.reverse(address, type, forHost ? Optional.empty() : order.networkOf(address)))
          .orElseGet(() -> order.reverse(address, type));
    }
    // No alias can take over NAME.NETWORK.weft, so that one form is always unambiguous.
    String inDomain = DomainNames.relative(name, DOMAIN);
    Lookup result =
        inDomain != null && isQualified(inDomain)
            ? lookupQualified(inDomain, type)
            : order.lookup(name, type);
    if (result != null) {
      return result;
    }
    if (inDomain == null) {
      return Lookup.Miss.FORWARD;
    }
    return isNonTerminal(inDomain) ? new Lookup.Found(List.of()) : Lookup.Miss.NXDOMAIN;
  }

  private @Nullable Lookup lookupQualified(String name, QueryType type) {
    for (NetworkZone zone : networks) {
      String relative = DomainNames.relative(name, zone.network().name());
      Lookup result = relative == null ? null : zone.lookup(relative, type);
      if (result != null) {
        return result;
      }
    }
    return null;
  }

  private boolean isQualified(String name) {
    for (NetworkZone zone : networks) {
      String relative = DomainNames.relative(name, zone.network().name());
      if (relative != null && !relative.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private boolean isNonTerminal(String name) {
    for (NetworkZone zone : networks) {
      String network = zone.network().name();
      String relative = DomainNames.relative(name, network);
      if (DomainNames.relative(network, name) != null
          || (relative != null && zone.isNonTerminal(relative))) {
        return true;
      }
    }
    return name.isEmpty();
  }
}
