package io.weft.overlay.service;

import java.util.Locale;

/** Whether a backend can take new connections. Gossip carries the position, so only append. */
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

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
