package io.weft.simulator.scenario;

import java.util.List;

/**
 * Makes a host a worker.
 *
 * @param networks its scope; empty for all networks
 * @param rogue whether it also sends what its role and scope forbid
 * @param ephemeralMillis the absence after which it is removed; 0 for never
 */
public record WorkerSpec(List<String> networks, boolean rogue, long ephemeralMillis) {
  /** An honest worker in all networks. */
  public static final WorkerSpec PLAIN = new WorkerSpec(List.of(), false, 0);

  /** Copies the list. */
  public WorkerSpec {
    networks = List.copyOf(networks);
  }
}
