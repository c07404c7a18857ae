package io.weft.runtimes.docker.containers;

import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;

/** Releases what the engine is done with. Reserved addresses outlast the engine's shutdown. */
public record Releases(ControlPlane control, Engine engine, ClaimTracker claims) {
  public void release(Owner owner) {
    claims.releasing(owner);
    if (control.endpoints(local -> local.hasReservedAddress(owner)) && !engine.responds()) {
      ControlPlane.await(
          control.<Boolean>ask(reply -> new LocalEndpoints.KeepReserved(owner, reply)));
    }
    control.release(owner, false);
  }
}
