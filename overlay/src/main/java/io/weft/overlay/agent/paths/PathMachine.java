package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.tunnelhealth.SelectedPath;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of the path to one peer. It changes only in {@link #advance} and {@link #close}, and
 * depends on nothing but their arguments. design/paths.md has the diagram.
 */
final class PathMachine {
  private static final int MAX_TRANSITIONS = 16;

  /** The mode, the next hop for the data plane, and the path as the operator sees it. */
  record State(PathMode mode, TunnelPath path, SelectedPath selected) {}

  private final NodeId peer;
  private final List<PathTransition> transitions = new ArrayList<>();
  private State state;

  PathMachine(NodeId peer, InetAddress home) {
    this.peer = peer;
    state = atHome(PathMode.CLOSED, home, null);
  }

  /**
   * Moves a tunnel that has keys to the path that the evidence calls for.
   *
   * @param home the peer's advertised address
   * @param probed null while nothing is probed
   * @param source where the peer's frames come from; null for its advertised address
   */
  void advance(
      long nowNanos, InetAddress home, @Nullable ProbeResult probed, @Nullable PeerAddress source) {
    State next =
        probed != null && (probed.needsDetour() || probed.peerNeedsDetour())
            ? onDetour(home, probed)
            : atHome(source == null ? PathMode.UDP : PathMode.ROAMED, home, source);
    if (!next.equals(state)) {
      enter(nowNanos, next, reasonFor(next, probed, source));
    }
  }

  /** Ends a detour, since no probes keep it alive any more. */
  void close(long nowNanos, String reason) {
    if (state.mode().isDetour()) {
      enter(nowNanos, atHome(PathMode.CLOSED, state.selected().home(), null), reason);
    }
  }

  private static State atHome(PathMode mode, InetAddress home, @Nullable PeerAddress source) {
    return new State(
        mode,
        new TunnelPath.Home(source == null ? null : source.socketAddress()),
        SelectedPath.direct(home));
  }

  private State onDetour(InetAddress home, ProbeResult probed) {
    PeerAddress nextHop = probed.kind() == Candidate.Kind.HOME ? null : probed.firstHop().udp();
    var selected = new SelectedPath(home, probed.relays(), nextHop, probed.tls());
    // A confined host has no direct link to the peer, so that hop drops the frames.
    return probed.confined()
        ? new State(PathMode.BLOCKED, new Neighbour(peer, null).hop(), selected)
        : new State(probed.kind().detour, probed.firstHop().hop(), selected);
  }

  private String reasonFor(State next, @Nullable ProbeResult probed, @Nullable PeerAddress source) {
    if (probed != null && !next.selected().describe().equals(state.selected().describe())) {
      return probed.reason();
    }
    return switch (next.mode()) {
      case BLOCKED -> "region confinement forbids the first hop";
      case PINNED ->
          probed != null && probed.needsDetour()
              ? "the peer shares its address with another host"
              : "the peer left the default path";
      case ROAMED -> "its frames come from " + source;
      case CLOSED, UDP, PUNCHED, RELAYED, TLS ->
          switch (state.mode()) {
            case CLOSED -> "the tunnel has new keys";
            case BLOCKED -> "region confinement allows the first hop";
            case PINNED -> "both ends can use the default path";
            case ROAMED -> "its frames no longer come from another address";
            case UDP, PUNCHED, RELAYED, TLS -> "the first hop changed";
          };
    };
  }

  private void enter(long nowNanos, State next, String reason) {
    transitions.add(
        new PathTransition(
            nowNanos, state.mode(), next.mode(), next.selected().describe(), reason));
    if (transitions.size() > MAX_TRANSITIONS) {
      transitions.removeFirst();
    }
    state = next;
  }

  State state() {
    return state;
  }

  /** The latest changes, oldest first. */
  List<PathTransition> transitions() {
    return List.copyOf(transitions);
  }
}
