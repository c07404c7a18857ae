package io.weft.overlay.dns;

import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.Set;

/**
 * What decides between the endpoints that could answer for a name.
 *
 * @param services the load-balanced services by name; each hides the endpoints of its name
 * @param region the hosts whose endpoints are preferred
 */
public record Preferences(Map<String, Service> services, Set<NodeId> region) {
  public static final Preferences NONE = new Preferences(Map.of(), Set.of());
}
