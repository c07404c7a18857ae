package io.weft.overlay.agent.routing;

import io.weft.security.identity.NodeId;
import java.util.List;

/** A loop-free route: the relays in order, without the two ends. */
public record RelayRoute(List<NodeId> relays) {
  public static final int MAX_RELAYS = 6;

  public RelayRoute {
    relays = List.copyOf(relays);
  }
}
