package io.weft.overlay.dns;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Searches a client's networks with the precedence of Docker's resolver (libnetwork's {@code
 * Sandbox.ResolveName}): the whole name before {@code NAME.NETWORK}, and links before other names.
 */
record SearchOrder(List<Entry> entries) {
  /**
   * One network.
   *
   * @param zone null if it is not Weft's
   * @param containers empty if their names are left to the engine's resolver
   */
  record Entry(
      String network,
      @Nullable NetworkZone zone,
      Map<String, String> links,
      Map<String, String> engineNames,
      List<Attachment.Container> containers) {
    private boolean isNamed(String name) {
      return network.equals(name) || (zone != null && zone.network().name().equals(name));
    }

    private @Nullable Lookup lookup(String name, QueryType type) {
      Lookup result = zone == null ? null : zone.lookup(name, type);
      if (result != null || !engineNames.containsKey(name)) {
        return result;
      }
      return containers.isEmpty()
          ? Lookup.Miss.FORWARD
          : new Lookup.Found(
              containers.stream()
                  .filter(container -> container.names().contains(name))
                  .flatMap(container -> container.addresses().stream())
                  .filter(ip -> type == (ip instanceof Inet4Address ? QueryType.A : QueryType.AAAA))
                  .<ZoneRecord>map(ZoneRecord.Address::new)
                  .toList());
    }
  }

  /** The attachments in their order, then the zones that the engine does not know of. */
  static SearchOrder of(List<Attachment> attachments, List<NetworkZone> zones, boolean engine) {
    List<Entry> entries = new ArrayList<>();
    for (Attachment a : attachments) {
      var zone = zones.stream().filter(z -> z.contains(a.address())).findFirst();
      entries.add(
          new Entry(
              a.network(),
              zone.orElse(null),
              a.links(),
              a.names(),
              engine ? List.of() : a.containers()));
    }
    for (NetworkZone zone : zones) {
      if (attachments.stream().noneMatch(a -> zone.contains(a.address()))) {
        entries.add(new Entry(zone.network().name(), zone, Map.of(), Map.of(), List.of()));
      }
    }
    return new SearchOrder(entries);
  }

  /** The client's name for the Weft network that contains the address. */
  Optional<String> networkOf(InetAddress address) {
    return entries.stream()
        .filter(entry -> entry.zone() != null && entry.zone().contains(address))
        .map(Entry::network)
        .findFirst();
  }

  /** Names a container on one of the engine's own networks. */
  Lookup reverse(InetAddress address, QueryType type) {
    for (Entry entry : entries) {
      for (Attachment.Container container : entry.containers()) {
        if (container.addresses().contains(address)) {
          String name = container.names().getFirst() + "." + entry.network();
          return new Lookup.Found(
              type == QueryType.PTR && DomainNames.isValid(name)
                  ? List.of(new ZoneRecord.Ptr(name))
                  : List.of());
        }
      }
    }
    return Lookup.Miss.FORWARD;
  }

  /** Null if no network has the name. */
  @Nullable Lookup lookup(String name, QueryType type) {
    Lookup result = lookupIn(entries, name, type);
    int dot = name.lastIndexOf('.');
    for (; result == null && dot > 0; dot = name.lastIndexOf('.', dot - 1)) {
      String network = name.substring(dot + 1);
      List<Entry> named = entries.stream().filter(e -> e.isNamed(network)).toList();
      result = lookupIn(named, name.substring(0, dot), type);
    }
    return result;
  }

  private static @Nullable Lookup lookupIn(List<Entry> networks, String name, QueryType type) {
    for (Entry network : networks) {
      String target = network.links().get(name);
      Lookup result = target == null ? null : network.lookup(target, type);
      if (result != null) {
        return result;
      }
    }
    Lookup absent = null;
    for (Entry network : networks) {
      // A link hides its network's name even while the target is down.
      Lookup result = network.links().containsKey(name) ? null : network.lookup(name, type);
      if (result == Lookup.Miss.PRIVATE) {
        absent = result;
      } else if (result != null && (absent == null || network.zone() == null)) {
        // After a host-local name, only the engine's own networks count, as they are on this host.
        return result;
      }
    }
    return absent;
  }
}
