package io.weft.overlay.planner;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Decides which of a network's endpoints holds each address and MAC, one key at a time. */
final class Claims {
  private record Claim(PlacedEndpoint by, boolean present, long fence) {}

  /** A present host first, then the higher fence, then the lower IDs: the same on every host. */
  private static final Comparator<Claim> STRONGEST_FIRST =
      Comparator.comparing(Claim::present)
          .thenComparingLong(Claim::fence)
          .reversed()
          .thenComparing(Claim::by, PlacedEndpoint.ORDER);

  private final LocalNetwork network;
  private final TreeMap<IpAddress, List<PlacedEndpoint>> byIp = new TreeMap<>();
  private final Map<MacAddress, List<PlacedEndpoint>> byMac = new LinkedHashMap<>();
  private final Set<IpAddress> dirtyIps = new TreeSet<>();
  private final Set<MacAddress> dirtyMacs = new TreeSet<>();
  private final Map<IpAddress, List<Finding>> ipFindings = new TreeMap<>();
  private final Map<MacAddress, List<Finding>> macFindings = new TreeMap<>();
  private PersistentMap<InetAddress, PlacedEndpoint> holders =
      PersistentMap.empty(AddressOrder.BY_OCTETS);

  Claims(LocalNetwork network) {
    this.network = network;
  }

  void update(PlacedEndpoint placed, boolean added) {
    for (InetAddress address : placed.endpoint().ips()) {
      IpAddress ip = IpAddress.of(address);
      update(byIp, ip, placed, added);
      dirtyIps.add(ip);
    }
    update(byMac, placed.endpoint().mac(), placed, added);
    dirtyMacs.add(placed.endpoint().mac());
  }

  private static <K> void update(
      Map<K, List<PlacedEndpoint>> index, K key, PlacedEndpoint placed, boolean added) {
    List<PlacedEndpoint> claimants = new ArrayList<>(index.getOrDefault(key, List.of()));
    int at = Collections.binarySearch(claimants, placed, PlacedEndpoint.ORDER);
    if (added && at < 0) {
      claimants.add(-at - 1, placed);
    } else if (!added && at >= 0) {
      claimants.remove(at);
    }
    if (claimants.isEmpty()) {
      index.remove(key);
    } else {
      index.put(key, List.copyOf(claimants)); // half the size of an ArrayList
    }
  }

  void leaseChanged(IpPrefix block) {
    dirtyIps.addAll(byIp.subMap(block.base(), true, block.last(), true).keySet());
  }

  /** Reports each MAC whose holder, or whose holder's addresses, may have changed. */
  void resolve(HostPlan hosts, BiConsumer<MacAddress, Optional<PlacedEndpoint>> holder) {
    dirtyIps.forEach(ip -> resolveIp(hosts, ip));
    dirtyIps.clear();
    dirtyMacs.forEach(mac -> holder.accept(mac, resolveMac(hosts, mac)));
    dirtyMacs.clear();
  }

  PersistentMap<InetAddress, PlacedEndpoint> holders() {
    return holders;
  }

  void addFindingsTo(List<Finding> findings) {
    ipFindings.values().forEach(findings::addAll);
    macFindings.values().forEach(findings::addAll);
  }

  private void resolveIp(HostPlan hosts, IpAddress ip) {
    List<Finding> found = new ArrayList<>();
    List<Claim> valid = new ArrayList<>();
    for (PlacedEndpoint placed : byIp.getOrDefault(ip, List.of())) {
      dirtyMacs.add(placed.endpoint().mac());
      fence(hosts, placed, ip, found::add)
          .ifPresent(fence -> valid.add(claim(hosts, placed, fence)));
    }
    Optional<PlacedEndpoint> holder =
        strongest(
            valid,
            (winner, loser) ->
                found.add(
                    new Finding.AddressConflict(
                        network.id(),
                        ip,
                        winner.host(),
                        winner.endpoint().id(),
                        loser.host(),
                        loser.endpoint().id())));
    holders = holders.with(ip.toInetAddress(), holder.orElse(null));
    ipFindings.compute(ip, (_, _) -> found.isEmpty() ? null : found);
  }

  private Optional<PlacedEndpoint> resolveMac(HostPlan hosts, MacAddress mac) {
    List<Finding> found = new ArrayList<>();
    List<Claim> valid = new ArrayList<>();
    for (PlacedEndpoint placed : byMac.getOrDefault(mac, List.of())) {
      placed.endpoint().ips().stream()
          .flatMapToLong(ip -> fence(hosts, placed, IpAddress.of(ip), _ -> {}).stream())
          .max()
          .ifPresent(
              fence -> valid.add(claim(hosts, placed, Math.max(fence, placed.endpoint().fence()))));
    }
    Optional<PlacedEndpoint> holder =
        strongest(
            valid,
            (winner, loser) ->
                found.add(
                    new Finding.MacConflict(
                        network.id(),
                        mac,
                        winner.host(),
                        winner.endpoint().id(),
                        loser.host(),
                        loser.endpoint().id())));
    macFindings.compute(mac, (_, _) -> found.isEmpty() ? null : found);
    return holder;
  }

  /** The fence of a valid claim. The registry's lease overrides what its holder reports. */
  private OptionalLong fence(
      HostPlan hosts, PlacedEndpoint placed, IpAddress ip, Consumer<Finding> invalid) {
    EndpointRecord endpoint = placed.endpoint();
    if (network.excludes(ip)) {
      invalid.accept(new Finding.OutsideNetwork(placed.host(), endpoint.id(), ip));
      return OptionalLong.empty();
    }
    Lease lease = hosts.input().registry().leaseAt(network.id(), ip).orElse(null);
    if (lease != null && lease.holder().equals(placed.host())) {
      return OptionalLong.of(lease.fence());
    }
    if (lease != null && lease.state() == LeaseState.LEASED) {
      invalid.accept(
          new Finding.ForeignClaim(
              placed.host(), endpoint.id(), ip, lease.holder(), lease.fence()));
      return OptionalLong.empty();
    }
    return OptionalLong.of(endpoint.fence());
  }

  private static Claim claim(HostPlan hosts, PlacedEndpoint placed, long fence) {
    return new Claim(placed, Objects.requireNonNull(hosts.route(placed.host())).present(), fence);
  }

  private static Optional<PlacedEndpoint> strongest(
      List<Claim> claims, BiConsumer<PlacedEndpoint, PlacedEndpoint> conflict) {
    claims.sort(STRONGEST_FIRST);
    for (int i = 1; i < claims.size(); i++) {
      conflict.accept(claims.getFirst().by(), claims.get(i).by());
    }
    return claims.isEmpty() ? Optional.empty() : Optional.of(claims.getFirst().by());
  }
}
