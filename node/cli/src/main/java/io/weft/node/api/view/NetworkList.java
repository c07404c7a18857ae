package io.weft.node.api.view;

import java.util.List;

/** All networks, ordered by name. */
public record NetworkList(
    @SchemaName("NetworkDetails") List<NetworkView> networks, boolean stale, long ageSeconds)
    implements RegistryRead {}
