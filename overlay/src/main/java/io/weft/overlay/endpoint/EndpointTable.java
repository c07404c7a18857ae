package io.weft.overlay.endpoint;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.leases.LeaseCommands.ReturnRange;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.EndpointNamespace;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final EndpointQuota quota;
  private final AddressClaims claims;
  private final UnconfirmedReleases releases;
  private final Map<Owner, LocalEndpoint> byOwner = new LinkedHashMap<>();
  private final Map<String, LocalEndpoint> byDevice = new LinkedHashMap<>();
  private final Map<String, SortedSet<IpAddress>> addressesByNetwork = new TreeMap<>();

  /** The endpoints by name, excluding containers, whose names need not be unique. */
  private final Map<String, LocalEndpoint> byName = new LinkedHashMap<>();

  private PersistentMap<String, LocalEndpoint> byId = PersistentMap.empty();
  private PersistentMap<String, LocalEndpoint> published = PersistentMap.empty();
  private PersistentMap<String, EndpointRecord> records = PersistentMap.empty();
  private PersistentMap<String, EndpointNamespace> namespaces = PersistentMap.empty();
  private final Disclosure disclosure;
  private final RoutedEndpoints routed = new RoutedEndpoints();
  private boolean releaseAsked;
  private List<ReturnRange> returns;

  EndpointTable(EndpointHost host, LocalState stored, AddressRing ring, Detachments detachments) {
    this.host = host;
    this.ring = ring;
    this.disclosure = new Disclosure(host);
    this.quota = new EndpointQuota();
    this.detachments = detachments;
    this.releaseAsked = stored.releaseAsked();
    this.returns = stored.returns();
    this.claims = new AddressClaims(stored.claims(), this::isInUse);
    this.releases = new UnconfirmedReleases(host, stored.releases());
    stored.endpoints().forEach(this::put);
  }

  @Nullable LocalEndpoint get(String id) {
    return byId.get(id);
  }

  @Nullable LocalEndpoint of(Owner owner) {
    return byOwner.get(owner);
  }

  /** The endpoints that a new one could collide with, by device name or by name. */
  List<LocalEndpoint> rivals(String id, String name) {
    return Stream.of(byDevice.get(DeviceNames.port(id)), byName.get(name))
        .filter(Objects::nonNull)
        .toList();
  }

  int size() {
    return byId.size();
  }

  EndpointQuota quota() {
    return quota;
  }

  AddressClaims claims() {
    return claims;
  }

  UnconfirmedReleases releases() {
    return releases;
  }

  private boolean isInUse(AddressClaim claim) {
    SortedSet<IpAddress> held = addressesByNetwork.get(claim.networkId());
    return held != null && held.contains(claim.address());
  }

  void put(LocalEndpoint endpoint) {
    replace(endpoint.record().id(), endpoint);
  }

  void remove(LocalEndpoint endpoint) {
    replace(endpoint.record().id(), null);
  }

  private void replace(String id, @Nullable LocalEndpoint now) {
    LocalEndpoint old = byId.get(id);
    if (old != null) {
      unindex(old);
    }
    if (now != null) {
      index(now);
    }
    quota.replace(old == null ? null : old.record(), now == null ? null : now.record());
    LocalEndpoint visible = now != null && now.stage().isPublished() ? now : null;
    byId = byId.with(id, now);
    published = published.with(id, visible);
    records = records.with(id, visible == null ? null : disclosure.of(visible));
    if (visible == null) {
      disclosure.forget(id);
    }
    namespaces =
        namespaces.with(
            id,
            now != null && now.stage() == Stage.JOINED
                ? new EndpointNamespace(now.netns(), now.mayUseDockerRouter())
                : null);
    routed.replace(id, old, now);
  }

  private void index(LocalEndpoint endpoint) {
    EndpointRecord record = endpoint.record();
    byOwner.put(endpoint.owner(), endpoint);
    byDevice.put(DeviceNames.port(record.id()), endpoint);
    if (endpoint.owner().hasUniqueName()) {
      byName.put(record.name(), endpoint);
    }
    addTaken(record, addressesByNetwork.computeIfAbsent(record.networkId(), _ -> new TreeSet<>()));
  }

  private void unindex(LocalEndpoint endpoint) {
    EndpointRecord record = endpoint.record();
    byOwner.remove(endpoint.owner(), endpoint);
    byDevice.remove(DeviceNames.port(record.id()));
    byName.remove(record.name(), endpoint);
    addressesByNetwork.computeIfPresent(
        record.networkId(),
        (_, addresses) -> {
          record.ips().forEach(ip -> addresses.remove(IpAddress.of(ip)));
          return addresses.isEmpty() ? null : addresses;
        });
  }

  Disclosure disclosure() {
    return disclosure;
  }

  /** Derives the records again, and publishes those that have changed. */
  void disclose() {
    published.forEach((id, endpoint) -> {
      EndpointRecord record = disclosure.of(endpoint);
      if (!record.equals(records.get(id))) {
        records = records.with(id, record);
        host.publish(record);
      }
    });
  }

  List<LocalEndpoint> all() {
    return List.copyOf(byId.values());
  }

  PersistentMap<String, LocalEndpoint> published() {
    return published;
  }

  PersistentMap<String, EndpointRecord> records() {
    return records;
  }

  PersistentMap<String, EndpointNamespace> namespaces() {
    return namespaces;
  }

  RoutedEndpoints routed() {
    return routed;
  }

  /** Includes released endpoints whose interfaces may still exist (INV-IPAM-1). */
  List<EndpointRecord> inUse() {
    return Stream.concat(byId.values().stream(), detachments.all().stream())
        .map(LocalEndpoint::record)
        .toList();
  }

  SortedSet<IpAddress> taken(Network network) {
    SortedSet<IpAddress> held =
        addressesByNetwork.getOrDefault(network.id(), Collections.emptySortedSet());
    if (detachments.all().isEmpty()) {
      return Collections.unmodifiableSortedSet(held);
    }
    TreeSet<IpAddress> taken = new TreeSet<>(held);
    detachments.all().stream()
        .map(LocalEndpoint::record)
        .filter(record -> record.networkId().equals(network.id()))
        .forEach(record -> addTaken(record, taken));
    return taken;
  }

  private static void addTaken(EndpointRecord record, SortedSet<IpAddress> taken) {
    record.ips().forEach(ip -> taken.add(IpAddress.of(ip)));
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

  List<ReturnRange> returns() {
    return returns;
  }

  void returns(List<ReturnRange> pending) {
    if (!pending.equals(returns)) {
      returns = pending;
      save();
    }
  }

  /** Puts and saves an endpoint. If the disk fails, undoes that and refuses the request. */
  boolean commit(LocalEndpoint endpoint, Reply<?> request) {
    String id = endpoint.record().id();
    LocalEndpoint before = get(id);
    put(endpoint);
    save();
    Refusal unsaved = host.unsaved();
    if (unsaved != null) {
      replace(id, before);
      save();
      request.refused(unsaved);
    }
    return unsaved == null;
  }

  void save() {
    host.save(state());
  }

  LocalState state() {
    return new LocalState(
        byId, ring.lastGiven(), releaseAsked, returns, claims.all(), releases.all());
  }
}
