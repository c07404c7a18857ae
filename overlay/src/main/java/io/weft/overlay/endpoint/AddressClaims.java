package io.weft.overlay.endpoint;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Network;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Remembers which container had which address. Claims only order the choice among the free
 * addresses of this host's leases, so a wrong or lost one cannot break INV-IPAM-1 or INV-IPAM-2.
 */
final class AddressClaims {
  private static final int MAX_IDLE = 1024;
  private static final int MAX_REMOVED = 128;
  private static final Comparator<AddressClaim> NEWEST_FIRST =
      Comparator.comparingLong(AddressClaim::sequence).reversed();

  private final Predicate<AddressClaim> inUse;
  private PersistentMap<String, AddressClaim> claims;
  private long sequence;

  AddressClaims(PersistentMap<String, AddressClaim> stored, Predicate<AddressClaim> inUse) {
    this.inUse = inUse;
    claims = stored;
    sequence = stored.values().stream().mapToLong(AddressClaim::sequence).max().orElse(0);
  }

  PersistentMap<String, AddressClaim> all() {
    return claims;
  }

  /** The claims on addresses that no endpoint has, newest first. */
  List<AddressClaim> idle(String networkId) {
    return matching(c -> c.networkId().equals(networkId) && !inUse.test(c));
  }

  /** The addresses that the request's container had, best match first. */
  List<IpAddress> preferred(Network network, EndpointRequest.Allocate request) {
    if (!request.owner().isPlugin()) {
      return request.preferred();
    }
    Claimant claimant = Claimant.ofPlugin(request.owner(), request.metadata().name());
    List<AddressClaim> idle = idle(network.id());
    return Stream.concat(
            idle.stream().filter(c -> c.claimant().hasIdOf(claimant)),
            idle.stream().filter(c -> c.claimant().hasNameOf(claimant)))
        .map(AddressClaim::address)
        .toList();
  }

  /** The addresses of stopped containers, longest stopped first. */
  List<IpAddress> stopped(Network network) {
    return idle(network.id()).reversed().stream()
        .filter(c -> !c.claimant().isRemoved())
        .map(AddressClaim::address)
        .toList();
  }

  /**
   * Whether a stopped Docker container has a claim in the block. Only Docker reports removals, so
   * other runtimes' claims would keep a block forever.
   */
  boolean keeps(Network network, IpPrefix block) {
    return idle(network.id()).stream()
        .filter(c -> c.claimant().runtime() == Owner.Kind.DOCKER && !c.claimant().isRemoved())
        .anyMatch(c -> block.contains(c.address()));
  }

  /** Records the container's address. One that it displaced gets its former address instead. */
  void claim(String networkId, IpAddress address, Claimant claimant) {
    AddressClaim displaced = claims.get(AddressClaim.key(networkId, address));
    if (displaced != null && displaced.claimant().equals(claimant)) {
      return;
    }
    Predicate<Claimant> same = c -> c.hasIdOf(claimant) || (c.isRemoved() && c.hasNameOf(claimant));
    for (AddressClaim former : matching(c -> same.test(c.claimant()))) {
      if (former.networkId().equals(networkId) && former.address().isIpv6() == address.isIpv6()) {
        claims = claims.without(former.key());
        if (displaced != null
            && !displaced.claimant().fixed()
            && !same.test(displaced.claimant())) {
          put(former.by(displaced.claimant()));
        }
      }
    }
    put(new AddressClaim(networkId, address, claimant, ++sequence));
  }

  void released(LocalEndpoint endpoint) {
    String networkId = endpoint.record().networkId();
    for (InetAddress ip : endpoint.record().ips()) {
      IpAddress address = IpAddress.of(ip);
      if (endpoint.owner().isPlugin()) {
        claim(networkId, address, Claimant.ofPlugin(endpoint.owner(), endpoint.record().name()));
      }
      AddressClaim claim = claims.get(AddressClaim.key(networkId, address));
      if (claim != null) {
        put(new AddressClaim(networkId, address, claim.claimant(), ++sequence));
      }
    }
    trim(inUse.negate(), MAX_IDLE);
  }

  /**
   * Records a container's removal. Its claims keep its name, for a replacement container, until the
   * addresses are allocated again.
   */
  void removed(Claimant container) {
    for (AddressClaim claim : matching(c -> c.claimant().hasIdOf(container))) {
      Claimant name = new Claimant(container.runtime(), "", container.name());
      claims = claims.with(claim.key(), claim.claimant().fixed() ? null : claim.by(name));
    }
    trim(c -> c.claimant().isRemoved(), MAX_REMOVED);
  }

  private void trim(Predicate<AddressClaim> which, int limit) {
    if (claims.size() > limit) {
      matching(which).stream().skip(limit).forEach(c -> claims = claims.without(c.key()));
    }
  }

  private List<AddressClaim> matching(Predicate<AddressClaim> which) {
    return claims.values().stream().filter(which).sorted(NEWEST_FIRST).toList();
  }

  private void put(AddressClaim claim) {
    claims = claims.with(claim.key(), claim);
  }
}
