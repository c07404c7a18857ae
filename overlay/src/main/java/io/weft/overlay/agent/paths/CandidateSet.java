package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.paths.proto.CandidateOffer;
import io.weft.overlay.agent.paths.proto.UdpAddress;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The candidates for one peer. Each keeps its history for as long as it stays in the set. */
final class CandidateSet {
  private static final int MAX_LEARNED = 2;

  private final ClusterContext cluster;
  private final NodeId peer;
  private final Candidate home;
  private final Deque<Candidate> learned = new ArrayDeque<>();
  private final List<Candidate> offered = new ArrayList<>();
  private List<Candidate> all = List.of();

  CandidateSet(ClusterContext cluster, NodeId peer, Candidate home) {
    this.cluster = cluster;
    this.peer = peer;
    this.home = home;
  }

  List<Candidate> all() {
    return all;
  }

  /** Returns whether any address is new. */
  boolean offered(CandidateOffer offer) {
    offered.clear();
    addOffered(Candidate.Kind.LOCAL, offer.getLocal());
    offer.getObservedList().stream()
        .limit(OwnAddresses.MAX_OBSERVED)
        .forEach(address -> addOffered(Candidate.Kind.REFLEXIVE, address));
    return offered.stream().anyMatch(candidate -> all.stream().noneMatch(candidate::sameAs));
  }

  private void addOffered(Candidate.Kind kind, UdpAddress encoded) {
    PeerAddress address = ProbeTransport.decode(encoded);
    if (address != null && address.hasFamilyOf(cluster.context().options.address().ip())) {
      offered.add(Candidate.udp(kind, address));
    }
  }

  /** Adds the source of one of the peer's probes (peer-reflexive in ICE); true if it is new. */
  boolean learn(PeerAddress source) {
    Candidate candidate = Candidate.udp(Candidate.Kind.REFLEXIVE, source);
    boolean known = learned.removeIf(candidate::sameAs) || all.stream().anyMatch(candidate::sameAs);
    learned.addFirst(candidate);
    if (learned.size() > MAX_LEARNED) {
      learned.removeLast();
    }
    return !known;
  }

  /**
   * Rebuilds the set.
   *
   * @param inUse these stay while they are permitted, even if nothing suggests them any more
   * @param fallbacks whether to include the TLS link and, with {@code relays}, relayed routes
   */
  void refresh(List<Candidate> inUse, boolean fallbacks, boolean relays) {
    List<Candidate> wanted = new ArrayList<>(inUse);
    wanted.add(home);
    wanted.add(
        Candidate.udp(
            Candidate.Kind.REFLEXIVE,
            dialled(cluster, peer, Objects.requireNonNull(home.address))));
    wanted.addAll(offered);
    wanted.addAll(learned);
    if (fallbacks) {
      wanted.add(Candidate.link());
    }
    if (fallbacks && relays) {
      cluster
          .routing()
          .routes(peer)
          .forEach(route -> wanted.add(Candidate.relayed(route.relays())));
    }
    List<Candidate> next = new ArrayList<>();
    for (Candidate candidate : wanted) {
      if (isPermitted(candidate) && Candidate.filter(next, candidate::sameAs).isEmpty()) {
        List<Candidate> known = Candidate.filter(all, candidate::sameAs);
        next.add(known.isEmpty() ? candidate : known.getFirst());
      }
    }
    all = next;
  }

  /** The peer's advertised ESP socket; null if the peer is unknown or does not encrypt. */
  static @Nullable PeerAddress home(ClusterContext cluster, NodeId peer) {
    HostRecord host = cluster.directory().host(peer);
    return host == null || host.driver() == DriverKind.CLEAR
        ? null
        : new PeerAddress(host.vtep(), host.espPort());
  }

  /** The peer's ESP port where its links are dialled, such as a cloud host's public address. */
  static PeerAddress dialled(ClusterContext cluster, NodeId peer, PeerAddress home) {
    return cluster
        .directory()
        .member(peer)
        .map(member ->
            new PeerAddress(cluster.links().dialAddress(peer, member.address()).ip(), home.port()))
        .orElse(home);
  }

  private boolean isPermitted(Candidate candidate) {
    return cluster
        .routing()
        .directAllowed(candidate.isRelayed() ? candidate.relays.getFirst() : peer);
  }
}
