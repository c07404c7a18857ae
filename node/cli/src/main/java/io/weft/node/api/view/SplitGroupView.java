package io.weft.node.api.view;

import java.util.List;

/**
 * One label value of a service's split.
 *
 * @param value empty for the backends without the label, while they take the shares of empty groups
 * @param percent of the responding host's new connections, given the health of all groups
 * @param backends the IDs of the backends with this value
 */
public record SplitGroupView(String value, int share, double percent, List<String> backends) {}
