package io.weft.node.resource.routes;

import java.util.List;

/** Routes, ordered by network and subnet. */
public record RoutesView(List<RouteView> routes) {}
