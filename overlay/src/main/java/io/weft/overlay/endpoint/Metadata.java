package io.weft.overlay.endpoint;

import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.PortRange;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The attributes of an endpoint that policies and DNS use.
 *
 * @param aliases further DNS names
 * @param ports what it listens on, for SRV records
 */
public record Metadata(
    String name, SortedMap<String, String> labels, List<String> aliases, List<PortRange> ports) {
  private static final int NAME_DIGITS = 12;

  /** Copies the collections. */
  public Metadata {
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    aliases = List.copyOf(aliases);
    ports = List.copyOf(ports);
  }

  /** Metadata with only a name, taken from the ID's first digits. */
  public static Metadata anonymous(String id) {
    return new Metadata(
        id.substring(0, Math.min(NAME_DIGITS, id.length())), new TreeMap<>(), List.of(), List.of());
  }

  /** The metadata in a record. */
  public static Metadata of(EndpointRecord record) {
    return new Metadata(record.name(), record.labels(), record.aliases(), record.ports());
  }

  EndpointRecord applyTo(EndpointRecord r) {
    return new EndpointRecord(
        r.id(),
        name,
        r.networkId(),
        r.vni(),
        r.ips(),
        r.mac(),
        labels,
        r.fence(),
        aliases,
        ports,
        r.allowedAddresses(),
        r.gateway());
  }
}
