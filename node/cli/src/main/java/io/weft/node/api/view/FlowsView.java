package io.weft.node.api.view;

import java.util.List;

/**
 * This host's recent flows, oldest first.
 *
 * @param index pass it as {@code after} to continue
 */
public record FlowsView(List<FlowView> flows, long index) {}
