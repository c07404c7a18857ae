package io.weft.identity.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.manifest.Difference;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.manifest.Rollout;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.cluster.ClusterCommands.CreateGenesis;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.identity.NodeId;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemandTest {
  private static final NodeId HOST = new NodeId("ab".repeat(32));
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** Visiting every service for each identity allocates about 60 times as much. */
  @Test
  void eightTimesTheIdentitiesAndServicesCostAboutEightTimesAsMuch() {
    var _ = allocatedBytes(1); // loads the classes
    assertThat(allocatedBytes(800)).isLessThan(20 * allocatedBytes(100));
  }

  private static long allocatedBytes(int count) {
    RegistryState registry = registry(count);
    long before = THREADS.getCurrentThreadAllocatedBytes();
    Demand demand = Demand.of(registry, HOST, registry.services(), List.of());
    long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
    assertThat(demand.permitted().get("i0").dns().names)
        .containsExactly("i0", "i0.blue.weft", "s0", "s0.blue.weft");
    return bytes;
  }

  private static RegistryState registry(int count) {
    RegistryState registry = new RegistryState();
    Blob blob = Blob.of(new byte[1]);
    var genesis = new CreateGenesis("test", blob, HOST, "h1", blob, 1, FeatureLevel.SUPPORTED);
    var _ = registry.apply(1, 0, RegistryCodec.encode(new byte[16], genesis));
    Manifest manifest = new Manifest();
    var _ = manifest.read("f", "networks: [{name: blue}]");
    for (int i = 0; i < count; i++) {
      var _ =
          manifest.read(
              "f",
              """
              services: [{name: s%1$d, network: blue, select: {app: a%1$d}, ports: [80]}]
              identities: [{name: i%1$d, network: blue, select: {app: a%1$d, tier: web}, hosts: h1, files: "0"}]
              """
                  .formatted(i));
    }
    var changes =
        Difference.between(Inventory.ofSaved(registry), manifest.resources(), "test", false, false);
    var _ =
        Rollout.plan(registry, "test", changes, create -> create); // applies them to its argument
    return registry;
  }
}
