package io.weft.overlay.dns;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Searches a client's networks with the precedence of Docker's resolver (libnetwork's {@code
 * Sandbox.ResolveName}): the whole name before {@code NAME.NETWORK}, and links before other names.
 */
record SearchOrder(List<Entry> entries) {
  /** One network; {@code zone} is null if it is not Weft's. */
  record Entry(
      String network,
      @Nullable NetworkZone zone,
      Map<String, String> links,
      Map<String, String> engineNames) {
    private boolean isNamed(String name) {
      return network.equals(name) || (zone != null && zone.network().name().equals(name));
    }

    private @Nullable Lookup lookup(String name, QueryType type) {
      Lookup result = zone == null ? null : zone.lookup(name, type);
      return result == null && engineNames.containsKey(name) ? Lookup.Miss.FORWARD : result;
    }
  }

  /** The attachments in their order, then the zones that the engine does not know of. */
  static SearchOrder of(List<Attachment> attachments, List<NetworkZone> zones) {
    List<Entry> entries = new ArrayList<>();
    for (Attachment a : attachments) {
      var zone = zones.stream().filter(z -> z.contains(a.address())).findFirst();
      entries.add(new Entry(a.network(), zone.orElse(null), a.links(), a.names()));
    }
    for (NetworkZone zone : zones) {
      if (attachments.stream().noneMatch(a -> zone.contains(a.address()))) {
        entries.add(new Entry(zone.network().name(), zone, Map.of(), Map.of()));
      }
    }
    return new SearchOrder(entries);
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
    for (Entry network : networks) {
      // A link hides its network's name even while the target is down.
      Lookup result = network.links().containsKey(name) ? null : network.lookup(name, type);
      if (result != null) {
        return result;
      }
    }
    return null;
  }
}
