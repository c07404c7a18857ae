package io.weft.runtimes.docker;

import static io.weft.runtimes.docker.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Joins that arrive before the agent has subscribed to the engine's events. */
@EnabledOnOs(OS.LINUX)
class GatewayBridgeTest {
  private final Path socket;
  private final Engine client;
  private final GatewayBridge bridge;
  private final JsonNode join = json("Options: {com.docker.network.portmap: [{HostPort: 80}]}");

  GatewayBridgeTest(@TempDir Path directory) throws IOException {
    socket = directory.resolve("engine");
    Files.writeString(directory.resolve("docker.pid"), "self");
    client = new Engine(socket);
    bridge = new GatewayBridge(client, () -> false, directory.resolve("defaults"));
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
