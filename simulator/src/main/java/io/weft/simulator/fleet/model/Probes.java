package io.weft.simulator.fleet.model;

import io.weft.overlay.dns.HostProbe;

/** Responds to the probes that agents send to workloads and to their peers' data planes. */
public interface Probes {
  /** Whether a local backend passes its health check. */
  boolean serves(String endpointId);

  boolean responds(int from, HostProbe probe);
}
