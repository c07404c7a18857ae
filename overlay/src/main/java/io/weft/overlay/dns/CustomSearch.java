package io.weft.overlay.dns;

import io.weft.linux.ip.IpPort;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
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
    InetAddress address = DomainNames.reverseAddress(name);
    if (builtIn != Lookup.Miss.FORWARD && address != null) {
      return builtIn;
    }
    List<CustomNames.Node> nodes = new ArrayList<>();
    CustomNames.Forward zone = match(name, nodes);
    if (!nodes.isEmpty()) {
      return fromRecords(name, type, builtIn, nodes, zone);
    }
    // The zone "consul" leaves a container of that name alone.
    if (zone != null && !name.contains(".") && order.lookup(name, type) != null) {
      return builtIn;
    }
    if (zone != null && !zone.blocked()) {
      return zone.servers().isEmpty() ? builtIn : new Lookup.Forwarded(zone.servers());
    }
    String owner = address == null ? null : first(names -> names.nameOf(address));
    if (owner != null) {
      List<ZoneRecord> records = List.of(new ZoneRecord.Ptr(owner));
      return new Lookup.Custom(name, records.stream().filter(type::selects).toList());
    }
    boolean isParent = sources.stream().anyMatch(source -> source.names().hasNamesBelow(name));
    if (zone == null) {
      return builtIn == Lookup.Miss.NXDOMAIN && isParent ? new Lookup.Found(List.of()) : builtIn;
    }
    if (builtIn instanceof Lookup.Found(List<ZoneRecord> records)) {
      return records.isEmpty() ? new Lookup.Custom(name, records) : builtIn;
    }
    return isParent ? new Lookup.Custom(name, List.of()) : Lookup.Miss.PRIVATE;
  }

  /** Returns the name's zone, and collects the records that match within it, longest first. */
  private CustomNames.@Nullable Forward match(String name, List<CustomNames.Node> nodes) {
    String owner = name;
    String domain = name;
    while (true) {
      CustomNames.Node node = node(owner);
      if (node != null) {
        nodes.add(node);
      }
      if (isOwnDomain(domain)) {
        return null;
      }
      CustomNames.Forward zone = zone(domain);
      if (zone != null || !domain.contains(".")) {
        return zone;
      }
      domain = domain.substring(domain.indexOf('.') + 1);
      owner = "*." + domain;
    }
  }

  /** Answers from the longest match. The types that it lacks go to the name's zone, if any. */
  private Lookup fromRecords(
      String name,
      QueryType type,
      Lookup builtIn,
      List<CustomNames.Node> nodes,
      CustomNames.@Nullable Forward zone) {
    CustomNames.Node node = nodes.getFirst();
    String written = name.substring(0, name.length() - node.suffix().length());
    CustomNames.Forward outside =
        zone == null || zone.blocked() || !node.suffix().isEmpty() ? null : zone;
    // A name such as _acme-challenge.DOMAIN holds data about the domain, and is not a host.
    boolean attribute = name.startsWith("_") || name.contains("._");
    if (node.records().getFirst() instanceof ZoneRecord.Cname(String target)) {
      if (outside != null
          && attribute
          && node(name) == null
          && !type.locatesHost()
          && type != QueryType.SRV) {
        return otherType(name, type, outside);
      }
      if (type != QueryType.CNAME && type != QueryType.ANY) {
        return new Lookup.Alias(written, target);
      }
    }
    List<ZoneRecord> records = node.records().stream().filter(type::selects).toList();
    if (!records.isEmpty()) {
      return new Lookup.Custom(written, records);
    }
    boolean locates = type.locatesHost() || (type == QueryType.CNAME && !attribute);
    // Other records can describe an endpoint without hiding its addresses.
    if (builtIn instanceof Lookup.Found found
        && !node.hasAddresses()
        && (locates || !found.records().isEmpty())) {
      return new Lookup.Custom(written, found.records());
    }
    // The zone must not reveal the address that a record or wildcard overrides.
    boolean overridden =
        builtIn == Lookup.Miss.PRIVATE
            || nodes.stream()
                .anyMatch(
                    n -> n.hasAddresses() || n.records().getFirst() instanceof ZoneRecord.Cname);
    return outside == null || (locates && overridden)
        ? new Lookup.Custom(written, List.of())
        : otherType(name, type, outside);
  }

  private static Lookup otherType(String name, QueryType type, CustomNames.Forward zone) {
    if (!zone.servers().isEmpty()) {
      return new Lookup.Forwarded(zone.servers());
    }
    // Where it can, the result says that the name exists, whatever the upstream server claims.
    Lookup exists = new Lookup.Found(List.of());
    return Zone.yieldsToUpstream(name, type, exists) ? exists : Lookup.Miss.FORWARD;
  }

  private boolean isOwnDomain(String domain) {
    String network = DomainNames.relative(domain, Zone.DOMAIN);
    return network != null
        && order.entries().stream()
            .anyMatch(e -> e.zone() != null && e.zone().network().name().equals(network));
  }

  private CustomNames.@Nullable Node node(String owner) {
    return first(names -> names.node(owner));
  }

  private CustomNames.@Nullable Forward zone(String domain) {
    return first(names -> names.zones().get(domain));
  }

  private <T> @Nullable T first(Function<CustomNames, @Nullable T> getter) {
    for (Source source : sources) {
      T found = getter.apply(source.names());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  Stream<IpPort> servers(EgressRules rules) {
    return sources.stream()
        .flatMap(s -> s.names().zones().entrySet().stream())
        .filter(zone -> rules.overlaps(zone.getKey()))
        .flatMap(zone -> zone.getValue().servers().stream());
  }
}
