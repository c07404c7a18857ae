package io.weft.overlay.planner;

import io.weft.linux.ip.AddressOrder;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.Encapsulation;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tunnels, one for each handle.
 *
 * @param tunnels sorted by address
 * @param addresses the host records of the peers that have a tunnel and get frames
 * @param workers the peers that have a scope, by their tunnel's address
 */
record TunnelPlan(
    List<DesiredTunnel> tunnels,
    SortedMap<NodeId, HostRecord> addresses,
    Map<InetAddress, PlannedPeer> workers) {

  /** A peer that should have a tunnel, with the record that says where it ends. */
  private record Candidate(PlannedPeer peer, HostRecord host) {
    boolean present() {
      return peer.present();
    }

    /** A worker chooses its own address, and must not displace another host's tunnel with it. */
    boolean trusted() {
      return peer.scope() == null || peer.alias() != null;
    }
  }

  private static final Comparator<Candidate> STRONGEST_FIRST =
      Comparator.comparing(Candidate::trusted)
          .thenComparing(Candidate::present)
          .thenComparing(c -> c.peer().generation())
          .reversed()
          .thenComparing(c -> c.peer().id());

  static TunnelPlan of(PlannerInput input, List<PlannedPeer> peers, List<Finding> findings) {
    SortedMap<InetAddress, Candidate> byAddress = new TreeMap<>(AddressOrder.BY_OCTETS);
    for (PlannedPeer peer : peers) {
      HostRecord host = peer.host();
      if (host == null || !(peer.present() || !peer.keys().isEmpty())) {
        continue;
      }
      if (peer.handle(host).equals(input.localVtep())) {
        findings.add(new Finding.SharedTunnelAddress(host.vtep(), input.self(), peer.id()));
        continue;
      }
      Candidate candidate = new Candidate(peer, host);
      byAddress.merge(peer.handle(host), candidate, (a, b) -> stronger(a, b, findings));
    }
    List<DesiredTunnel> tunnels = new ArrayList<>();
    SortedMap<NodeId, HostRecord> addresses = new TreeMap<>();
    Map<InetAddress, PlannedPeer> workers = new LinkedHashMap<>();
    for (Candidate candidate : byAddress.values()) {
      if (candidate.peer().scope() != null) {
        workers.put(candidate.peer().handle(candidate.host()), candidate.peer());
      }
      tunnels.add(tunnel(input, candidate, findings));
      if (candidate.peer().carries()) {
        addresses.put(candidate.peer().id(), candidate.host());
      }
    }
    return new TunnelPlan(tunnels, addresses, workers);
  }

  /**
   * Picks between two hosts with one tunnel address, identically on every host. A present host
   * wins, then the one that started later, then the lower ID. Start time matters because a
   * reinstalled host responds at its address long before its former identity is declared failed.
   */
  private static Candidate stronger(Candidate a, Candidate b, List<Finding> findings) {
    boolean first = STRONGEST_FIRST.compare(a, b) <= 0;
    Candidate winner = first ? a : b;
    Candidate loser = first ? b : a;
    findings.add(
        new Finding.SharedTunnelAddress(
            winner.host().vtep(), winner.peer().id(), loser.peer().id()));
    return winner;
  }

  private static DesiredTunnel tunnel(
      PlannerInput input, Candidate candidate, List<Finding> findings) {
    HostRecord host = candidate.host();
    InetAddress handle = candidate.peer().handle(host);
    PeerKeys keys = candidate.peer().keys();
    if (!keys.isEmpty() && !handle.equals(keys.madeFor())) {
      findings.add(new Finding.StaleKeys(candidate.peer().id()));
      keys = PeerKeys.NONE;
    }
    Encapsulation encapsulation =
        host.usesRawEspWith(input.localVtep(), input.driver(), input.udp())
            ? Encapsulation.ESP
            : Encapsulation.ESP_IN_UDP;
    return new DesiredTunnel(
        handle,
        host.espPort(),
        encapsulation,
        keys.inbound(),
        keys.outbound(),
        candidate.peer().path());
  }
}
