package io.weft.overlay.dns;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What decides a lookup besides the endpoints themselves.
 *
 * @param services the load-balanced services by name; each hides the endpoints of its name
 * @param tasks the backends that pass their checks, by service
 * @param region the hosts whose endpoints are preferred
 * @param custom by network name, for the networks that have any
 * @param routes the subnets that are advertised into each network, by its name
 * @param self the host whose clients the zone serves; null if no endpoint is local
 */
public record Preferences(
    Map<String, Service> services,
    Map<String, List<EndpointRecord>> tasks,
    Set<NodeId> region,
    Map<String, CustomNames> custom,
    Map<String, Set<IpPrefix>> routes,
    @Nullable NodeId self) {
  public static final Preferences NONE =
      new Preferences(Map.of(), Map.of(), Set.of(), Map.of(), Map.of(), null);
}
