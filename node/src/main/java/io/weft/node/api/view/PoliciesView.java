package io.weft.node.api.view;

import java.util.List;

/** All network policies, ordered by name. */
public record PoliciesView(List<PolicyView> policies, boolean stale, long ageSeconds)
    implements RegistryRead {}
