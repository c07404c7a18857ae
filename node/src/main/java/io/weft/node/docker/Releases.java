package io.weft.node.docker;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.vxlan.ip.IpAddress;

/** Releases what the engine is done with. Reserved addresses outlast the engine's shutdown. */
record Releases(ControlPlane control, Engine engine) {
  void release(Owner owner) {
    if (control.look(core -> hasReservedAddress(core, owner)) && !engine.responds()) {
      ControlPlane.await(
          control.<Boolean>ask(reply -> new LocalEndpoints.KeepReserved(owner, reply)));
    }
    control.release(owner, false);
  }

  private static boolean hasReservedAddress(HostCore core, Owner owner) {
    return core.controller(LocalEndpoints.class)
        .lifecycle()
        .of(owner)
        .map(LocalEndpoint::record)
        .flatMap(
            e ->
                core.registry()
                    .networkById(e.networkId())
                    .filter(n -> e.ips().stream().map(IpAddress::of).anyMatch(n::reserves)))
        .isPresent();
  }
}
