package io.weft.overlay.endpoint;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.ip.IpAddress;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This host's endpoints in every stage, and their durable copy. */
final class EndpointTable {
  private final EndpointHost host;
  private final AddressRing ring;
  private final Detachments detachments;
  private final TreeMap<String, LocalEndpoint> byId = new TreeMap<>();
  private boolean releaseAsked;

  EndpointTable(EndpointHost host, LocalState stored, AddressRing ring, Detachments detachments) {
    this.host = host;
    this.ring = ring;
    this.detachments = detachments;
    this.releaseAsked = stored.releaseAsked();
    stored.endpoints().forEach(this::put);
  }

  @Nullable LocalEndpoint get(String id) {
    return byId.get(id);
  }

  @Nullable LocalEndpoint of(Owner owner) {
    return byId.values().stream().filter(e -> e.owner().equals(owner)).findFirst().orElse(null);
  }

  void put(LocalEndpoint endpoint) {
    byId.put(endpoint.record().id(), endpoint);
  }

  void remove(LocalEndpoint endpoint) {
    byId.remove(endpoint.record().id());
  }

  List<LocalEndpoint> all() {
    return List.copyOf(byId.values());
  }

  List<LocalEndpoint> published() {
    return byId.values().stream().filter(e -> e.stage().isPublished()).toList();
  }

  /** Includes released endpoints whose interfaces may still exist (INV-IPAM-1). */
  List<EndpointRecord> inUse() {
    return Stream.concat(byId.values().stream(), detachments.all().stream())
        .map(LocalEndpoint::record)
        .toList();
  }

  SortedSet<IpAddress> taken(Network network) {
    TreeSet<IpAddress> taken = new TreeSet<>();
    inUse().forEach(record -> addTaken(network, record, taken));
    return taken;
  }

  private static void addTaken(Network network, EndpointRecord record, SortedSet<IpAddress> taken) {
    if (record.networkId().equals(network.id())) {
      record.ips().forEach(ip -> taken.add(IpAddress.of(ip)));
    }
  }

  boolean releaseAsked() {
    return releaseAsked;
  }

  void releaseAsked(boolean asked) {
    if (asked != releaseAsked) {
      releaseAsked = asked;
      save();
    }
  }

  void save() {
    host.save(state());
  }

  LocalState state() {
    return new LocalState(all(), ring.lastGiven(), releaseAsked);
  }
}
