package io.weft.runtimes.docker.networks;

import static io.weft.runtimes.docker.plugin.DriverRig.createNetwork;
import static io.weft.runtimes.docker.plugin.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.runtimes.docker.plugin.DriverRig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A user creates a network while the agent mirrors one, in an engine that does not lock names. */
class PendingNetworksTest {
  private static final String SUBNET = "10.40.0.0/16";

  /** The engine lists the user's network only after this many requests from the agent. */
  private static final int REQUESTS_UNTIL_LISTED = 5;

  @AutoClose private final DriverRig rig;
  private final JsonNode poolRequest;
  private final List<String> methods = new CopyOnWriteArrayList<>();

  PendingNetworksTest(@TempDir Path directory) throws IOException {
    rig = new DriverRig(directory);
    poolRequest = json("Pool: " + SUBNET);
    rig.control.commit(createNetwork("blue", SUBNET));
  }

  @Test
  void noMirrorIsCreatedIfTheUserBeganFirst() throws IOException {
    requestPool();
    reconcileWhileUserCreates("blue", () -> {});
    assertThat(methods).doesNotContain("POST");
    assertThat(rig.engine.names()).containsExactly("blue");
  }

  @Test
  void aMirrorThatBeganFirstIsRemovedInTheSamePass() throws IOException {
    reconcileWhileUserCreates("blue", this::requestPool);
    assertThat(rig.engine.names()).containsExactly("blue");
    assertThat(rig.listed("blue").isMirror()).isFalse();
    assertThat(rig.control.events).isEmpty();
  }

  @Test
  void aMirrorOfAnotherNameIsCreatedInTheSamePass() throws IOException {
    requestPool();
    reconcileWhileUserCreates("red", () -> {});
    assertThat(rig.engine.names()).containsExactly("red", "blue");
  }

  @Test
  void failedCreationsAndMirrorsAreNotAwaited() throws IOException {
    assertThatThrownBy(() -> rig.ipam.requestPool(json("Pool: 10.40.1.0/24")))
        .hasMessageContaining("overlaps");
    rig.ipam.releasePool(rig.ipam.requestPool(poolRequest));
    reconcileWhileUserCreates("unused", () -> {});
    assertThat(methods).containsExactly("GET", "POST", "GET");
  }

  private void requestPool() {
    var _ = rig.ipam.requestPool(poolRequest);
  }

  private void reconcileWhileUserCreates(String name, Runnable duringMirror) throws IOException {
    JsonNode network =
        json(
            "Name: %s, Driver: weft, IPAM: {Driver: weft, Config: [{Subnet: %s}]}"
                .formatted(name, SUBNET));
    rig.engine.onRequest =
        method -> {
          methods.add(method);
          if (method.equals("POST")) {
            requestPool();
            duringMirror.run();
          }
          if (methods.size() == REQUESTS_UNTIL_LISTED) {
            rig.engine.add(network);
          }
        };
    rig.networks.reconcile();
  }
}
