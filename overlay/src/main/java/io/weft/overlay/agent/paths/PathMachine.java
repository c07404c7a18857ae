package io.weft.overlay.agent.paths;

import io.weft.gossip.IpText;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.UdpPeers;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.overlay.tunnelhealth.SelectedPath;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Encapsulation;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides how frames reach one peer. Inputs update the evidence, {@link #advance} derives the next
 * {@link PathMode} from it, and only {@link #enter} changes the path.
 */
final class PathMachine {
  private static final int MAX_TRANSITIONS = 16;

  /** This host's request for UDP, in its host record. The tunnel uses UDP while either has one. */
  private enum UdpRequest {
    NONE,
    ACTIVE,
    /** UDP has failed, so the peer's request is not echoed. */
    WITHDRAWN
  }

  private record State(PathMode mode, TunnelPath path, SelectedPath selected) {}

  final NodeId peer;
  final PathEvidence evidence;
  private final ClusterContext cluster;
  private final HostContext context;
  private final Routing routing;
  private final PathMachines host;
  private final List<PathTransition> transitions = new ArrayList<>();
  private HostRecord record;
  private State state;
  private UdpRequest request = UdpRequest.NONE;
  private String requestReason = "";
  private @Nullable PathProber prober;

  PathMachine(ClusterContext cluster, PathMachines host, NodeId peer, HostRecord record) {
    this.cluster = cluster;
    context = cluster.context();
    routing = cluster.routing();
    this.host = host;
    this.peer = peer;
    this.record = record;
    evidence = new PathEvidence(context);
    state = atHome(PathMode.CLOSED);
  }

  /** Echoes the peer's request for UDP, so that the choice survives a restart of either end. */
  void recordChanged(HostRecord next) {
    boolean moved = !next.vtep().equals(record.vtep());
    if (moved || next.espPort() != record.espPort()) {
      stopProbing("the peer's address changed");
    }
    record = next;
    if (moved || !canUseRawEsp()) {
      evidence.forgetNat();
      if (request == UdpRequest.ACTIVE) {
        request(UdpRequest.NONE, "the peer's address or configuration changed");
      }
    }
    boolean requested = record.udp().with().contains(context.options.address().ip());
    if (!requested && request == UdpRequest.WITHDRAWN) {
      request = UdpRequest.NONE;
    } else if (requested && request == UdpRequest.NONE && canUseRawEsp()) {
      natFound("it reports a NAT or firewall between itself and this host");
    }
  }

  /** Takes the source of authentic gossip that did not come from the advertised address. */
  void gossipFrom(InetAddress source) {
    if (!canUseRawEsp() || request == UdpRequest.ACTIVE) {
      return;
    }
    if (isNatKnown()) {
      evidence.forgetNat(); // a detour crosses that NAT without replacing the keys
    } else if (cluster.directory().isAt(peer, record.vtep()) && evidence.confirmsNat(source)) {
      natFound("its gossip comes from " + IpText.of(source) + ", not " + IpText.of(record.vtep()));
    }
  }

  /**
   * Whether any host at either end's address reports a NAT. A request for UDP and its echo name
   * addresses, so they would interrupt the tunnels of all hosts that share one (INV-NET-4).
   */
  private boolean isNatKnown() {
    return routing.behindNat(context.self)
        || isBehindNat(record.vtep())
        || isBehindNat(context.options.address().ip());
  }

  private boolean isBehindNat(InetAddress address) {
    return cluster.directory().hostIndex().at(address).stream().anyMatch(routing::behindNat);
  }

  private void natFound(String sign) {
    evidence.forgetNat();
    request(UdpRequest.ACTIVE, sign + "; using ESP in UDP");
    context.event("nat-found", cluster.directory().nameOf(peer), requestReason);
  }

  /** A tunnel that stays down alternates its encapsulation, so a wrong guess is not permanent. */
  void tunnelMeasured(PathStatus status, long report) {
    if (prober != null && evidence.update(status)) {
      prober.search();
    }
    WatchedPeer watched = status.peer();
    boolean udp = watched.encapsulation() == Encapsulation.ESP_IN_UDP;
    if (status.state() == PathState.DOWN
        && watched.member() == MemberState.ALIVE
        && routing.hasDirectPath(peer)
        && watched.path().equals(SelectedPath.direct(watched.address()))
        && evidence.confirmsOutage(
            status, report, cluster.links().directLink(peer), host.isExchangingKeys(peer))
        // A link outlasts a short partition, so only path probes show that other traffic passed.
        && (udp || prober == null || (evidence.isSilenceConfirmed() && prober.isVerified()))
        && canUseRawEsp()
        && udp == requestsUdp()) {
      if (udp) {
        request(UdpRequest.WITHDRAWN, "ESP in UDP does not pass; trying IP protocol 50");
      } else {
        request(UdpRequest.ACTIVE, "IP protocol 50 does not pass; using ESP in UDP");
      }
      context.event("esp-fallback", watched.name(), requestReason);
    }
  }

  private void request(UdpRequest next, String reason) {
    request = next;
    requestReason = reason;
    host.udpRequestsChanged();
  }

  boolean requestsUdp() {
    return request == UdpRequest.ACTIVE;
  }

  private boolean canUseRawEsp() {
    return context.options.driver() == DriverKind.KERNEL
        && !context.options.alwaysUdp()
        && record.driver() == DriverKind.KERNEL
        && !record.udp().equals(UdpPeers.ALWAYS);
  }

  private boolean usesRawEsp(UdpPeers own) {
    return canUseRawEsp()
        && record.usesRawEspWith(context.options.address().ip(), DriverKind.KERNEL, own);
  }

  /** Whether frames could go as IP protocol 50 under the current keys. */
  boolean permitsRawEsp() {
    return usesRawEsp(host.udpPeers()) && !needsExplicitHop();
  }

  /**
   * Whether the tunnel may fail over to this candidate. Tunnel probes overrule lost UDP probes,
   * because a firewall may pass only IP protocol 50.
   */
  boolean permitsFailoverTo(Candidate other) {
    return !isDefault()
        || host.isDoubtful(peer)
        || (evidence.isSilent()
            && (!other.tls || !usesRawEsp(host.udpPeers()) || evidence.isSilenceConfirmed()));
  }

  /** Whether this end cannot use the default path, as announced to the peer. */
  boolean detours() {
    return prober != null && (!prober.best().candidate().isAdvertised() || needsExplicitHop());
  }

  boolean isDefault() {
    return prober == null || (!detours() && prober.peerPath() != PathProber.PeerPath.DETOUR);
  }

  private boolean needsExplicitHop() {
    return cluster.directory().isAliased(peer) || !routing.directAllowed(peer) || needsNatMapping();
  }

  /**
   * Whether this host's NAT requires a detour. A restarted peer forgets its detour, but this host's
   * NAT still calls for it. After this host's own restart, a translated probe shows the same: UDP
   * passes, but raw ESP would not (INV-NET-4). An untranslated probe overrules the records, because
   * a restarted peer behind the same NAT does not report that NAT at first.
   */
  private boolean needsNatMapping() {
    return prober != null
        && (prober.peerPath() != PathProber.PeerPath.DEFAULT
            || (prober.isTranslated() && usesRawEsp(UdpPeers.NONE)))
        && !prober.isUntranslated()
        && routing.behindNat(context.self)
        && !routing.behindNat(peer);
  }

  /** The peer's prober; null while the tunnel is healthy and on its default path. */
  @Nullable PathProber prober() {
    return prober;
  }

  PathProber startProbing(ProbeTransport transport) {
    if (prober == null) {
      prober = new PathProber(cluster, host, transport, this);
    }
    return prober;
  }

  void stopProbing(String reason) {
    prober = null;
    evidence.update(null);
    if (mode().isDetour()) {
      enter(atHome(PathMode.CLOSED), reason);
    }
  }

  /**
   * Makes the transitions that the evidence calls for, in a tunnel that has keys.
   *
   * @param source where the peer's frames come from; null for the advertised address
   */
  void advance(@Nullable PeerAddress source) {
    State next = target();
    boolean roams = next.mode() == PathMode.UDP && source != null;
    boolean stays = next.mode().isDetour() ? next.equals(state) : next.mode() == mode();
    if (!stays && !(roams && mode() == PathMode.ROAMED)) {
      String was = state.selected().describe();
      String now = next.selected().describe();
      if (prober != null && !now.equals(was)) {
        enter(next, prober.reason());
        context.event(
            "path-changed",
            cluster.directory().nameOf(peer),
            "now %s, was %s: %s".formatted(now, was, transitions.getLast().reason()));
      } else {
        enter(next, reasonFor(next.mode()));
      }
    }
    if (roams) {
      var path = new TunnelPath.Home(Objects.requireNonNull(source).socketAddress());
      if (!path.equals(state.path())) {
        enter(new State(PathMode.ROAMED, path, next.selected()), "its frames come from " + source);
      }
    }
  }

  private State target() {
    State home = atHome(usesRawEsp(host.udpPeers()) ? PathMode.ESP : PathMode.UDP);
    if (prober == null) {
      return home;
    }
    Candidate best = prober.best().candidate();
    Neighbour first = prober.best().firstHop();
    // Raw ESP never roams, so it need not wait for the peer to end its own detour.
    if (isDefault() || (best.kind == Candidate.Kind.ESP && permitsRawEsp())) {
      return home;
    }
    // A restarted peer accepts the SA that it inherited only as raw ESP (INV-NET-4).
    if (mode() == PathMode.ESP && !detours() && host.isExchangingKeys(peer)) {
      return home;
    }
    var selected =
        new SelectedPath(
            record.vtep(),
            best.relays.stream().map(cluster.directory()::nameOf).toList(),
            best.isAdvertised() ? null : first.udp(),
            best.tls);
    // A confined host has no direct link to the peer, so that hop drops the frames.
    return routing.directAllowed(first.id())
        ? new State(best.kind.detour, first.hop(), selected)
        : new State(PathMode.BLOCKED, new Neighbour(peer, null).hop(), selected);
  }

  private State atHome(PathMode mode) {
    return new State(mode, TunnelPath.HOME, SelectedPath.direct(record.vtep()));
  }

  /** Explains a transition that no change of candidate caused. */
  private String reasonFor(PathMode next) {
    if (next == PathMode.BLOCKED) {
      return "region confinement forbids the first hop";
    }
    if (next == PathMode.PINNED) {
      return detours() ? "a NAT is in between" : "the peer left the default path";
    }
    return switch (mode()) {
      case CLOSED -> requestsUdp() ? requestReason : "the tunnel has new keys";
      case BLOCKED -> "region confinement allows the first hop";
      case PINNED -> "both ends can use the default path";
      case PUNCHED, RELAYED, TLS -> "the first hop changed";
      case ROAMED, ESP, UDP -> {
        if (mode() == PathMode.ROAMED && next == PathMode.UDP) {
          yield "its frames no longer come from another address";
        }
        yield requestsUdp() == (next == PathMode.UDP) && !requestReason.isEmpty()
            ? requestReason
            : "a host record changed the encapsulation";
      }
    };
  }

  private void enter(State next, String reason) {
    if (next.mode().needsResponse()
        && (prober == null || prober.best().candidate().history.samples() == 0)) {
      throw new IllegalStateException("no probe has confirmed the path " + next);
    }
    transitions.add(
        new PathTransition(context.now(), mode(), next.mode(), next.selected().describe(), reason));
    if (transitions.size() > MAX_TRANSITIONS) {
      transitions.removeFirst();
    }
    if (!next.path().equals(state.path()) || next.mode().isDetour() != mode().isDetour()) {
      context.peerChanged(peer);
    }
    state = next;
  }

  PeerAddress home() {
    return new PeerAddress(record.vtep(), record.espPort());
  }

  PathMode mode() {
    return state.mode();
  }

  TunnelPath path() {
    return state.path();
  }

  SelectedPath selected() {
    return state.selected();
  }

  List<PathTransition> transitions() {
    return List.copyOf(transitions);
  }
}
