package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.paths.proto.CandidateOffer;
import io.weft.overlay.agent.paths.proto.CircuitSetup;
import io.weft.overlay.agent.paths.proto.ProbeRequest;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.path.PathStatus;
import io.weft.overlay.path.SelectedPath;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.UdpWish;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.TunnelPath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Probes the candidates for one peer, and makes two selections: the path of this host's own tunnel,
 * and the direct hop for circuits that pass through the peer. A healthy tunnel has no session.
 */
final class PathSession {
  private static final long LINGER_MILLIS = 15_000;
  private static final long OFFER_MILLIS = 30_000;

  /** What a session needs from the rest of the host. */
  interface Environment {
    /** The best direct transport to a host, which is then kept alive for a while. */
    @Nullable Neighbour hopTo(NodeId host, boolean urgent);

    /** The outbound SPIs of the tunnel, in use or about to be; empty if there is none. */
    List<Integer> spis(NodeId peer);

    /** Whether there is reason to doubt that the advertised address is reachable. */
    boolean isDoubtful(NodeId peer);

    CircuitSetup nextSetup(List<Integer> spis);

    void discoverAddresses();

    void expectDetour(NodeId peer);

    /** The session changed outside a call from its owner. */
    void changed(NodeId peer);
  }

  /** The path in the plan. A relayed one is exactly what its last setup confirmed. */
  private record InUse(Candidate candidate, Neighbour firstHop, List<Integer> spis) {}

  private final Cluster cluster;
  private final HostContext context;
  private final Environment environment;
  private final ProbeTransport transport;
  private final NodeId peer;
  private final PeerAddress homeAddress;
  private final Candidate home;
  private final CandidateSet candidates;
  private final Selection hop;
  private final Selection path;
  private final ProbeSchedule schedule;
  private final HomeEvidence evidence;
  private InUse inUse;
  private long confirmedSequence;
  private boolean peerDetours;
  private boolean peerHasDetoured;
  private boolean translated;
  private boolean poor;
  private long neededUntilNanos = Long.MIN_VALUE;
  private long requestedUntilNanos = Long.MIN_VALUE;
  private long offerNanos = Long.MIN_VALUE;

  PathSession(
      Cluster cluster,
      Environment environment,
      ProbeTransport transport,
      NodeId peer,
      PeerAddress homeAddress) {
    this.cluster = cluster;
    context = cluster.context();
    this.environment = environment;
    this.transport = transport;
    this.peer = peer;
    this.homeAddress = homeAddress;
    home = Candidate.udp(Candidate.Kind.HOME, homeAddress);
    candidates = new CandidateSet(cluster, peer, home);
    hop = new Selection(home);
    path = new Selection(home);
    schedule = new ProbeSchedule(context);
    evidence = new HomeEvidence(context);
    inUse = direct(home);
  }

  private InUse direct(Candidate candidate) {
    return new InUse(candidate, new Neighbour(peer, candidate.address), List.of());
  }

  PeerAddress homeAddress() {
    return homeAddress;
  }

  ProbeSchedule schedule() {
    return schedule;
  }

  /** Keeps the session for this host's sake. */
  void need() {
    neededUntilNanos = context.inMillis(LINGER_MILLIS);
  }

  /** Keeps the session for the peer's sake, which is not passed back to the peer. */
  void requested() {
    requestedUntilNanos = context.inMillis(LINGER_MILLIS);
  }

  private boolean isNeeded() {
    return context.now() < neededUntilNanos || (hasTunnel() && !isDefault());
  }

  boolean isExpired() {
    return !isNeeded() && context.now() >= requestedUntilNanos;
  }

  private boolean hasTunnel() {
    return !environment.spis(peer).isEmpty();
  }

  /** Whether this end cannot use the tunnel's default path. */
  boolean detours() {
    return inUse.candidate() != home
        || cluster.directory().isAliased(peer)
        || !cluster.routing().directAllowed(peer)
        || needsNatMapping();
  }

  /**
   * A restarted peer forgets its detour, but this host's NAT still calls for it. After this host's
   * own restart, a translated probe shows the same: UDP passes, but raw ESP would not (INV-NET-4).
   */
  private boolean needsNatMapping() {
    return (peerHasDetoured || (translated && usesRawEsp()))
        && cluster.routing().behindNat(context.self)
        && !cluster.routing().behindNat(peer);
  }

  private boolean usesRawEsp() {
    HostRecord host = cluster.directory().host(peer);
    UdpWish configured = context.options.alwaysUdp() ? UdpWish.ALWAYS : UdpWish.NONE;
    return host != null
        && host.usesRawEspWith(
            context.options.address().ip(), context.options.driver(), configured);
  }

  boolean isDefault() {
    return !detours() && !peerDetours;
  }

  void peerDetours(boolean detour) {
    peerHasDetoured |= detour;
    if (detour) {
      environment.expectDetour(peer);
    }
    if (detour != peerDetours) {
      peerDetours = detour;
      schedule.burst();
    }
  }

  void tunnelMeasured(PathStatus status) {
    poor = status.poor();
    if (evidence.update(status)) {
      search();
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
    if (!isVerified() || !cluster.routing().directAllowed(inUse.firstHop().id())) {
      schedule.burst();
    }
  }

  /** A restarted peer must hear of a detour before it uses its new keys. */
  void linkUp() {
    if (!isDefault()) {
      transport.offer(peer, detours(), false);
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
      transport.offer(peer, detours(), true);
      schedule.soon();
    }
  }

  void heardFrom(PeerAddress source) {
    if (candidates.learn(source)) {
      schedule.burst();
    }
  }

  /** Returns to the default path at both ends' agreement, without evidence that it works. */
  void retryHome() {
    path.select(context.now(), home, "retrying IP protocol 50");
    inUse = direct(home);
    peerDetours = false;
    evidence.reset();
    need();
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
    boolean plausible =
        tunnel
            && inUse.candidate().tls
            && cluster.links().directLink(peer) >= 0
            && !environment.isDoubtful(peer);
    if (evidence.retryDue(plausible)) {
      transport.retryHome(peer);
      retryHome();
      schedule.skip();
      return;
    }
    boolean fine = hasCleanUdp() && (!tunnel || (path.current().isUdp() && !evidence.isSilent()));
    candidates.refresh(List.of(hop.current(), path.current()), !fine || poor, tunnel);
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
    schedule.roundSent(fine, isChallenged());
  }

  private boolean isChallenged() {
    return hop.isChallenged() || path.isChallenged();
  }

  private void punch() {
    environment.discoverAddresses();
    if (isNeeded()) {
      context.bus.publish(new Signal.NeedLink(peer));
    }
    if (context.now() >= offerNanos && transport.offer(peer, detours(), !isNeeded())) {
      offerNanos = context.inMillis(OFFER_MILLIS);
    }
  }

  private void probe(Candidate candidate, boolean mutual) {
    ProbeHistory.Sample sample = candidate.history.sent(context.now());
    Neighbour first =
        candidate.isRelayed()
            ? environment.hopTo(candidate.relays.getFirst(), evidence.isSilent())
            : new Neighbour(peer, candidate.address);
    if (first == null) {
      return;
    }
    ProbeRequest.Builder request =
        transport
            .requestTo(candidate.relays, peer)
            .setMutual(mutual)
            .setUrgent(evidence.isSilent())
            .setDetour(detours());
    if (candidate.isRelayed() && candidate == path.current() && hasTunnel()) {
      request.setSetup(environment.nextSetup(environment.spis(peer)));
    }
    CircuitSetup setup = request.getSetup();
    transport.request(
        first,
        request,
        response -> {
          candidate.history.answered(sample, context.now());
          candidate.tls = response.getTls();
          if (!candidate.isUdp()) {
            environment.expectDetour(peer);
          }
          if (candidate == home) {
            PeerAddress observed = ProbeTransport.decode(response.getObserved());
            translated = observed != null && !observed.ip().equals(context.options.address().ip());
          }
          if (setup.getSequence() > confirmedSequence && candidate == path.current()) {
            confirmedSequence = setup.getSequence();
            use(new InUse(candidate, first, setup.getSpiList()));
          }
          evidence.peerResponded();
          peerDetours(response.getDetour());
          select();
          environment.changed(peer);
        });
  }

  private void select() {
    boolean challenged = isChallenged();
    Candidate before = path.current();
    hop.update(context.now(), Candidate.filter(candidates.all(), c -> !c.isRelayed()));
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
    // Where the default path has answered path probes before, their loss is evidence enough.
    return hasTunnel()
        && (!isDefault()
            || home.history.samples() > 0
            || environment.isDoubtful(peer)
            || evidence.permitsFailoverTo(candidate));
  }

  private void use(InUse next) {
    if (next.candidate() != inUse.candidate()) {
      need();
      schedule.burst();
    }
    inUse = next;
  }

  Neighbour hop() {
    return new Neighbour(peer, hop.current().address);
  }

  /** Whether the path in use is known to work. */
  boolean isVerified() {
    return inUse.candidate().history.works(context.now());
  }

  /** Whether every relay on the path, if any, knows this SPI. */
  boolean forwards(int spi) {
    return !inUse.candidate().isRelayed() || inUse.spis().contains(spi);
  }

  TunnelPath tunnelPath() {
    // Without a link this drops the frames, which must not leave a confined region directly.
    if (!cluster.routing().directAllowed(inUse.firstHop().id())) {
      return new Neighbour(peer, null).hop();
    }
    return isDefault() ? TunnelPath.HOME : inUse.firstHop().hop();
  }

  SelectedPath selected() {
    Candidate candidate = inUse.candidate();
    return new SelectedPath(
        homeAddress.ip(),
        candidate.relays.stream().map(cluster.directory()::nameOf).toList(),
        candidate == home ? null : inUse.firstHop().udp(),
        candidate.tls);
  }

  String reason() {
    return path.reason();
  }
}
