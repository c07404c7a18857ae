package io.weft.overlay.effect;

import io.weft.overlay.dns.Zone;
import io.weft.overlay.format.Resource;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.DnsRecordSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The names of one network, relative to {@code NETWORK.weft}, that a record can point to. */
final class Names {
  private final SortedMap<String, List<EndpointRecord>> endpoints = new TreeMap<>();
  private final SortedSet<String> declared = new TreeSet<>();

  /** The names that a set points to, as its author wrote them. */
  static Stream<String> targets(DnsRecordSet set) {
    Stream<String> targets =
        switch (set.type()) {
          case SRV -> set.services().stream().map(DnsRecordSet.Srv::target);
          case CNAME, PTR, NS, MX ->
              set.values().stream().map(value -> value.substring(value.lastIndexOf(' ') + 1));
          case A, AAAA, TXT, FORWARD, SOA, CAA, NAPTR, RR, SCOPE -> Stream.empty();
        };
    return targets.filter(target -> !target.equals(".")).distinct();
  }

  void add(EndpointRecord endpoint) {
    Stream.concat(Stream.of(endpoint.name()), endpoint.aliases().stream())
        .map(name -> name.toLowerCase(Locale.ROOT))
        .distinct()
        .forEach(name -> endpoints.computeIfAbsent(name, _ -> new ArrayList<>()).add(endpoint));
  }

  /** Adds the names of a service or custom record. */
  void declare(Resource resource) {
    if (resource instanceof Resource.OfService service) {
      String name = service.settings().name().toLowerCase(Locale.ROOT);
      declared.addAll(List.of(name, "tasks." + name));
    } else if (resource instanceof Resource.OfDns(DnsRecordSet set) && set.type().isRecord()) {
      declared.add(set.name());
    }
  }

  boolean isDeclared(String name) {
    return declared.contains(name) || parents(name).anyMatch(p -> declared.contains("*." + p));
  }

  /** The number of endpoints with this name, or with one that this wildcard covers. */
  int count(String name) {
    if (!name.startsWith("*.")) {
      return endpoints.getOrDefault(name, List.of()).size();
    }
    return (int)
        endpoints.entrySet().stream()
            .filter(named -> named.getKey().endsWith(name.substring(1)))
            .flatMap(named -> named.getValue().stream().map(EndpointRecord::id))
            .distinct()
            .count();
  }

  Set<String> all() {
    SortedSet<String> all = new TreeSet<>(declared);
    all.addAll(endpoints.keySet());
    return all;
  }

  /** The domains above a name, longest first. */
  static Stream<String> parents(String name) {
    return IntStream.range(0, name.length())
        .filter(i -> name.charAt(i) == '.')
        .mapToObj(i -> name.substring(i + 1));
  }

  /** A target relative to a network, or else unchanged. */
  static String relative(String target, String network) {
    String name = network.toLowerCase(Locale.ROOT);
    return Stream.of("." + name + "." + Zone.DOMAIN, "." + name)
        .filter(target::endsWith)
        .findFirst()
        .map(suffix -> target.substring(0, target.length() - suffix.length()))
        .orElse(target);
  }
}
