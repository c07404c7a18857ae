package io.weft.node.api.internal;

import io.weft.node.api.view.RegistryRead;
import java.util.List;

/** The details of all networks, ordered by name. */
public record NetworkList(List<NetworkDetails> networks, boolean stale, long ageSeconds)
    implements RegistryRead {}
