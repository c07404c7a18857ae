package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;

/**
 * All network policies.
 *
 * @param denied packets that this host denied, by policy name; NETWORK/NAME for a NetworkPolicy
 */
public record PoliciesView(
    List<PolicyView> policies, boolean stale, long ageSeconds, SortedMap<String, Long> denied)
    implements RegistryRead {}
