package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.paths.proto.CandidateOffer;
import io.weft.overlay.agent.paths.proto.CircuitSetup;
import io.weft.overlay.agent.paths.proto.ProbeRequest;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.security.identity.NodeId;
import java.util.List;

/**
 * Probes and ranks the candidates for one peer's {@link PathMachine}, and finds the best direct hop
 * for circuits that pass through the peer.
 */
final class PathProber {
  private static final long LINGER_MILLIS = 15_000;
  private static final long OFFER_MILLIS = 30_000;

  /** This many consecutive misses mean that UDP is blocked, and not just lossy. */
  private static final int BLOCKED_MISSES = 12;

  /** The path that the peer has announced for its own sending direction. */
  enum PeerPath {
    DEFAULT,
    DETOUR,
    RETURNED
  }

  /** The best usable candidate. A relayed one is exactly what its last setup confirmed. */
  record Best(Candidate candidate, Neighbour firstHop, List<Integer> spis) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final PathMachines host;
  private final ProbeTransport transport;
  private final NodeId peer;
  private final PathMachine machine;
  private final Candidate home;
  private final CandidateSet candidates;
  private final Selection hop;
  private final Selection path;
  private final ProbeSchedule schedule;
  private final PathEvidence evidence;
  private Best best;
  private long confirmedSequence;
  private PeerPath peerPath = PeerPath.DEFAULT;
  private boolean translated;
  private long neededUntilNanos = Long.MIN_VALUE;
  private long requestedUntilNanos = Long.MIN_VALUE;
  private long offerNanos = Long.MIN_VALUE;

  PathProber(
      ClusterContext cluster, PathMachines host, ProbeTransport transport, PathMachine machine) {
    this.cluster = cluster;
    context = cluster.context();
    this.host = host;
    this.transport = transport;
    this.machine = machine;
    peer = machine.peer;
    home = Candidate.udp(Candidate.Kind.HOME, machine.home());
    candidates = new CandidateSet(cluster, peer, home);
    hop = new Selection(home);
    path = new Selection(home);
    schedule = new ProbeSchedule(context);
    evidence = machine.evidence;
    best = direct(home);
  }

  private Best direct(Candidate candidate) {
    PeerAddress address = candidate.isAdvertised() ? home.address : candidate.address;
    return new Best(candidate, new Neighbour(peer, address), List.of());
  }

  ProbeSchedule schedule() {
    return schedule;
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
    return context.now() < neededUntilNanos || (hasTunnel() && !machine.isDefault());
  }

  boolean isExpired() {
    return !isNeeded() && context.now() >= requestedUntilNanos;
  }

  private boolean hasTunnel() {
    return !host.spis(peer).isEmpty();
  }

  PeerPath peerPath() {
    return peerPath;
  }

  /** Whether the peer sees this host's probes come from an unadvertised address. */
  boolean isTranslated() {
    return translated;
  }

  /** Whether the peer sees this host's probes come from its advertised address. */
  boolean isUntranslated() {
    return !translated && home.history.samples() > 0;
  }

  void peerDetours(boolean detour) {
    if (detour) {
      host.expectDetour(peer);
    }
    if (detour != (peerPath == PeerPath.DETOUR)) {
      peerPath = detour ? PeerPath.DETOUR : PeerPath.RETURNED;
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
    if (!machine.isDefault()) {
      transport.offer(peer, machine.detours(), false);
    }
    searchIfIndirect();
  }

  void offered(CandidateOffer offer) {
    if (candidates.offered(offer)) {
      schedule.burst();
    }
    peerDetours(offer.getDetour());
    if (!offer.getAnswer()) {
      requested();
      transport.offer(peer, machine.detours(), true);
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
  void round() {
    if (!cluster.routing().isPresent(peer)) {
      schedule.skip();
      return;
    }
    boolean tunnel = hasTunnel();
    boolean fine = hasCleanUdp() && (!tunnel || (path.current().isUdp() && !evidence.isSilent()));
    candidates.refresh(
        List.of(hop.current(), path.current()),
        !fine || evidence.isPoor(),
        tunnel,
        tunnel && probesRawEsp());
    select();
    boolean punch =
        !hasCleanUdp()
            && home.history.misses(context.now()) > 0
            && cluster.routing().directAllowed(peer);
    if (punch) {
      punch();
    }
    boolean mutual = isNeeded() && (punch || hop.current() != home);
    candidates.all().forEach(candidate -> probe(candidate, mutual));
    if (path.current().isUdp() && path.current().history.isMerelyLossy(context.now())) {
      schedule.endSearch(); // steady loss would otherwise restart the search again and again
    }
    schedule.roundSent(fine, isChallenged());
  }

  /** Whether to probe raw ESP. A firewall that drops UDP may still pass IP protocol 50. */
  private boolean probesRawEsp() {
    return !path.current().isUdp()
        && machine.permitsRawEsp()
        && (path.current().kind == Candidate.Kind.ESP
            || (home.history.misses(context.now()) >= BLOCKED_MISSES
                && cluster.links().directLink(peer) >= 0
                && !host.isDoubtful(peer)));
  }

  private boolean isChallenged() {
    return hop.isChallenged() || path.isChallenged();
  }

  private void punch() {
    host.discoverAddresses();
    if (isNeeded()) {
      context.bus.publish(new Signal.NeedLink(peer));
    }
    if (context.now() >= offerNanos && transport.offer(peer, machine.detours(), !isNeeded())) {
      offerNanos = context.inMillis(OFFER_MILLIS);
    }
  }

  private void probe(Candidate candidate, boolean mutual) {
    ProbeHistory.Sample sample = candidate.history.sent(context.now(), context.budget.stretch());
    Neighbour first =
        candidate.isRelayed()
            ? host.hopTo(candidate.relays.getFirst(), evidence.isSilent())
            : new Neighbour(peer, candidate.address);
    if (first == null) {
      return;
    }
    ProbeRequest.Builder request =
        transport
            .requestTo(candidate.relays, peer)
            .setMutual(mutual)
            .setUrgent(evidence.isSilent())
            .setDetour(machine.detours())
            .setResumesDetour(candidate.isRelayed() && host.resumesDetour(peer));
    if (candidate.isRelayed() && candidate == path.current() && hasTunnel()) {
      request.setSetup(host.nextSetup(host.spis(peer)));
    }
    CircuitSetup setup = request.getSetup();
    transport.request(
        first,
        request,
        response -> {
          candidate.history.answered(sample, context.now());
          candidate.tls = response.getTls();
          if (!candidate.isUdp()) {
            host.expectDetour(peer);
          }
          if (candidate == home) {
            PeerAddress observed = ProbeTransport.decode(response.getObserved());
            translated = observed != null && !observed.ip().equals(context.options.address().ip());
          }
          if (setup.getSequence() > confirmedSequence && candidate == path.current()) {
            confirmedSequence = setup.getSequence();
            circuitConfirmed(new Best(candidate, first, setup.getSpiList()));
          }
          evidence.peerResponded();
          peerDetours(response.getDetour());
          select();
          host.changed(peer);
        });
  }

  /**
   * Switches to a circuit unless the keys changed while its setup was in flight. Its relays would
   * drop frames with the new SPI until the next setup lists it (INV-SEC-3).
   */
  private void circuitConfirmed(Best circuit) {
    if (circuit.spis().containsAll(host.spis(peer))) {
      use(circuit);
    } else {
      schedule.soon();
    }
  }

  private void select() {
    boolean challenged = isChallenged();
    Candidate before = path.current();
    hop.update(context.now(), Candidate.filter(candidates.all(), Candidate::isHop));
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
    if (candidate == path.current()) {
      return true;
    }
    // The old SA may be one that a restarted peer inherited, and can accept only on this path.
    if (machine.isDefault() && home.history.works(context.now()) && host.isExchangingKeys(peer)) {
      return false;
    }
    if (candidate.isUdp()) {
      return true;
    }
    if (context.budget.isLate() && machine.isDefault()) {
      return hasTunnel()
          && (host.isDoubtful(peer)
              || evidence.isSilenceConfirmed()); // it may have shed the responses
    }
    // Where the default path has answered path probes before, their loss is evidence enough.
    return hasTunnel() && (home.history.samples() > 0 || machine.permitsFailoverTo(candidate));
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

  Best best() {
    return best;
  }

  String reason() {
    return path.reason();
  }
}
