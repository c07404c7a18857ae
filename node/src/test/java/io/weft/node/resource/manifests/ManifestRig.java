package io.weft.node.resource.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.ManifestFile;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.ManifestWriter;
import io.weft.overlay.format.Resource;
import io.weft.overlay.manifest.Difference;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.manifest.Rollout;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;

/** A registry to which manifests are applied as the agent does it. */
class ManifestRig {
  long index;
  boolean adopt;
  boolean prune = true;
  RegistryState registry = new RegistryState();

  @BeforeEach
  void emptyCluster() throws Exception {
    registry = new RegistryState();
    Blob blob = Blob.of(new byte[1]);
    submit(
        new ClusterCommands.CreateGenesis(
            "test", blob, new NodeId("ab".repeat(32)), "h1", blob, 60_000, FeatureLevel.SUPPORTED));
  }

  ManifestRig copy() throws Exception {
    ManifestRig copy = new ManifestRig();
    copy.index = index;
    copy.registry = RegistryState.restore(registry.snapshot());
    return copy;
  }

  String warnings(String owner, String text) {
    Manifest manifest = ManifestResource.read(List.of(new ManifestFile("f", text)));
    Inventory cluster = Inventory.of(registry, Map.of());
    Warnings warnings =
        new Warnings(
            manifest,
            cluster,
            Difference.between(cluster, manifest.resources(), owner, prune, adopt));
    return warnings.list(owner, Set.of(), warnings.unmanaged(owner)).toString();
  }

  String export() {
    return ManifestWriter.file(Inventory.of(registry, Map.of()).exported());
  }

  List<RegistryCommand> plan(String owner, String text) throws Exception {
    RegistryState copy = RegistryState.restore(registry.snapshot());
    List<Resource> wanted = ManifestResource.read(List.of(new ManifestFile("f", text))).resources();
    return Rollout.plan(
        copy,
        owner,
        Difference.between(Inventory.of(copy, Map.of()), wanted, owner, prune, adopt),
        create -> create);
  }

  List<RegistryCommand> apply(String text) throws Exception {
    List<RegistryCommand> commands = plan("default", text);
    for (RegistryCommand command : commands) {
      assertThat(submit(command)).isInstanceOf(CommandResult.Done.class);
    }
    return commands;
  }

  CommandResult submit(RegistryCommand command) throws Exception {
    index++;
    return ResultCodec.decode(registry.apply(index, 0, encode(command)));
  }

  byte[] encode(RegistryCommand command) {
    return RegistryCodec.encode(ByteBuffer.allocate(16).putLong(index).array(), command);
  }
}
