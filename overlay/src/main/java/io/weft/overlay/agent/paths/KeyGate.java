package io.weft.overlay.agent.paths;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds a new outbound SA back until its tunnel has a path whose relays know the SPI, since frames
 * under it would be lost until then (INV-SEC-3). Keys wait for paths; paths never wait for keys.
 */
final class KeyGate {
  /** How long new keys wait for a path before they try the default one. */
  private static final long HOLD_MILLIS = 4_000;

  /** The wait on a detour, where the old keys may still work and the new ones would not. */
  private static final long DETOUR_HOLD_MILLIS = 60_000;

  private final HostContext context;
  private final DefaultPathRisk risk;
  private final TunnelController tunnels;
  private final PeerPaths paths;

  /** The peers whose new outbound SA is held, and since when. */
  private final Map<NodeId, Long> held = new LinkedHashMap<>();

  KeyGate(DefaultPathRisk risk, PeerPaths paths) {
    this.risk = risk;
    this.paths = paths;
    context = risk.cluster().context();
    tunnels = risk.tunnels();
  }

  /**
   * Returns whether the peer's new outbound SA must wait, and if so starts the search for a path.
   */
  boolean holds(NodeId peer) {
    if (isFirstKey(peer) && risk.isDoubtful(peer)) {
      paths.open(peer);
    }
    if (isReady(peer)) {
      return false;
    }
    paths
        .find(peer)
        .ifPresent(prober -> {
          prober.need();
          prober.search();
        });
    held.putIfAbsent(peer, context.now());
    return true;
  }

  private boolean isFirstKey(NodeId peer) {
    return tunnels.keys(peer).outbound() == null;
  }

  private boolean isReady(NodeId peer) {
    PathProber prober = paths.find(peer).orElse(null);
    if (prober == null) {
      return true;
    }
    boolean needsProof =
        isFirstKey(peer) && (risk.isDoubtful(peer) || prober.eitherEndNeedsDetour());
    return (!needsProof || prober.isVerified())
        && tunnels.outboundSpis(peer).stream().allMatch(prober::forwards);
  }

  void runDue() {
    for (var entries = held.entrySet().iterator(); entries.hasNext(); ) {
      Map.Entry<NodeId, Long> entry = entries.next();
      if (isReady(entry.getKey()) || context.now() >= releaseNanos(entry)) {
        entries.remove();
        tunnels.releaseOutbound(entry.getKey());
      }
    }
  }

  boolean isHolding() {
    return !held.isEmpty();
  }

  long nextDeadlineNanos() {
    return held.isEmpty()
        ? Long.MAX_VALUE
        : held.entrySet().stream().mapToLong(this::releaseNanos).min().orElseThrow();
  }

  private long releaseNanos(Map.Entry<NodeId, Long> entry) {
    boolean detour = paths.isOnDetour(entry.getKey()) || risk.saved().contains(entry.getKey());
    return entry.getValue()
        + (detour ? DETOUR_HOLD_MILLIS : HOLD_MILLIS) * HostContext.NANOS_PER_MILLI;
  }
}
