package io.weft.node.api.view;

import java.util.List;

/** The counters of this host's containers, ordered by name. */
public record ContainerStatsList(List<ContainerStatsView> containers) {}
