package io.weft.overlay.dns;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PortRange;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of one network. Names are relative to {@code NETWORK.weft}.
 *
 * @param client the address of the container that it serves, if that is known
 */
record NetworkZone(
    Network network, EndpointIndex index, Preferences preferences, @Nullable InetAddress client) {
  /** Keeps a wide port range from crowding the other replicas out of a response. */
  private static final int MAX_SRV_PER_ENDPOINT = 64;

  private static final String TASKS = "tasks.";

  private static final Pattern SERVICE =
      Pattern.compile("_(https?|[1-9][0-9]{0,4})\\._(tcp|udp)\\.(.+)");

  private static final Pattern PROTOCOL = Pattern.compile("_(tcp|udp|sctp)(\\..+)?");
  private static final Pattern NAMED_PORT =
      Pattern.compile("_([a-z0-9-]+)\\._(tcp|udp|sctp)(?:\\.(.+))?");

  /** This zone for a container with these networks. */
  NetworkZone servedTo(List<Attachment> attachments) {
    var address = attachments.stream().map(Attachment::address).filter(this::contains).findFirst();
    return new NetworkZone(network, index, preferences, address.orElse(null));
  }

  /** The records of a name, or null if no endpoint has that name. */
  @Nullable Lookup lookup(String name, QueryType type) {
    Service balanced = balanced(name);
    if (balanced != null) {
      return new Lookup.Found(
          type == QueryType.SRV
              ? srvOf(balanced, _ -> true)
              : addresses(virtualAddresses(balanced), type));
    }
    List<EndpointRecord> endpoints = endpointsOf(name);
    if (endpoints == null) {
      Lookup service = name.startsWith("_") ? lookupService(name, type) : null;
      return service == null && isAbsentHere(name) ? Lookup.Miss.PRIVATE : service;
    }
    List<ZoneRecord> records = new ArrayList<>();
    for (EndpointRecord endpoint : endpoints) {
      if (type == QueryType.SRV) {
        endpoint.ports().stream()
            .filter(range -> range.protocol() != PortRange.Protocol.ICMP)
            .flatMapToInt(range -> IntStream.rangeClosed(range.first(), range.last()))
            .distinct()
            .limit(MAX_SRV_PER_ENDPOINT)
            .forEach(port -> records.add(srv(endpoint, port)));
      }
      records.addAll(addresses(endpoint.ips(), type));
    }
    return new Lookup.Found(records);
  }

  private List<EndpointRecord> visible(String name, Set<NodeId> preferred) {
    return index.visible(name, preferences.self(), isDeclaredHostLocal(name), preferred, client);
  }

  private boolean isDeclaredHostLocal(String name) {
    CustomNames custom = custom();
    return custom != null && custom.isHostLocal(name);
  }

  /** Whether the name is host-local, and this host has no endpoint for it. */
  private boolean isAbsentHere(String name) {
    return (isDeclaredHostLocal(name) || index.byName().containsKey(name))
        && balanced(name) == null
        && visible(name, Set.of()).isEmpty();
  }

  /** Null for an unknown name; empty for the tasks of a service without backends. */
  private @Nullable List<EndpointRecord> endpointsOf(String name) {
    List<EndpointRecord> named = visible(name, preferences.region());
    if (!named.isEmpty()) {
      return named;
    }
    Service service = name.startsWith(TASKS) ? balanced(name.substring(TASKS.length())) : null;
    return service == null ? null : preferences.tasks().getOrDefault(service.name(), List.of());
  }

  private List<ZoneRecord> addresses(List<InetAddress> ips, QueryType type) {
    List<ZoneRecord> records = new ArrayList<>();
    for (InetAddress address : ips) {
      QueryType family = address instanceof Inet4Address ? QueryType.A : QueryType.AAAA;
      if ((type == family || type == QueryType.ANY) && contains(address)) {
        records.add(new ZoneRecord.Address(address));
      }
    }
    return records;
  }

  private @Nullable Service balanced(String name) {
    Service service = preferences.services().get(name);
    return service != null && service.network().equals(network.name()) ? service : null;
  }

  private static List<InetAddress> virtualAddresses(Service service) {
    return service.addresses().stream().map(IpAddress::toInetAddress).toList();
  }

  private List<ZoneRecord> srvOf(Service service, Predicate<ServicePort> wanted) {
    return service.balancing().ports().stream()
        .filter(wanted)
        .<ZoneRecord>map(
            p -> new ZoneRecord.Srv(p.port(), qualify(service.name()), virtualAddresses(service)))
        .distinct()
        .toList();
  }

  /**
   * The SRV records of a named port. They cover all regions, since clustered applications use them
   * to find their peers.
   */
  private List<ZoneRecord> namedPorts(String portName, String protocol, @Nullable String owner) {
    Service service = owner == null ? null : balanced(owner);
    Stream<EndpointRecord> endpoints;
    if (owner == null) {
      endpoints = index.all().filter(e -> !WeftLabels.isDraining(e.labels()));
    } else if (service != null) {
      endpoints = preferences.tasks().getOrDefault(owner, List.of()).stream();
    } else if (owner.startsWith(TASKS)) {
      List<EndpointRecord> found = endpointsOf(owner);
      endpoints = found == null ? Stream.empty() : found.stream();
    } else {
      endpoints = visible(owner, Set.of()).stream();
    }
    String label = PolicyLabels.PORT + portName;
    Set<ZoneRecord> records = new LinkedHashSet<>();
    for (EndpointRecord endpoint : endpoints.filter(e -> e.labels().containsKey(label)).toList()) {
      PortRange port = PolicyLabels.namedPorts(endpoint.labels()).get(portName);
      if (port != null && port.protocol().name().equalsIgnoreCase(protocol)) {
        records.addAll(
            service == null
                ? List.of(srv(endpoint, port.first()))
                : srvOf(
                    service, p -> p.protocol() == port.protocol() && p.target() == port.first()));
      }
    }
    return List.copyOf(records);
  }

  private @Nullable Lookup lookupService(String name, QueryType type) {
    Matcher named = NAMED_PORT.matcher(name);
    List<ZoneRecord> ports =
        named.matches() ? namedPorts(named.group(1), named.group(2), named.group(3)) : List.of();
    if (!ports.isEmpty()) {
      return new Lookup.Found(type == QueryType.SRV || type == QueryType.ANY ? ports : List.of());
    }
    if (named.matches() && named.group(3) != null && isAbsentHere(named.group(3))) {
      return Lookup.Miss.PRIVATE;
    }
    Matcher service = SERVICE.matcher(name);
    if (!service.matches()) {
      return null;
    }
    List<EndpointRecord> endpoints = endpointsOf(service.group(3));
    Service balanced = balanced(service.group(3));
    if (endpoints == null && balanced == null) {
      return null;
    }
    int port =
        switch (service.group(1)) {
          case "http" -> 80;
          case "https" -> 443;
          default -> Integer.parseInt(service.group(1));
        };
    var protocol = PortRange.Protocol.valueOf(service.group(2).toUpperCase(Locale.ROOT));
    List<ZoneRecord> records =
        balanced != null
            ? srvOf(balanced, p -> p.protocol() == protocol && p.port() == port)
            : Objects.requireNonNull(endpoints).stream()
                .filter(endpoint -> exposes(endpoint, protocol, port))
                .map(endpoint -> srv(endpoint, port))
                .toList();
    return records.isEmpty()
        ? Lookup.Miss.NXDOMAIN
        : new Lookup.Found(type == QueryType.SRV || type == QueryType.ANY ? records : List.of());
  }

  private static boolean exposes(EndpointRecord endpoint, PortRange.Protocol protocol, int port) {
    return endpoint.ports().stream()
        .anyMatch(r -> r.protocol() == protocol && r.first() <= port && port <= r.last());
  }

  /**
   * Names an address as {@code NAME.NETWORK}, like Docker, and then as {@code NAME.NETWORK.weft}.
   *
   * @param knownAs the client's name for this network; empty if it resolves only the second form
   */
  Lookup reverse(InetAddress address, QueryType type, Optional<String> knownAs) {
    Optional<String> name =
        index
            .at(address)
            .map(e -> DomainNames.normalize(e.name()))
            .or(() -> serviceAt(IpAddress.of(address)))
            .filter(DomainNames::isValid);
    if (name.isEmpty()) {
      return Lookup.Miss.NXDOMAIN;
    }
    boolean wanted = type == QueryType.PTR || type == QueryType.ANY;
    List<ZoneRecord> records = new ArrayList<>();
    knownAs
        .map(suffix -> name.get() + "." + suffix)
        .filter(DomainNames::isValid)
        .ifPresent(target -> records.add(new ZoneRecord.Ptr(target)));
    records.add(new ZoneRecord.Ptr(qualify(name.get())));
    return new Lookup.Found(wanted ? records : List.of());
  }

  boolean isUnnamed(InetAddress address) {
    return index
        .at(address)
        .filter(e -> e.aliases().isEmpty() && e.name().equals(Metadata.anonymous(e.id()).name()))
        .isPresent();
  }

  private Optional<String> serviceAt(IpAddress address) {
    return preferences.services().values().stream()
        .filter(s -> s.addresses().contains(address))
        .map(Service::name)
        .findFirst();
  }

  /** Whether names may exist below this one, which NXDOMAIN would deny (RFC 8020). */
  boolean isNonTerminal(String name) {
    boolean protocol = PROTOCOL.matcher(name).matches();
    String parent = name.substring(name.indexOf('.') + 1);
    return index.hasNamesBelow(name)
        || (protocol
            && (parent.equals(name) || endpointsOf(parent) != null || balanced(parent) != null));
  }

  @Nullable CustomNames custom() {
    return preferences.custom().get(network.name());
  }

  boolean routes(InetAddress address) {
    return preferences.routes().getOrDefault(network.name(), Set.of()).stream()
        .anyMatch(subnet -> subnet.contains(IpAddress.of(address)));
  }

  boolean contains(InetAddress address) {
    IpAddress ip = IpAddress.of(address);
    IpPrefix subnet = ip.isIpv6() ? network.subnet6() : network.subnet();
    return subnet != null && subnet.contains(ip);
  }

  private ZoneRecord srv(EndpointRecord endpoint, int port) {
    return new ZoneRecord.Srv(
        port,
        qualify(EndpointIndex.shortId(endpoint)),
        endpoint.ips().stream().filter(this::contains).toList());
  }

  /** Falls back to the short name if the full one cannot be encoded. */
  private String qualify(String name) {
    String full = name + "." + network.name() + "." + Zone.DOMAIN;
    return DomainNames.isValid(full) ? full : name;
  }
}
