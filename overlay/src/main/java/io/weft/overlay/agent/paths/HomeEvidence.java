package io.weft.overlay.agent.paths;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.path.PathStatus;
import io.weft.vxlan.desired.Encapsulation;

/**
 * What the probes inside a tunnel say about its default path. They overrule path probes, because a
 * firewall may pass IP protocol 50 and drop UDP.
 */
final class HomeEvidence {
  /** Longer than the tunnel probes need to notice that a restarted agent is back. */
  private static final long RAW_PATIENCE_MILLIS = 5_000;

  private static final long FIRST_RETRY_MILLIS = 10_000;
  private static final long MAX_RETRY_MILLIS = 3_600_000;
  private static final int RETRY_FACTOR = 4;

  private final HostContext context;
  private boolean silent;
  private boolean rawEsp;
  private long tlsAllowedNanos = Long.MAX_VALUE;
  private long retryNanos = Long.MAX_VALUE;
  private long retryMillis = FIRST_RETRY_MILLIS;

  HomeEvidence(HostContext context) {
    this.context = context;
  }

  /** Returns whether the tunnel has just gone silent. */
  boolean update(PathStatus status) {
    boolean before = silent;
    silent = status.silent();
    rawEsp = status.peer().encapsulation() == Encapsulation.ESP;
    if (!silent) {
      tlsAllowedNanos = Long.MAX_VALUE;
    }
    return silent && !before;
  }

  boolean isSilent() {
    return silent;
  }

  /** Notes that a path probe was answered, so the peer's agent is running. */
  void peerResponded() {
    if (silent) {
      tlsAllowedNanos = Math.min(tlsAllowedNanos, context.inMillis(RAW_PATIENCE_MILLIS));
    }
  }

  /** Whether to trust that the default path is broken when its path probes are lost. */
  boolean permitsFailoverTo(Candidate other) {
    return silent && (!rawEsp || !other.tls || context.now() >= tlsAllowedNanos);
  }

  /**
   * Whether to try protocol 50 again. Only frames can test it, so the attempts back off steeply.
   *
   * @param plausible whether frames use TLS although the peer is directly connected
   */
  boolean retryDue(boolean plausible) {
    if (!rawEsp || !plausible) {
      retryNanos = Long.MAX_VALUE;
      return false;
    }
    retryNanos = Math.min(retryNanos, context.inMillis(retryMillis));
    if (context.now() < retryNanos) {
      return false;
    }
    retryNanos = Long.MAX_VALUE;
    retryMillis = Math.min(RETRY_FACTOR * retryMillis, MAX_RETRY_MILLIS);
    return true;
  }

  /** Ignores the silence of the path that was just left. */
  void reset() {
    silent = false;
    tlsAllowedNanos = Long.MAX_VALUE;
  }
}
