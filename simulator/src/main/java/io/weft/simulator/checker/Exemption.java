package io.weft.simulator.checker;

import java.util.Locale;

/**
 * A reason to skip a check or let it fail. Each derives from an injected fault and a time bound,
 * never from the outcome, and has a row in design/exemptions.md.
 */
public enum Exemption {
  ADDRESS_JUST_REUSED,
  BACKEND_JUST_FAILED,
  FEATURES_RECOVERING,
  PATH_CUT,
  TLS_HOP_DOWN,
  NAT_REBOUND,
  RELAY_LOST,
  RELAY_STOPPED,
  PEER_UNKNOWN,
  ENDPOINT_LOST,
  ROUTE_SETUP,
  FAILED_HOST_ENTRIES,
  HOST_REMOVED,
  DISK_FULL,
  ADDRESS_HISTORY,
  QUORUM_LOST,
  HOST_EXPIRED,
  SCOPE_UNSAVED,
  GENERATION_UNSAVED,
  NO_QUORUM,
  REPLICA_STALE,
  RECEIVER_UNKNOWN,
  EVENT_DELAYED,
  DELETION_UNSETTLED,
  CPU_QUOTA,
  IDLE_LEVEL_UNKNOWN;

  /** Its name in results and in the docs. */
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
