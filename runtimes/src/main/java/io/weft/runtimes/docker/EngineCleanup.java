package io.weft.runtimes.docker;

import io.weft.hostnet.router.DockerRouter;
import io.weft.node.api.ApiException;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.datadir.HostFiles;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Prepares the engine to run without the agent. The engine waits 15 s for each call that it cannot
 * deliver to a driver that it has used, and at its start for each network whose driver it cannot
 * find.
 */
record EngineCleanup(WeftConfig.Docker config, Engine engine, Bindings bindings) {
  /** The plugin spec file, which Docker reads only if the plugin socket is missing. */
  private static final Path DOWN_SPEC = Path.of("/etc/docker/plugins/weft.json");

  /**
   * The plugin's address while Weft is down. Docker does not retry an address that is not a URL,
   * and quotes it in its error.
   */
  private static final String DOWN_ADDRESS = "Weft is down: run 'weft up'";

  private static final Duration POLL = Duration.ofSeconds(1);

  static EngineCleanup of(WeftConfig.Docker config, HostFiles files) {
    return new EngineCleanup(
        config,
        new Engine(config.socket(), config.pluginSocket()),
        new Bindings(files.dockerState()));
  }

  /**
   * Removes the unused mirrors or, with {@code evict}, all of Weft's networks. Returns whether any
   * remain, and makes those fail fast. The agent must be down.
   */
  boolean run(boolean evict, Consumer<String> notes) {
    try (DockerRouter router = RouterController.open(config.pluginSocket())) {
      router.delete();
    }
    boolean remaining = !bindings.all().isEmpty();
    try {
      endStandIn(config);
      remaining = remaining || isMarkedDown();
      // A killed agent leaves its socket, which the engine would keep trying.
      if (Files.exists(config.pluginSocket())) {
        serve().close();
      }
      if (engine.mayBeRunning() && engine.responds(Engine.TIMEOUT_MILLIS)) {
        try (var _ = serve()) {
          List<String> kept = removeNetworks(evict);
          remaining = !kept.isEmpty();
          if (remaining) {
            notes.accept(
                "Docker keeps the networks that have containers or were created in Docker: %s; you can remove them with Docker, or with 'weft down --uninstall'"
                    .formatted(String.join(", ", kept)));
          }
        }
      } else if (remaining) {
        notes.accept(
            "Docker is not running; to remove Weft's networks, start it and run 'weft down%s'"
                .formatted(evict ? " --uninstall" : ""));
      }
      if (!remaining) {
        HostFiles.deleteTree(Path.of(config.pluginSocket() + ".netns"));
      }
    } catch (IOException | ApiException e) {
      notes.accept(
          "warning: cannot remove Weft's networks from Docker: %s; run 'weft down%s'"
              .formatted(e.getMessage(), evict ? " --uninstall" : ""));
    }
    markDown(remaining, notes);
    return remaining;
  }

  /** Accepts the engine's removals, and refuses its other calls, until no network is left. */
  void standIn(Runnable serving) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(standInLock(config));
    try (var _ = DirectoryLock.take(directory);
        ApiServer server = serve()) {
      // The engine would keep trying a socket that a signal left behind.
      Thread onSignal = new Thread(server::close);
      Runtime.getRuntime().addShutdownHook(onSignal);
      serving.run();
      while (hasNetworks()) {
        Thread.sleep(POLL);
      }
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }

  private boolean hasNetworks() {
    try {

      return !engine.mayBeRunning() || !removeNetworks(false).isEmpty();
    } catch (IOException | ApiException _) {
      return true;
    }
  }

  /** Makes way for the agent. */
  static void undo(WeftConfig.Docker config, Consumer<String> notes) {
    try {
      endStandIn(config);
    } catch (IOException e) {
      notes.accept("warning: cannot clean up after 'weft down': " + e);
    }
    markDown(false, notes);
  }

  private static Path standInLock(WeftConfig.Docker config) {
    return Path.of(config.pluginSocket() + ".down");
  }

  private static void endStandIn(WeftConfig.Docker config) throws IOException {
    Path directory = standInLock(config);
    if (Files.exists(directory)) {
      Optional<ProcessHandle> standIn = DirectoryLock.holder(directory);
      if (standIn.isPresent()) {
        standIn.get().destroyForcibly();
        // A dying process accepts connections for a moment, so its socket would count as in use.
        Files.deleteIfExists(config.pluginSocket());
      }
      HostFiles.deleteTree(directory);
    }
  }

  private static void markDown(boolean down, Consumer<String> notes) {
    try {
      if (down && !Files.exists(DOWN_SPEC)) {
        Files.createDirectories(DOWN_SPEC.getParent());
        Files.writeString(
            DOWN_SPEC,
            Engine.JSON
                    .createObjectNode()
                    .put(
                        "Addr",
                        DOWN_ADDRESS + ", or 'weft down --uninstall' to remove its networks")
                + "\n");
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

  /** Returns the names of the networks that stay. */
  private List<String> removeNetworks(boolean evict) throws IOException {
    Set<String> used = engine.usedNetworks();
    List<String> kept = new ArrayList<>();
    for (EngineNetwork network : engine.networks()) {
      boolean unused = !used.contains(network.id()) && !used.contains(network.name());
      if (evict ? network.usesWeftIpam() : network.isMirror() && unused) {
        if (evict) {
          disconnectAll(network);
        }
        engine.removeNetwork(network.id());
        bindings.set(network.id(), null);
      } else if (network.usesWeftIpam()) {
        kept.add(network.name());
      }
    }
    return kept.stream().sorted().toList();
  }

  private void disconnectAll(EngineNetwork network) throws IOException {
    for (JsonNode endpoint : engine.endpoints(network.id(), Engine.TIMEOUT_MILLIS)) {
      try {
        engine.disconnect(network.id(), endpoint.path("Name").asString(""));
      } catch (ApiException _) {
        // It has stopped meanwhile. If not, the network's removal fails and names it.
      }
    }
  }

  private ApiServer serve() {
    return ApiServer.serve(config.pluginSocket(), PluginHandler::removalsOnly);
  }
}
