package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.atomix.EngineConfig;
import io.weft.overlay.registry.atomix.EpochFounder;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.identity.Pem;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The steps of the agent's {@code RegistryRecovery} on a simulated disk, without its log replay.
 */
final class OfflineRecovery {
  /** The last durable step before the process dies. */
  enum Progress {
    NOTHING,
    LOG_WRITTEN,
    EPOCH_BEGUN,
    REPLICA_SAVED
  }

  private OfflineRecovery() {}

  static void run(FleetHost host, long recoveryEpoch, Progress progress)
      throws MalformedRegistryException {
    HostDisk disk = host.disk();
    NodeIdentity identity = disk.identity.identity();
    byte[] bytes = host.core().registryCopy().state().toByteArray();
    host.crash(false);
    if (progress == Progress.NOTHING) {
      return;
    }
    RegistryState state = RegistryState.restore(bytes);
    Blob key = state.wrappedCaKey(identity.id()).orElse(Blob.EMPTY);
    ClusterCa next =
        decrypts(key, identity)
            ? null
            : Identities.ofUsualLength(() ->
                    ClusterCa.successor(
                        identity.caCertificate(), Instant.ofEpochMilli(host.wallMillis())))
                .findFirst()
                .orElseThrow();
    RecoveryEpoch epoch =
        new RecoveryEpoch(
            recoveryEpoch,
            identity.id(),
            identity.name(),
            next == null
                ? key
                : Blob.of(CaCustody.wrap(next, identity.certificate().getPublicKey())),
            state.gossipEpochs(),
            new TreeSet<>(),
            next == null
                ? null
                : new RecoveryEpoch.NewCa(
                    Blob.of(Pem.der(identity.caCertificate())),
                    Blob.of(Pem.der(next.certificate()))),
            false);
    RandomGenerator random = host.world().random().stream("recovery-" + recoveryEpoch, host.number);
    EngineConfig config =
        EngineConfig.of(
                host.config().raft().electionTimeoutMillis(), Path.of("registry"), identity.id())
            .withSegmentBytes(EngineConfig.MIN_SEGMENT_BYTES);
    EpochFounder founder =
        new EpochFounder(
            new HostLogs(config, new EngineRuntime(host, host.life(), random), disk),
            recoveryEpoch,
            random);
    var _ =
        founder
            .found(epoch, bytes)
            .thenAccept(founded ->
                host.turns()
                    .at(
                        host.life(),
                        host.world().nowNanos(),
                        () -> {
                          founder.close();
                          if (next != null) {
                            disk.identity =
                                new Identities.Made(
                                    identity.believing(next.certificate()),
                                    disk.identity.request());
                          }
                          if (progress != Progress.LOG_WRITTEN) {
                            disk.beginEpoch(recoveryEpoch);
                          }
                          if (progress == Progress.REPLICA_SAVED) {
                            disk.registry =
                                () ->
                                    new HostOptions.SavedRegistry(
                                        founded.index(), Blob.of(founded.state()));
                          }
                        }));
  }

  private static boolean decrypts(Blob key, NodeIdentity identity) {
    try {
      CaCustody.unwrap(key.toByteArray(), identity);
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }
}
