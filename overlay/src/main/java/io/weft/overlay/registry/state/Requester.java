package io.weft.overlay.registry.state;

import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;

/** The host that asks a voter to propose a command. */
public record Requester(RegistryView registry, NodeId id) {
  public boolean is(NodeId host) {
    return id.equals(host);
  }

  public boolean isActive() {
    return registry.active(id);
  }

  public boolean isAdmin() {
    return registry.isAdmin(id);
  }

  public boolean isVoter() {
    return isActive() && registry.wantedVoters().contains(id);
  }

  /** Includes a former voter that still has the CA key, because it may be the only holder. */
  public boolean canSign() {
    return isVoter()
        || (isActive() && registry.wrappedCaKey(id).isPresent() && !registry.isStandby(id));
  }
}
