package io.weft.runtimes.docker.outbound;

import static io.weft.runtimes.docker.plugin.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.FakeEngine;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Joins that arrive while the engine boots, or while the agent replaces the gateway bridge. */
@EnabledOnOs(OS.LINUX)
class GatewayBridgeTest {
  /** A gateway bridge with an option from defaults that the engine no longer has. */
  private static final String OUTDATED =
      "Name: docker_gwbridge, Options: {com.docker.network.driver.mtu: '1300'},"
          + " Labels: {io.weft.inherited: com.docker.network.driver.mtu}";

  private final Path socket;
  private final Engine client;
  private final GatewayBridge bridge;
  private final GatewayBridge subscribed;
  private final JsonNode join = json("Options: {com.docker.network.portmap: [{HostPort: 80}]}");

  GatewayBridgeTest(@TempDir Path directory) throws IOException {
    socket = directory.resolve("engine");
    Files.writeString(directory.resolve("docker.pid"), "self");
    client = new Engine(socket, socket.resolveSibling("weft.sock"));
    bridge = new GatewayBridge(client, () -> false, directory.resolve("defaults"));
    subscribed = new GatewayBridge(client, () -> true, directory.resolve("defaults"));
  }

  @Test
  void aSlowEngineDoesNotSkipTheBindingCheck() throws IOException {
    try (var _ = slowEngine()) {
      assertThatThrownBy(() -> bridge.admit(join)).hasMessageContaining("host_binding_ipv4");
    }
  }

  @Test
  void aSlowEngineIsAskedForItsCurrentBinding() throws IOException {
    try (var _ = slowEngine()) {
      assertThat(bridge.outbound().binding()).isEqualTo("127.0.0.7");
    }
  }

  @Test
  void aBootingEngineMayRestartItsContainers() throws IOException {
    try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(socket));
      bridge.admit(join);
      assertThat(bridge.problem()).isEmpty();
    }
  }

  @Test
  void aJoinWaitsUntilTheReplacementExists() throws Exception {
    try (FakeEngine engine = new FakeEngine(socket)) {
      engine.add(json("Name: bridge"));
      engine.add(json(OUTDATED));
      var namesAfterJoin = new CompletableFuture<List<String>>();
      Thread joining =
          new Thread(() -> {
            subscribed.admit(join);
            namesAfterJoin.complete(engine.names());
          });
      engine.onRequest =
          _ -> {
            if (!engine.names().contains(BridgeSettings.NAME)) {
              joining.start();
              while (joining.isAlive() && joining.getState() != Thread.State.BLOCKED) {
                LockSupport.parkNanos(1_000_000);
              }
            }
          };

      subscribed.reconcile();

      assertThat(namesAfterJoin.get()).contains(BridgeSettings.NAME);
      assertThat(subscribed.problem()).isEmpty();
    }
  }

  @Test
  void aReplacementWaitsForTheContainerOfAnAdmittedJoin() throws IOException {
    try (FakeEngine engine = new FakeEngine(socket)) {
      engine.add(json("Name: bridge"));
      String id = engine.add(json(OUTDATED + ", Containers: {stopping: {}}"));
      ObjectNode containers = (ObjectNode) engine.networks.get(id).path("Containers");
      subscribed.admit(join);
      containers.removeAll();
      engine.onRequest = _ -> containers.putObject("starting");

      subscribed.reconcile();

      assertThat(engine.networks).containsKey(id);
    }
  }

  /** An engine with a request in progress, whose gateway bridge lacks the default binding. */
  private FakeEngine slowEngine() throws IOException {
    FakeEngine engine = new FakeEngine(socket);
    engine.add(
        json("Name: bridge, Options: {com.docker.network.bridge.host_binding_ipv4: 127.0.0.7}"));
    engine.add(json("Name: docker_gwbridge, Containers: {old: {}}"));
    engine.stalled.add("/networks/none");
    assertThat(client.responds(1)).isFalse();
    assertThat(client.networks()).as("a later request, so the first was accepted").hasSize(2);
    return engine;
  }
}
