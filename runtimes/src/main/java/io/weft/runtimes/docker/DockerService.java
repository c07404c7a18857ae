package io.weft.runtimes.docker;

import io.weft.node.api.ApiException;
import io.weft.node.api.HttpExchange;
import io.weft.node.dns.DnsService;
import io.weft.node.http.ApiServer;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.ClaimTracker;
import io.weft.runtimes.docker.containers.ContainerController;
import io.weft.runtimes.docker.containers.ContainerHealth;
import io.weft.runtimes.docker.containers.ContainerNames;
import io.weft.runtimes.docker.containers.Containers;
import io.weft.runtimes.docker.containers.DiscoveredContainers;
import io.weft.runtimes.docker.containers.HostsFiles;
import io.weft.runtimes.docker.containers.Releases;
import io.weft.runtimes.docker.containers.ReturningContainers;
import io.weft.runtimes.docker.containers.Sandboxes;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.networks.AutomaticSubnets;
import io.weft.runtimes.docker.networks.Bindings;
import io.weft.runtimes.docker.networks.NetworkController;
import io.weft.runtimes.docker.outbound.AddressHider;
import io.weft.runtimes.docker.outbound.DefaultRoutes;
import io.weft.runtimes.docker.outbound.GatewayBridge;
import io.weft.runtimes.docker.outbound.HostPorts;
import io.weft.runtimes.docker.plugin.IpamDriver;
import io.weft.runtimes.docker.plugin.NetworkDriver;
import io.weft.runtimes.docker.plugin.PluginHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the plugin socket, and runs the controllers whenever the engine or the registry changes.
 */
public final class DockerService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DockerService.class);
  private static final long RECONNECT_MILLIS = 250;
  private static final long RETRY_MILLIS = 1_000;
  private static final long RESYNC_MILLIS = 10_000;
  private static final long FLUSH_SECONDS = 3;

  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;
  private final NetworkController networks;
  private final IpamDriver ipam;
  private final ClaimTracker claims;
  private final Containers descriptions;
  private final Sandboxes sandboxes;
  private final ContainerController containers;
  private final ContainerHealth health;
  private final ContainerNames names;
  private final HostsFiles hostsFiles;
  private final DiscoveredContainers discovered;
  private final GatewayBridge gateway;
  private final DefaultRoutes routes;
  private final HostPorts ports;
  private final AddressHider hider;
  private final ApiServer server;

  /** Requests for a pass, each completed once the networks are reconciled. */
  private final BlockingQueue<CompletableFuture<Boolean>> requests = new LinkedBlockingQueue<>();

  private final Thread controller =
      Thread.ofPlatform().name("weft-docker").daemon().unstarted(this::control);
  private volatile @Nullable HttpExchange events;
  private volatile boolean closed;
  private volatile String lastFailure = "";

  private DockerService(
      WeftConfig.Docker config, Path stateFile, ControlPlane control, DnsService dns) {
    this.control = control;
    engine = new Engine(config.socket(), config.pluginSocket());
    bindings = new Bindings(stateFile);
    claims = new ClaimTracker(control, engine, bindings);
    Releases releases = new Releases(control, engine, claims);
    discovered = new DiscoveredContainers(control, engine);
    descriptions =
        new Containers(
            engine, () -> events != null, discovered, claims, id -> bindings.all().containsKey(id));
    AutomaticSubnets subnets = new AutomaticSubnets(control, bindings);
    networks = new NetworkController(control, engine, bindings, subnets);
    ipam =
        new IpamDriver(
            control,
            releases,
            networks,
            bindings,
            subnets,
            new ReturningContainers(control, engine, claims, () -> events != null));
    hostsFiles = new HostsFiles(control, engine, descriptions);
    names = new ContainerNames(engine, dns::describe, dns::addHosts);
    sandboxes = new Sandboxes(control, descriptions, names, engine.sandboxPaths(), dns);
    containers = new ContainerController(control, engine, bindings, descriptions, sandboxes);
    health = new ContainerHealth(control, engine);
    gateway =
        new GatewayBridge(
            engine, () -> events != null, stateFile.resolveSibling("docker-defaults.json"));
    routes = new DefaultRoutes(control, gateway, this::changed);
    ports = new HostPorts(control, gateway, sandboxes);
    hider = new AddressHider(control, descriptions, () -> events != null);
    NetworkDriver driver =
        new NetworkDriver(
            control,
            releases,
            networks,
            bindings,
            ipam,
            descriptions,
            sandboxes,
            hostsFiles,
            hider,
            routes,
            ports);
    try {
      server =
          ApiServer.serve(
              config.pluginSocket(), workers -> new PluginHandler(driver, ipam, workers));
    } catch (ApiException e) {
      hider.close();
      sandboxes.close();
      throw e;
    }
  }

  /**
   * Starts the driver; the engine may start before or after.
   *
   * @throws ApiException if the plugin socket cannot be created
   */
  public static DockerService start(
      WeftConfig.Docker config, Path stateFile, ControlPlane control, DnsService dns) {
    DockerService service = new DockerService(config, stateFile, control, dns);
    markDown(false);
    service.controller.start();
    Thread.ofPlatform().name("weft-docker-events").daemon().start(service::follow);
    return service;
  }

  /** Asks for a pass without blocking. */
  public void changed() {
    if (requests.isEmpty()) {
      requests.add(new CompletableFuture<>());
    }
  }

  /** Completes once the engine has Weft's current networks, or with false if it is slow or down. */
  public CompletableFuture<Boolean> flush() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    requests.add(done);
    return done.completeOnTimeout(false, FLUSH_SECONDS, TimeUnit.SECONDS);
  }

  void problems(Consumer<Problem> report) {
    containers.problems(report);
    hostsFiles.problem().ifPresent(report);
    discovered.problem().ifPresent(report);
    if (events != null) {
      networks.problems(report);
    }
    routes.problems(report);
    hider.problems(report);
    ports.problems(report);
    gateway.problem().filter(_ -> events != null).ifPresent(report);
    String failure = lastFailure;
    if (events != null && !failure.isEmpty()) {
      report.accept(
          Problem.warn(
              "docker-reconcile-failed",
              failure,
              "check the Docker engine; the agent keeps retrying"));
    }
  }

  private void follow() {
    while (!closed) {
      if (engine.mayBeRunning()) {
        try (HttpExchange stream = engine.subscribe()) {
          health.resync();
          events = stream;
          control.event("docker-connected", "docker", "the engine's API is available");
          claims.resync();
          hider.resync();
          names.resync();
          for (String line = "{}";
              !closed && line != null;
              line = stream.readLine(Integer.MAX_VALUE)) {
            claims.observe(line);
            descriptions.observe(line);
            names.observe(line);
            hider.observe(line);
            health.observe(line);
            discovered.observe(line);
            changed();
          }
        } catch (IOException | RuntimeException e) {
          LOG.debug("event=docker-unreachable cause=\"{}\"", e.getMessage());
        }
      }
      if (events != null && !closed) {
        events = null;
        engine.reset();
        gateway.engineStopped();
        ipam.engineStopped();
        control.event(
            "docker-disconnected",
            "docker",
            "containers keep their endpoints until the engine returns");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RECONNECT_MILLIS));
    }
  }

  private void control() {
    boolean settled = true;
    long namesCheckedNanos = System.nanoTime();

    while (!closed) {
      List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
      try {
        Optional.ofNullable(
                requests.poll(settled ? RESYNC_MILLIS : RETRY_MILLIS, TimeUnit.MILLISECONDS))
            .ifPresent(waiting::add);
        requests.drainTo(waiting);
        containers.followSelectors();
        if (events != null) {
          hider.reconcile();
          names.retry();
          boolean mirrored = networks.reconcile();
          waiting.forEach(request -> request.complete(true));
          health.report();
          settled = containers.reconcile() && mirrored;
          routes.reconcile();
          ports.reconcile();
          if (System.nanoTime() - namesCheckedNanos
              > TimeUnit.MILLISECONDS.toNanos(RESYNC_MILLIS)) {
            names.reconcile();
            engine.sandboxPaths().prune();
            namesCheckedNanos = System.nanoTime();
          }
          lastFailure = "";
        }
      } catch (InterruptedException _) {
        return;
      } catch (IOException | RuntimeException e) {
        settled = false;
        if (!closed && !e.toString().equals(lastFailure)) {
          lastFailure = e.toString();
          LOG.warn("event=docker-reconcile-failed cause=\"{}\"", lastFailure);
        }
      } finally {
        waiting.forEach(request -> request.complete(false));
      }
    }
  }

  /** Removes the mirrors, as this host has left its cluster. Those with containers stay. */
  public void withdraw() {
    stopController();
    try {
      for (EngineNetwork network : events == null ? List.<EngineNetwork>of() : engine.networks()) {
        if (network.isMirror() && engine.endpoints(network.id(), Engine.TIMEOUT_MILLIS).isEmpty()) {
          engine.removeNetwork(network.id());
        }
      }
    } catch (IOException | ApiException e) {
      LOG.warn("event=docker-networks-left cause=\"{}\"", e.getMessage());
    }
    markDown(!bindings.all().isEmpty());
  }

  private static void markDown(boolean down) {
    EngineCleanup.markDown(
        down, note -> LOG.warn("event=docker-spec-unchanged cause=\"{}\"", note));
  }

  private void stopController() {
    closed = true;
    controller.interrupt();
    try {
      controller.join(RETRY_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    stopController();
    server.close();
    claims.close();
    names.close();
    routes.close();
    hider.close();
    ports.close();
    sandboxes.close();
    HttpExchange stream = events;
    if (stream != null) {
      stream.close();
    }
  }
}
