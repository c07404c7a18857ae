package io.weft.simulator.whatif;

import java.util.List;

/**
 * The simulated cluster before any loss.
 *
 * @param hosts those that are up
 * @param relays region gateways, and hosts that forward the probed frames
 * @param pairs how many host pairs are probed
 * @param notes what is already broken, sampled or ignored
 */
public record Baseline(
    List<String> hosts,
    List<String> voters,
    String leader,
    List<String> relays,
    int pairs,
    List<String> services,
    List<String> notes) {}
