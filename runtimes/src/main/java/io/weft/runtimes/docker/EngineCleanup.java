package io.weft.runtimes.docker;

import io.weft.hostnet.router.DockerRouter;
import io.weft.node.api.ApiException;
import io.weft.node.http.ApiServer;
import io.weft.overlay.config.WeftConfig;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.networks.Bindings;
import io.weft.runtimes.docker.outbound.RouterController;
import io.weft.runtimes.docker.plugin.PluginHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Prepares the engine to run without the agent. A starting engine waits 15 s for each network whose
 * driver it cannot find.
 */
record EngineCleanup(WeftConfig.Docker config, Engine engine, Bindings bindings) {
  /** The plugin spec file, which Docker reads only if the plugin socket is missing. */
  private static final Path DOWN_SPEC = Path.of("/etc/docker/plugins/weft.json");

  /**
   * The plugin's address while Weft is down. Docker does not retry an address that is not a URL,
   * and quotes it in its error.
   */
  private static final String DOWN_ADDRESS = "Weft is down: run 'weft up'";

  /** Removes the unused mirrors, and makes the other networks fail fast. The agent must be down. */
  void run(Consumer<String> notes) {
    try (DockerRouter router = RouterController.open(config.pluginSocket())) {
      router.delete();
    }
    boolean remaining = !bindings.all().isEmpty();
    try {
      remaining = remaining || isMarkedDown();
      // A killed agent leaves its socket, which the engine would keep trying.
      if (Files.exists(config.pluginSocket())) {
        standIn().close();
      }
      if (engine.mayBeRunning() && engine.responds(Engine.TIMEOUT_MILLIS)) {
        List<String> kept = removeUnused();
        remaining = !kept.isEmpty();
        if (remaining) {
          notes.accept(
              "Docker keeps the networks that have containers or were created in Docker: %s; removing them needs 'weft up'"
                  .formatted(String.join(", ", kept)));
        }
      } else if (remaining) {
        notes.accept(
            "Docker is not running; to remove Weft's networks, start it and repeat 'weft down'");
      }
    } catch (IOException | ApiException e) {
      notes.accept(
          "warning: cannot remove Weft's networks from Docker: %s; repeat 'weft down'"
              .formatted(e.getMessage()));
    }
    markDown(remaining, notes);
  }

  static void markDown(boolean down, Consumer<String> notes) {
    try {
      if (down && !Files.exists(DOWN_SPEC)) {
        Files.createDirectories(DOWN_SPEC.getParent());
        Files.writeString(
            DOWN_SPEC, Engine.JSON.createObjectNode().put("Addr", DOWN_ADDRESS) + "\n");
      } else if (!down && isMarkedDown()) {
        Files.delete(DOWN_SPEC);
      }
    } catch (IOException e) {
      notes.accept(
          down
              ? "warning: Docker will start slowly (%s); run 'weft down' as root on the host"
                  .formatted(e)
              : "warning: Docker will not wait for the agent (%s); remove that file".formatted(e));
    }
  }

  /**
   * Whether Weft wrote the plugin spec file. The file may be the user's own, pointing Docker at
   * another {@code docker.pluginSocket}.
   */
  private static boolean isMarkedDown() throws IOException {
    return Files.exists(DOWN_SPEC) && Files.readString(DOWN_SPEC).contains(DOWN_ADDRESS);
  }

  /** Removes the unused mirrors, and returns the names of the networks that stay. */
  private List<String> removeUnused() throws IOException {
    Set<String> used = engine.usedNetworks();
    List<String> unused = new ArrayList<>();
    List<String> kept = new ArrayList<>();
    for (EngineNetwork network : engine.networks()) {
      if (network.isMirror() && !used.contains(network.id()) && !used.contains(network.name())) {
        unused.add(network.id());
      } else if (network.usesWeftIpam()) {
        kept.add(network.name());
      }
    }
    if (!unused.isEmpty()) {
      try (var _ = standIn()) {
        for (String id : unused) {
          engine.removeNetwork(id);
          bindings.set(id, null);
        }
      }
    }
    return kept.stream().sorted().toList();
  }

  private ApiServer standIn() {
    return ApiServer.serve(config.pluginSocket(), PluginHandler::removalsOnly);
  }
}
