package io.weft.overlay.agent.paths;

import io.weft.overlay.agent.control.HostContext;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Set;

/**
 * The peers that announce a detour, or with which an indirect probe has just succeeded. A switch
 * takes several such probes, so both data planes accept the new path before either end sends on it.
 */
final class ExpectedDetours {
  private static final long LIFETIME_MILLIS = 30_000;

  private final HostContext context;

  /** When each peer's expected detour expires, earliest first. */
  private final LinkedHashMap<NodeId, Long> expiresNanos = new LinkedHashMap<>();

  ExpectedDetours(HostContext context) {
    this.context = context;
  }

  void add(NodeId peer) {
    if (expiresNanos.putLast(peer, context.inMillis(LIFETIME_MILLIS)) == null) {
      context.hostsChanged();
    }
  }

  Set<NodeId> peers() {
    return expiresNanos.keySet();
  }

  void runDue() {
    while (nextDeadlineNanos() <= context.now()) {
      expiresNanos.pollFirstEntry();
      context.hostsChanged();
    }
  }

  long nextDeadlineNanos() {
    return expiresNanos.isEmpty() ? Long.MAX_VALUE : expiresNanos.firstEntry().getValue();
  }
}
