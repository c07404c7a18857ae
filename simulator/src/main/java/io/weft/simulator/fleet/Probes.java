package io.weft.simulator.fleet;

import io.weft.overlay.dns.HostProbe;

/** Responds to the probes that agents send to workloads and to their peers' data planes. */
interface Probes {
  /** Whether a local backend passes its health check. */
  boolean serves(String endpointId);

  boolean responds(int from, HostProbe probe);
}
