package io.weft.overlay.agent.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RemoteEndpoints;
import io.weft.overlay.endpoint.AddressRelease;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The lines of a confirmation request: {@code ID LABELS}, or {@code free|gone NETWORK ADDRESS}. */
final class OwnerClaims {
  /**
   * Claims that the address has no holder in the plan. That suffices for a release, since the next
   * owner is checked too.
   */
  private static final String FREE = "free";

  /**
   * Claims that the address is free, and that the rules have no former owner of it either. An older
   * peer refuses this, so held frames expire.
   */
  private static final String GONE = "gone";

  private OwnerClaims() {}

  /**
   * The claim for an endpoint. It includes a digest of the labels, which can change under one ID.
   */
  static String of(EndpointRecord endpoint) {
    return endpoint.id() + " " + new LabelSelector(endpoint.labels()).id();
  }

  /** Claims that each address of a former record has its current local owner, or none. */
  static Stream<String> ofAddresses(
      EndpointRecord former, NodeId self, List<NetworkEndpoints> plan) {
    return former.ips().stream()
        .map(ip ->
            holder(plan, former.networkId(), ip)
                .filter(holder -> holder.host().equals(self))
                .map(holder -> of(holder.endpoint()))
                .findAny()
                .orElse(line(GONE, former.networkId(), ip)));
  }

  /** Claims nothing once the address has a new owner, whose own confirmation covers it. */
  static Stream<String> ofRelease(AddressRelease release, List<NetworkEndpoints> plan) {
    InetAddress ip = release.address().toInetAddress();
    return holder(plan, release.networkId(), ip).findAny().isPresent()
        ? Stream.empty()
        : Stream.of(line(FREE, release.networkId(), ip));
  }

  private static String line(String kind, String networkId, InetAddress ip) {
    return String.join(" ", kind, networkId, ip.getHostAddress());
  }

  /**
   * Whether a plan agrees with a claim by {@code host}, which describes its unfiltered record.
   *
   * @param inherits whether an address that the plan lacks may still have a former owner's access
   */
  static boolean holds(
      String claim,
      NodeId host,
      ClusterContext cluster,
      List<NetworkEndpoints> plan,
      boolean inherits) {
    String[] words = claim.split(" ", 3);
    if (words.length == 3 && words[0].equals(FREE)) {
      return isFree(plan, words[1], words[2]);
    }
    if (words.length == 3 && words[0].equals(GONE)) {
      return !inherits && isFree(plan, words[1], words[2]);
    }
    RemoteEndpoints records = cluster.directory().endpoints();
    EndpointRecord endpoint = records.claimed(host).get(words[0]);
    if (endpoint == null || !claim.equals(of(endpoint))) {
      return false;
    }
    // The addresses of a record outside its worker's scope must have no holder. If the replica
    // merely lacks the lease, a former owner's record could still arrive and take the address.
    EndpointRecord admitted = records.known().of(host).get(endpoint.id());
    if (admitted == null && inherits) {
      return false;
    }
    PlacedEndpoint owner = admitted == null ? null : new PlacedEndpoint(host, admitted);
    return plan.stream()
        .filter(network -> network.id().equals(endpoint.networkId()))
        .allMatch(network ->
            (owner != null || isLeased(endpoint, host, cluster.replica().view()))
                && endpoint.ips().stream()
                    .allMatch(ip -> Objects.equals(owner, network.holders().get(ip))));
  }

  private static boolean isFree(List<NetworkEndpoints> plan, String networkId, String address) {
    try {
      return holder(plan, networkId, IpAddress.parse(address).toInetAddress()).findAny().isEmpty();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static boolean isLeased(EndpointRecord endpoint, NodeId host, RegistryView registry) {
    return endpoint.ips().stream()
        .map(ip -> registry.leaseAt(endpoint.networkId(), IpAddress.of(ip)))
        .allMatch(lease -> lease.isPresent() && lease.get().holder().equals(host));
  }

  private static Stream<PlacedEndpoint> holder(
      List<NetworkEndpoints> plan, String networkId, InetAddress ip) {
    return plan.stream()
        .filter(network -> network.id().equals(networkId))
        .map(network -> network.holders().get(ip))
        .filter(Objects::nonNull);
  }
}
