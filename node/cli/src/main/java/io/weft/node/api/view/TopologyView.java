package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;

/**
 * Where the cluster's hosts are, and how they are reached.
 *
 * @param settings the responding agent's protocol settings that differ from the defaults
 */
public record TopologyView(List<TopologyHostView> hosts, SortedMap<String, String> settings) {}
