package io.weft.simulator.fleet.checks;

import io.weft.simulator.fleet.model.FleetHost;
import java.util.List;

/**
 * A promise that a host does not keep right now. It becomes a violation if it lasts.
 *
 * @param subject equal for as long as the same promise is due
 */
record Lapse(String invariant, FleetHost host, List<Object> subject, String detail) {}
