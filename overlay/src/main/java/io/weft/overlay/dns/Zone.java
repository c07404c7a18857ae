package io.weft.overlay.dns;

import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the DNS records of some networks. An endpoint is found as {@code NAME},
 * {@code NAME.NETWORK} and {@code NAME.NETWORK.weft}. If several networks have a name, the first in
 * alphabetical order wins.
 */
public final class Zone {
  /** The zone without networks. */
  public static final Zone EMPTY = new Zone(List.of(), ClusterEndpoints.NONE);

  static final String DOMAIN = "weft";

  private final List<NetworkZone> networks;

  private final ClusterEndpoints endpoints;

  private Zone(List<NetworkZone> networks, ClusterEndpoints endpoints) {
    this.endpoints = endpoints;
    this.networks = networks;
  }

  /**
   * Builds the zone of the given networks, reusing the unchanged parts of this one.
   *
   * @param live the endpoints of alive and suspect hosts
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
            .map(
                network ->
                    new NetworkZone(
                        network,
                        Objects.requireNonNull(indexes.get(network.id())),
                        Preferences.NONE))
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
            .map(zone -> new NetworkZone(zone.network(), zone.index(), preferences))
            .toList(),
        endpoints);
  }

  /** The part of this zone that a member of the given networks may see. */
  public Zone restrictTo(Set<String> networkIds) {
    return new Zone(
        networks.stream().filter(zone -> networkIds.contains(zone.network().id())).toList(),
        endpoints);
  }

  /** Whether none of the networks allows traffic to leave the cluster. */
  public boolean isInternal() {
    return networks.stream().allMatch(zone -> zone.network().kind() == NetworkKind.INTERNAL);
  }

  /** Looks up a name in any letter case, with or without a trailing dot. */
  public Lookup lookup(String queryName, QueryType type) {
    String name = DomainNames.normalize(queryName);
    InetAddress address = DomainNames.reverseAddress(name);
    if (address != null) {
      return networks.stream()
          .filter(zone -> zone.contains(address))
          .findFirst()
          .map(zone -> zone.reverse(address, type))
          .orElse(Lookup.Miss.FORWARD);
    }
    // Qualified names go first, so that an alias cannot shadow a name in another network.
    String inDomain = DomainNames.relative(name, DOMAIN);
    Lookup result = lookupQualified(inDomain == null ? name : inDomain, type);
    if (result == null && (inDomain == null || !inDomain.contains("."))) {
      result = lookupShort(name, type);
    }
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

  private @Nullable Lookup lookupShort(String name, QueryType type) {
    for (NetworkZone zone : networks) {
      Lookup result = zone.lookup(name, type);
      if (result != null) {
        return result;
      }
    }
    return null;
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
