package io.weft.overlay.agent.paths;

import java.util.Locale;

/** The states of a {@link PathMachine}; design/paths.md has the diagram. */
public enum PathMode {
  /** No path is selected: the tunnel has yet to get keys, or has closed on a detour. */
  CLOSED,

  /** ESP in UDP to the advertised address. */
  UDP,
  /** ESP in UDP to the source of the peer's frames. */
  ROAMED,
  /** As {@link #UDP}, but without roaming. */
  PINNED,
  /** ESP in UDP to a NAT mapping or a LAN address. */
  PUNCHED,
  /** Through relays that have confirmed the circuit. */
  RELAYED,
  /** Over the direct TLS link. */
  TLS,
  /** Frames are dropped, because region confinement forbids the first hop. */
  BLOCKED;

  /** Whether the plan names an explicit next hop. */
  boolean isDetour() {
    return switch (this) {
      case CLOSED, UDP, ROAMED -> false;
      case PINNED, PUNCHED, RELAYED, TLS, BLOCKED -> true;
    };
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
