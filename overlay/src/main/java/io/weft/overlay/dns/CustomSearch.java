package io.weft.overlay.dns;

import io.weft.linux.ip.IpPort;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches the custom records and forwarded zones of a client's networks. The longest match wins,
 * and then the first network. They override the names of endpoints, which any container can choose.
 */
record CustomSearch(SearchOrder order, List<Source> sources) {
  record Source(NetworkZone zone, CustomNames names) {}

  /** Null if none of the networks has custom names. */
  static @Nullable CustomSearch of(SearchOrder order) {
    List<Source> sources =
        order.entries().stream()
            .flatMap(entry -> Stream.ofNullable(entry.zone()))
            .flatMap(zone -> Stream.ofNullable(zone.custom()).map(names -> new Source(zone, names)))
            .toList();
    return sources.isEmpty() ? null : new CustomSearch(order, sources);
  }

  /** {@code builtIn} is the result from the endpoints and services alone. */
  Lookup lookup(String name, QueryType type, Lookup builtIn) {
    if (builtIn != Lookup.Miss.FORWARD && DomainNames.reverseAddress(name) != null) {
      return builtIn;
    }
    Lookup result = records(name, name, type, builtIn);
    // The zone "consul" leaves a container of that name alone.
    if (result == null && !name.contains(".") && order.lookup(name, type) != null) {
      return builtIn;
    }
    for (String domain = name; result == null && !isOwnDomain(domain); ) {
      result = forward(domain);
      int dot = domain.indexOf('.');
      domain = domain.substring(dot + 1);
      if (result != null || dot < 0) {
        break;
      }
      result = records("*." + domain, name, type, builtIn);
    }
    if (result != null) {
      return result;
    }
    return builtIn == Lookup.Miss.NXDOMAIN
            && sources.stream().anyMatch(source -> source.names().hasNamesBelow(name))
        ? new Lookup.Found(List.of())
        : builtIn;
  }

  private boolean isOwnDomain(String domain) {
    String network = DomainNames.relative(domain, Zone.DOMAIN);
    return network != null
        && order.entries().stream()
            .anyMatch(e -> e.zone() != null && e.zone().network().name().equals(network));
  }

  private @Nullable Lookup records(String owner, String name, QueryType type, Lookup builtIn) {
    for (Source source : sources) {
      CustomNames.Node node = source.names().node(owner);
      if (node != null) {
        String written = name.substring(0, name.length() - node.suffix().length());
        if (node.records().getFirst() instanceof ZoneRecord.Cname(String target)
            && type != QueryType.CNAME
            && type != QueryType.ANY) {
          return new Lookup.Alias(written, target);
        }
        List<ZoneRecord> records =
            node.records().stream().filter(r -> type == QueryType.ANY || r.type() == type).toList();
        // TXT and SRV records can describe an endpoint without hiding its addresses.
        boolean yields =
            records.isEmpty()
                && builtIn instanceof Lookup.Found
                && node.records().stream().noneMatch(ZoneRecord.Address.class::isInstance);
        return new Lookup.Custom(written, yields ? ((Lookup.Found) builtIn).records() : records);
      }
    }
    return null;
  }

  private @Nullable Lookup forward(String domain) {
    for (Source source : sources) {
      List<IpPort> servers = source.names().zones().get(domain);
      if (servers != null) {
        return new Lookup.Forwarded(servers);
      }
    }
    return null;
  }

  Stream<IpPort> servers(EgressRules rules) {
    return sources.stream()
        .flatMap(s -> s.names().zones().entrySet().stream())
        .filter(zone -> rules.overlaps(zone.getKey()))
        .flatMap(zone -> zone.getValue().stream());
  }
}
