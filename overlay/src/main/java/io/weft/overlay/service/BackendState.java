package io.weft.overlay.service;

import java.util.Locale;

/**
 * Whether a backend can take new connections. Gossip carries the ordinal, so add constants only at
 * the end.
 */
public enum BackendState {
  /** No check has passed yet. */
  STARTING,
  HEALTHY,
  UNHEALTHY,
  /** Waiting out an ejection; used only if no backend is healthy. */
  EJECTED,
  /** Finishing its connections. */
  DRAINING,
  DRAINED,
  /** Last known to be healthy, on a host that this one cannot reach; the last resort. */
  UNREACHABLE;

  /** Whether the backend's own host last reported it healthy. */
  public boolean passesChecks() {
    return this == HEALTHY || this == EJECTED || this == UNREACHABLE;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
