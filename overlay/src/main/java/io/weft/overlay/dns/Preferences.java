package io.weft.overlay.dns;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The inputs for choosing between the endpoints that could answer for a name.
 *
 * @param services the load-balanced services by name; each hides the endpoints of its name
 * @param tasks the backends that pass their checks, by service
 * @param region the hosts whose endpoints are preferred
 */
public record Preferences(
    Map<String, Service> services, Map<String, List<EndpointRecord>> tasks, Set<NodeId> region) {
  public static final Preferences NONE = new Preferences(Map.of(), Map.of(), Set.of());
}
