package io.weft.overlay.agent.paths;

import java.util.Locale;

/** The states of a {@link PathMachine}; docs/internals/paths.md has the diagram. */
public enum PathMode {
  /** No path is selected: the tunnel has yet to get keys, or has closed on a detour. */
  CLOSED,
  /** IP protocol 50 to the advertised address. */
  ESP,
  /** ESP in UDP to the advertised address. */
  UDP,
  /** ESP in UDP to the source of the peer's frames. */
  ROAMED,
  /** As {@link #UDP}, but without roaming, and whatever the host records say. */
  PINNED,
  /** ESP in UDP to a NAT mapping or a LAN address. */
  PUNCHED,
  /** Through relays that have confirmed the circuit. */
  RELAYED,
  /** Over the direct TLS link. */
  TLS,
  /** Frames are dropped, because region confinement forbids the first hop. */
  BLOCKED;

  boolean canBecome(PathMode next) {
    return switch (next) {
      case CLOSED -> isDetour();
      // Raw ESP cannot roam, and on a detour the source may be a relay.
      case ROAMED -> this == UDP || this == ROAMED;
      case ESP, UDP -> this != next;
      case PINNED, PUNCHED, RELAYED, TLS, BLOCKED -> true;
    };
  }

  /** Whether the plan names an explicit next hop. */
  boolean isDetour() {
    return switch (this) {
      case CLOSED, ESP, UDP, ROAMED -> false;
      case PINNED, PUNCHED, RELAYED, TLS, BLOCKED -> true;
    };
  }

  /** Whether only a response to a path probe can lead here. */
  boolean needsResponse() {
    return this == PUNCHED || this == RELAYED || this == TLS;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
