package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;

/** All tunnels, ordered by peer, and this host's nonzero drop counters by cause. */
public record TunnelsView(List<TunnelView> tunnels, SortedMap<String, Long> drops) {}
