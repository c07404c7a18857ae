package io.weft.node.api.view;

import java.util.List;

/** Routes, ordered by network and subnet. */
public record RoutesView(List<RouteView> routes) {}
