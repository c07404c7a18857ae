package io.weft.simulator.fleet.run;

import io.weft.overlay.effect.Effects;
import io.weft.overlay.effect.Surroundings;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.Resource;
import io.weft.overlay.manifest.Difference;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.manifest.Rollout;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.cluster.ClusterCommands.CreateGenesis;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.machine.Restoration;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Applies manifests in turn, with pruning, and restores a backup after each. */
public final class ManifestTrial implements Function<List<String>, Map<String, Double>> {
  private final RegistryState registry = new RegistryState();
  private long index;

  /** Returns the steps of each method, if {@link MeteringLoader} loaded this class. */
  @Override
  public Map<String, Double> apply(List<String> texts) {
    return WorkMeter.measure(
        1,
        () -> {
          var _ = WorkMeter.enter(true);
          Blob blob = Blob.of(new byte[1]);
          NodeId host = new NodeId("ab".repeat(32));
          try {
            submit(
                new CreateGenesis("test", blob, host, "h1", blob, 60_000, FeatureLevel.SUPPORTED));
            for (String text : texts) {
              applyManifest(text);
            }
          } catch (MalformedRegistryException e) {
            throw new AssertionError(e);
          }
        });
  }

  private void applyManifest(String text) throws MalformedRegistryException {
    Manifest manifest = new Manifest();
    var _ = manifest.read("f", text);
    List<Resource> wanted = manifest.resources();
    var differences = Difference.between(Inventory.ofSaved(registry), wanted, "test", true, false);
    RegistryState copy = RegistryState.restore(registry.snapshot());
    for (RegistryCommand command : Rollout.plan(copy, "test", differences, create -> create)) {
      submit(command);
    }
    var _ = Effects.of(wanted, Surroundings.of(registry, ClusterEndpoints.NONE, true), true);
    var _ = Restoration.of(registry, registry, 1);
  }

  private void submit(RegistryCommand command) throws MalformedRegistryException {
    byte[] entry = RegistryCodec.encode(ByteBuffer.allocate(16).putLong(++index).array(), command);
    if (ResultCodec.decode(registry.apply(index, 0, entry)) instanceof CommandResult.Refused no) {
      throw new AssertionError(no.message());
    }
  }
}
