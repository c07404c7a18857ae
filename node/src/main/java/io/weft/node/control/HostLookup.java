package io.weft.node.control;

import io.weft.node.api.ApiException;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;

/** Which of the registry's hosts a user means. */
public final class HostLookup {
  private HostLookup() {}

  /**
   * The one host with this identity, with one that begins so, or of this name; of a name that was
   * used again, the host that has it now.
   *
   * @throws ApiException of kind NOT_FOUND_OR_FALSE or USAGE when that is none or several
   */
  public static Host find(RegistryView registry, String text) {
    // Autoscaled hosts reuse the names of expired ones.
    boolean reused =
        registry.hosts().stream().anyMatch(h -> h.name().equals(text) && registry.active(h.id()));
    return NameOrId.find(
        text,
        registry.hosts(),
        Host::id,
        host -> host.name().equals(text) && isIn(host) && !(reused && hasExpired(host)),
        "no host '" + text + "' is registered",
        "hosts");
  }

  private static boolean hasExpired(Host host) {
    return host.state() == HostState.FENCED && host.grant().isEphemeral();
  }

  private static boolean isIn(Host host) {
    return switch (host.state()) {
      case ACTIVE, FENCED -> true;
      case LEFT, REVOKED -> false;
    };
  }

  /** A host's name, or the short form of its identity where it is not registered. */
  public static String name(RegistryView registry, NodeId id) {
    return registry.host(id).map(Host::name).orElse(id.shortForm());
  }
}
