package io.weft.overlay.registry.state;

import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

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
    return isAdmin() && registry.wantedVoters().contains(id);
  }

  /**
   * Whether the host may sign certificates. This includes a former voter that still has the CA key,
   * because it may be the only holder.
   */
  public boolean canSign() {
    return isVoter()
        || (isAdmin() && registry.wrappedCaKey(id).isPresent() && !registry.isStandby(id));
  }

  /** Whether the host has left, but must still pass the CA key to the hosts that remain. */
  public boolean leftWithLastCaKey() {
    return registry.host(id).filter(host -> host.state() == HostState.LEFT).isPresent()
        && registry.wrappedCaKey(id).isPresent()
        && registry.caKeyHolders().isEmpty();
  }

  /** Why this host may not request the command, or null if it may. */
  public @Nullable String refusal(RegistryCommand command) {
    if (command.permits(this)) {
      return null;
    }
    String action = command.getClass().getSimpleName();
    return registry.isWorker(id) && isActive()
        ? needsAdmin(action)
        : "host %s is not authorized to request %s".formatted(id.shortForm(), action);
  }

  /** The error for a worker. */
  public String needsAdmin(String action) {
    return "%s requires the admin role, but host %s is a worker; run it on an admin (see 'weft node ls')"
        .formatted(action, registry.host(id).map(Host::name).orElse(id.shortForm()));
  }
}
