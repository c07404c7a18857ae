package io.weft.runtimes.docker;

import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.endpoint.Owner;

/** Releases what the engine is done with. Reserved addresses outlast the engine's shutdown. */
record Releases(ControlPlane control, Engine engine, ClaimTracker claims) {
  void release(Owner owner) {
    claims.releasing(owner);
    if (control.endpoints(local -> local.hasReservedAddress(owner)) && !engine.responds()) {
      ControlPlane.await(
          control.<Boolean>ask(reply -> new LocalEndpoints.KeepReserved(owner, reply)));
    }
    control.release(owner, false);
  }
}
