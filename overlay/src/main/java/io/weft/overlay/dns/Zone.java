package io.weft.overlay.dns;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  public static final Zone EMPTY = new Zone(List.of());

  static final String DOMAIN = "weft";

  private final List<NetworkZone> networks;

  private Zone(List<NetworkZone> networks) {
    this.networks = networks;
  }

  /**
   * Builds the zone of the given networks, reusing the unchanged parts of this one.
   *
   * @param endpointsByHost the endpoints of alive and suspect hosts
   */
  public Zone rebuild(List<Network> wanted, Iterable<List<EndpointRecord>> endpointsByHost) {
    Map<String, List<EndpointRecord>> byNetwork = new LinkedHashMap<>();
    for (List<EndpointRecord> endpoints : endpointsByHost) {
      for (EndpointRecord endpoint : endpoints) {
        byNetwork.computeIfAbsent(endpoint.networkId(), _ -> new ArrayList<>()).add(endpoint);
      }
    }
    Map<String, EndpointIndex> previous = new LinkedHashMap<>();
    networks.forEach(zone -> previous.put(zone.network().id(), zone.index()));
    Map<String, NetworkZone> byName = new TreeMap<>();
    for (Network network : wanted) {
      List<EndpointRecord> endpoints = byNetwork.getOrDefault(network.id(), List.of());
      EndpointIndex index = new EndpointIndex(endpoints, previous.get(network.id()));
      byName.put(network.name(), new NetworkZone(network, index));
    }
    return new Zone(List.copyOf(byName.values()));
  }

  /** The part of this zone that a member of the given networks may see. */
  public Zone restrictTo(Set<String> networkIds) {
    return new Zone(
        networks.stream().filter(zone -> networkIds.contains(zone.network().id())).toList());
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
