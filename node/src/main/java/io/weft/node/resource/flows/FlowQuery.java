package io.weft.node.resource.flows;

import io.weft.overlay.registry.Host;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request for a host's flows.
 *
 * @param network null for all
 * @param sinceMillis their greatest age; 0 for any
 * @param labels further keys that identify a workload
 * @param thorough whether to catch up with the registry, and list every endpoint's open connections
 * @param outbound whether missing flows to outside addresses count as a gap
 * @param domains whether to group outside destinations by name, and include lookups
 */
record FlowQuery(
    @Nullable String network,
    long sinceMillis,
    List<String> labels,
    boolean thorough,
    boolean outbound,
    boolean domains) {
  boolean concerns(Host host) {
    return network == null || host.grant().scope().allowsNetwork(network);
  }

  boolean covers(String name) {
    return network == null || network.equals(name);
  }
}
