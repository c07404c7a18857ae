package io.weft.simulator.gossip;

import java.util.List;

/**
 * The result of a run.
 *
 * @param allNanos each change's time to reach all hosts, sorted
 * @param eachNanos each change's time to reach each host, sorted
 * @param missing changes that some host still lacked a minute after the last one
 * @param datagramBytes total datagram bytes sent
 */
public record EndpointResult(
    List<Long> allNanos, List<Long> eachNanos, long missing, long datagramBytes) {
  public EndpointResult {
    allNanos = List.copyOf(allNanos);
    eachNanos = List.copyOf(eachNanos);
  }
}
