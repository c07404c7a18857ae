package io.weft.simulator.fleet.checks;

import io.weft.simulator.fleet.model.FleetHost;
import java.util.List;

/**
 * A guarantee that a host currently fails to meet. It becomes a violation if it lasts.
 *
 * @param subject identifies the same lapse across checks
 */
record Lapse(String invariant, FleetHost host, List<Object> subject, String detail) {}
