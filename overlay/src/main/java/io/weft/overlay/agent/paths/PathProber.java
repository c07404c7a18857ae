package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.paths.proto.CandidateOffer;
import io.weft.overlay.agent.paths.proto.CircuitSetup;
import io.weft.overlay.agent.paths.proto.ProbeRequest;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.time.Deadline;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Probes and ranks the candidate paths to one peer; {@link #result} says what it has found. It also
 * finds the best direct hop for circuits that pass through the peer.
 */
final class PathProber {
  private static final long LINGER_MILLIS = 15_000;
  private static final long OFFER_MILLIS = 30_000;

  /**
   * How long a tunnel must stay silent after its peer's agent has responded, to confirm an outage.
   */
  private static final long SILENCE_MILLIS = 5_000;

  /** The best usable candidate. A relayed one is exactly what its last setup confirmed. */
  private record Best(Candidate candidate, Neighbour firstHop, List<Integer> spis) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final ProbeTransport transport;
  private final DefaultPathRisk risk;
  final NodeId peer;
  private final Candidate home;
  private final CandidateSet candidates;
  private final Selection hop;
  private final Selection path;
  final ProbeSchedule schedule;
  private Best best;
  private long confirmedSequence;
  private boolean peerNeedsDetour;

  /** The latest results of the probes inside the tunnel. */
  private @Nullable PathStatus tunnelStatus;

  private @Nullable Deadline silenceConfirmed;
  private long neededUntilNanos = Long.MIN_VALUE;
  private long requestedUntilNanos = Long.MIN_VALUE;
  private long offerNanos = Long.MIN_VALUE;

  PathProber(DefaultPathRisk risk, ProbeTransport transport, NodeId peer, PeerAddress advertised) {
    this.risk = risk;
    this.transport = transport;
    this.peer = peer;
    cluster = risk.cluster();
    context = cluster.context();
    home = Candidate.udp(Candidate.Kind.HOME, advertised);
    candidates = new CandidateSet(cluster, peer, home);
    hop = new Selection(home);
    path = new Selection(home);
    schedule = new ProbeSchedule(context);
    best = direct(home);
  }

  PeerAddress home() {
    return Objects.requireNonNull(home.address);
  }

  ProbeResult result() {
    Candidate candidate = best.candidate();
    return new ProbeResult(
        candidate.kind,
        best.firstHop(),
        candidate.relays.stream().map(cluster.directory()::nameOf).toList(),
        candidate.tls,
        !cluster.routing().directAllowed(best.firstHop().id()),
        needsDetour(),
        peerNeedsDetour,
        path.reason());
  }

  /** Whether this end cannot use the default path. */
  boolean needsDetour() {
    return best.candidate() != home
        || cluster.directory().isAliased(peer)
        || !cluster.routing().directAllowed(peer);
  }

  boolean eitherEndNeedsDetour() {
    return needsDetour() || peerNeedsDetour;
  }

  void measured(PathStatus status) {
    boolean wasSilent = isSilent();
    tunnelStatus = status;
    if (!isSilent()) {
      silenceConfirmed = null;
    } else if (!wasSilent) {
      search();
    }
  }

  private boolean isSilent() {
    return tunnelStatus != null && tunnelStatus.silent();
  }

  private List<Integer> spis() {
    return risk.tunnels().outboundSpis(peer);
  }

  private Best direct(Candidate candidate) {
    return new Best(candidate, new Neighbour(peer, candidate.address), List.of());
  }

  /** Keeps probing, because this host needs a path. */
  void need() {
    neededUntilNanos = context.inMillis(LINGER_MILLIS);
  }

  /** Keeps probing at the peer's request, without echoing that request. */
  void requested() {
    requestedUntilNanos = context.inMillis(LINGER_MILLIS);
  }

  private boolean isNeeded() {
    return context.now() < neededUntilNanos || (hasTunnel() && eitherEndNeedsDetour());
  }

  boolean isExpired() {
    return !isNeeded() && context.now() >= requestedUntilNanos;
  }

  private boolean hasTunnel() {
    return !spis().isEmpty();
  }

  void peerAnnounced(boolean detour) {
    if (detour != peerNeedsDetour) {
      peerNeedsDetour = detour;
      schedule.burst();
    }
  }

  /** Probes quickly, and has the peer do the same if that fails. */
  void search() {
    offerNanos = Long.MIN_VALUE;
    schedule.burst();
  }

  /** As {@link #search}, unless the direct path is fine. */
  void searchIfIndirect() {
    if (!hasCleanUdp()) {
      search();
    }
  }

  void routesChanged() {
    if (!isVerified() || !cluster.routing().directAllowed(best.firstHop().id())) {
      schedule.burst();
    }
  }

  /**
   * Announces any detour on the new link, since a restarted peer must learn of it before using its
   * new keys.
   */
  void linkUp() {
    if (eitherEndNeedsDetour()) {
      transport.offer(peer, needsDetour(), false);
    }
    searchIfIndirect();
  }

  void offered(CandidateOffer offer) {
    if (candidates.offered(offer)) {
      schedule.burst();
    }
    peerAnnounced(offer.getDetour());
    if (!offer.getAnswer()) {
      requested();
      transport.offer(peer, needsDetour(), true);
      schedule.soon();
    }
  }

  void heardFrom(PeerAddress source) {
    if (candidates.learn(source)) {
      schedule.burst();
    }
  }

  private boolean hasCleanUdp() {
    return hop.current().isUdp() && hop.current().history.isClean(context.now());
  }

  /** Sends one probe on every candidate at once, so that their results are comparable. */
  void round(BiFunction<NodeId, Boolean, @Nullable Neighbour> hopToRelay) {
    if (!cluster.routing().isPresent(peer)) {
      schedule.skip();
      return;
    }
    boolean tunnel = hasTunnel();
    boolean fine = hasCleanUdp() && (!tunnel || (path.current().isUdp() && !isSilent()));
    boolean poor = tunnelStatus != null && tunnelStatus.poor() && !context.budget.isLate();
    candidates.refresh(List.of(hop.current(), path.current()), !fine || poor, tunnel);
    select();
    boolean punch = isPunching();
    if (punch) {
      punch();
    }
    boolean mutual = isNeeded() && (punch || hop.current() != home);
    for (Candidate candidate : candidates.all()) {
      candidate.firstHop =
          candidate.isRelayed()
              ? hopToRelay.apply(candidate.relays.getFirst(), isSilent())
              : new Neighbour(peer, candidate.address);
      probe(candidate, mutual);
    }
    if (path.current().isUdp() && path.current().history.isMerelyLossy(context.now())) {
      schedule.endSearch(); // steady loss would otherwise restart the search again and again
    }
    schedule.roundSent(fine, isChallenged());
  }

  private boolean isChallenged() {
    return hop.isChallenged() || path.isChallenged();
  }

  /** Whether the advertised address fails, and no other address works well yet. */
  boolean isPunching() {
    return !hasCleanUdp()
        && home.history.misses(context.now()) > 0
        && cluster.routing().directAllowed(peer)
        && cluster.routing().isPresent(peer);
  }

  private void punch() {
    if (isNeeded()) {
      context.bus.publish(new Signal.NeedLink(peer));
    }
    if (context.now() >= offerNanos && transport.offer(peer, needsDetour(), !isNeeded())) {
      offerNanos = context.inMillis(OFFER_MILLIS);
    }
  }

  private void probe(Candidate candidate, boolean mutual) {
    ProbeHistory.Sample sample = candidate.history.sent(context.now(), context.budget.stretch());
    Neighbour first = candidate.firstHop;
    if (first == null) {
      return;
    }
    ProbeRequest.Builder request =
        transport
            .requestTo(candidate.relays, peer)
            .setMutual(mutual)
            .setUrgent(isSilent())
            .setDetour(needsDetour());
    if (candidate.isRelayed() && candidate == path.current() && hasTunnel()) {
      request.setSetup(transport.nextSetup(spis()));
    }
    CircuitSetup setup = request.getSetup();
    transport.request(
        first,
        request,
        response -> {
          candidate.history.answered(sample, context.now());
          candidate.tls = response.getTls();
          if (setup.getSequence() > confirmedSequence && candidate == path.current()) {
            confirmedSequence = setup.getSequence();
            circuitConfirmed(new Best(candidate, first, setup.getSpiList()));
          }
          if (isSilent() && silenceConfirmed == null) {
            silenceConfirmed = context.timeout(SILENCE_MILLIS);
          }
          peerAnnounced(response.getDetour());
          select();
        });
  }

  /**
   * Switches to a circuit unless the keys changed while its setup was in flight. Its relays would
   * drop frames with the new SPI until the next setup lists it (INV-SEC-3).
   */
  private void circuitConfirmed(Best circuit) {
    if (circuit.spis().containsAll(spis())) {
      use(circuit);
    } else {
      schedule.soon();
    }
  }

  private void select() {
    boolean challenged = isChallenged();
    Candidate before = path.current();
    hop.update(
        context.now(), Candidate.filter(candidates.all(), candidate -> !candidate.isRelayed()));
    path.update(context.now(), Candidate.filter(candidates.all(), this::isEligible));
    Candidate selected = path.current();
    if (!selected.isRelayed()) {
      use(direct(selected));
    } else if (selected != before) {
      probe(selected, true);
      schedule.burst();
      if (!before.isRelayed() && before.history.misses(context.now()) > 0) {
        cluster.links().suspect(peer);
      }
    }
    if (!challenged && isChallenged()) {
      schedule.soon();
    }
  }

  private boolean isEligible(Candidate candidate) {
    if (candidate == path.current() || candidate.isUdp()) {
      return true;
    }
    if (!hasTunnel()) {
      return false;
    }
    if (eitherEndNeedsDetour() || risk.isDoubtful(peer)) {
      return true;
    }
    // A host that is running late may have shed the responses itself.
    return context.budget.isLate()
        ? silenceConfirmed != null && context.passed(silenceConfirmed)
        : home.history.samples() > 0 || isSilent();
  }

  private void use(Best next) {
    if (next.candidate() != best.candidate()) {
      need();
      schedule.burst();
    }
    best = next;
  }

  Neighbour hop() {
    return new Neighbour(peer, hop.current().address);
  }

  /** Whether the path in use is known to work. */
  boolean isVerified() {
    return best.candidate().history.works(context.now());
  }

  /** Whether every relay on the path, if any, knows this SPI. */
  boolean forwards(int spi) {
    return !best.candidate().isRelayed() || best.spis().contains(spi);
  }
}
