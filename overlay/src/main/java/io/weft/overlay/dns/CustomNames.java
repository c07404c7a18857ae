package io.weft.overlay.dns;

import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpPort;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.RegistryView;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An immutable index of the records and forwarded zones that admins gave one network. */
public final class CustomNames {
  /**
   * The records of a name or wildcard.
   *
   * @param suffix what this form of the name adds to the one that the admin wrote
   */
  record Node(List<ZoneRecord> records, String suffix) {
    boolean hasAddresses() {
      return records.stream().anyMatch(ZoneRecord.Address.class::isInstance);
    }
  }

  /** A zone. Without servers, it is either blocked or left to the client's usual servers. */
  record Forward(List<IpPort> servers, boolean blocked) {}

  private final String domain;
  private final List<DnsRecordSet> sets;
  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, Forward> zones = new TreeMap<>();
  private final Map<String, Boolean> hostLocal = new TreeMap<>();
  private final Map<InetAddress, String> reverse = new TreeMap<>(AddressOrder.BY_OCTETS);
  private final Set<String> parents = new TreeSet<>();

  public CustomNames(String network, List<DnsRecordSet> sets) {
    domain = network + "." + Zone.DOMAIN;
    this.sets = sets;
    sets.forEach(this::add);
    new TreeMap<>(nodes)
        .forEach((name, node) -> {
          for (String suffix : List.of("." + network, "." + domain)) {
            nodes.putIfAbsent(name + suffix, new Node(node.records(), suffix));
          }
        });
    for (String name : nodes.keySet()) {
      for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
        parents.add(name.substring(dot + 1));
      }
    }
  }

  /** Indexes a network's custom names; null if it has none. */
  public static @Nullable CustomNames of(RegistryView registry, String network) {
    List<DnsRecordSet> sets = registry.dnsRecords(network);
    return sets.isEmpty() ? null : new CustomNames(network, sets);
  }

  /** The record sets that this indexes. */
  public List<DnsRecordSet> sets() {
    return sets;
  }

  private void add(DnsRecordSet set) {
    switch (set.type()) {
      case FORWARD ->
          zones.put(
              set.name(),
              new Forward(set.servers(), set.values().contains(DnsRecordSet.NO_SERVERS)));
      case SCOPE -> hostLocal.put(set.name(), set.values().contains(DnsRecordSet.HOST_SCOPE));
      case A, AAAA -> {
        for (InetAddress ip : set.addresses()) {
          add(set, new ZoneRecord.Address(ip));
          if (!set.name().startsWith("*.") && !ip.isAnyLocalAddress() && !ip.isLoopbackAddress()) {
            reverse.putIfAbsent(ip, qualify(set.name()));
          }
        }
      }
      case MX, PTR, NS, SOA, CAA, NAPTR, RR ->
          set.data(this::qualify).forEach(d -> add(set, new ZoneRecord.Raw(d.code(), d.wire())));
      case CNAME -> add(set, new ZoneRecord.Cname(qualify(set.target())));
      case TXT -> set.values().forEach(text -> add(set, new ZoneRecord.Txt(text)));
      case SRV -> {
        for (DnsRecordSet.Srv srv : set.services()) {
          String target = qualify(srv.target());
          add(set, new ZoneRecord.Srv(srv.priority(), srv.weight(), srv.port(), target, List.of()));
        }
      }
    }
  }

  private void add(DnsRecordSet set, ZoneRecord record) {
    nodes.computeIfAbsent(set.name(), _ -> new Node(new ArrayList<>(), "")).records().add(record);
  }

  /**
   * Appends this network's domain to a target without a dot, regardless of the client's other
   * networks.
   */
  private String qualify(String target) {
    String full = target + "." + domain;
    return target.contains(".") || !DomainNames.isValid(full) ? target : full;
  }

  @Nullable Node node(String name) {
    return nodes.get(name);
  }

  Map<String, Forward> zones() {
    return zones;
  }

  /** The first name that has this address in an A or AAAA record. */
  @Nullable String nameOf(InetAddress address) {
    return reverse.get(address);
  }

  /** Whether the longest declaration that matches the name gives it the scope of a host. */
  boolean isHostLocal(String name) {
    if (hostLocal.isEmpty()) {
      return false;
    }
    Boolean local = hostLocal.get(name);
    for (int dot = name.indexOf('.'); local == null && dot >= 0; dot = name.indexOf('.', dot + 1)) {
      local = hostLocal.get("*" + name.substring(dot));
    }
    return local != null && local;
  }

  boolean hasNamesBelow(String name) {
    return parents.contains(name);
  }
}
