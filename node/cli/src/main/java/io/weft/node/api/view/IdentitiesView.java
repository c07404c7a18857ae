package io.weft.node.api.view;

import java.util.List;

/** Workload identities, ordered by name. */
public record IdentitiesView(List<IdentityView> identities, boolean stale, long ageSeconds)
    implements RegistryRead {}
