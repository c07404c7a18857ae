package io.weft.simulator.fleet.model;

import io.weft.identity.core.Credential;
import io.weft.identity.core.Grants;
import io.weft.identity.core.IdentityController;
import io.weft.identity.core.WorkloadCa;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.extension.ExtensionSlot;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.KeyPairs;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.util.Map;
import java.util.TreeMap;

/** Runs workload identity on a simulated host, with seeded keys. Nothing serves its sockets. */
final class SimulatedIdentities {
  private SimulatedIdentities() {}

  static HostInput install(Machine host, long life) {
    return new ExtensionSlot.Install(parts ->
        new IdentityController(
            parts,
            host.disk().svids,
            host.world().random().stream("svid-keys-" + life, host.number()),
            grants -> save(host, grants),
            ca -> new WorkloadCa(ca, rootKeys(parts.cluster().replica().view()))));
  }

  private static KeyPair rootKeys(RegistryView registry) {
    return KeyPairs.derive(
        ByteBuffer.allocate(KeyPairs.SEED_BYTES)
            .putInt(1 + registry.caRotation().number())
            .array());
  }

  private static void save(Machine host, Grants grants) {
    if (host.disk().hasSpace()) {
      Map<String, Credential> credentials = new TreeMap<>();
      grants.svids().forEach((name, svid) -> credentials.put(name, svid.credential()));
      host.disk().svids = credentials;
    }
    host.environment().monitor().granted(host.number(), grants);
  }
}
