package io.weft.node.resource.flows;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request for a host's flows.
 *
 * @param network null for all
 * @param sinceMillis their greatest age; 0 for any
 * @param labels further keys that identify a workload
 * @param thorough whether to catch up with the registry, and list every endpoint's open connections
 */
record FlowQuery(
    @Nullable String network, long sinceMillis, List<String> labels, boolean thorough) {
  boolean covers(String name) {
    return network == null || network.equals(name);
  }
}
