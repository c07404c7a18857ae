package io.weft.runtimes.docker;

import io.weft.node.api.ApiException;
import io.weft.node.api.HttpExchange;
import io.weft.node.datadir.HostFiles;
import io.weft.node.dns.DnsService;
import io.weft.node.http.ApiServer;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.ClaimTracker;
import io.weft.runtimes.docker.containers.ContainerController;
import io.weft.runtimes.docker.containers.ContainerHealth;
import io.weft.runtimes.docker.containers.ContainerTable;
import io.weft.runtimes.docker.containers.Containers;
import io.weft.runtimes.docker.containers.DiscoveredContainers;
import io.weft.runtimes.docker.containers.EngineFollower;
import io.weft.runtimes.docker.containers.FailedStarts;
import io.weft.runtimes.docker.containers.HostsFiles;
import io.weft.runtimes.docker.containers.ImageLabels;
import io.weft.runtimes.docker.containers.Inspector;
import io.weft.runtimes.docker.containers.Orphans;
import io.weft.runtimes.docker.containers.Releases;
import io.weft.runtimes.docker.containers.ReturningContainers;
import io.weft.runtimes.docker.containers.Sandboxes;
import io.weft.runtimes.docker.containers.SharedNamespaces;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineEvent;
import io.weft.runtimes.docker.networks.AutomaticSubnets;
import io.weft.runtimes.docker.networks.Bindings;
import io.weft.runtimes.docker.networks.NetworkController;
import io.weft.runtimes.docker.outbound.DefaultRoutes;
import io.weft.runtimes.docker.outbound.GatewayBridge;
import io.weft.runtimes.docker.outbound.HostPorts;
import io.weft.runtimes.docker.outbound.RouterController;
import io.weft.runtimes.docker.plugin.IpamDriver;
import io.weft.runtimes.docker.plugin.NetworkDriver;
import io.weft.runtimes.docker.plugin.PluginHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the plugin socket, and runs the controllers whenever the engine or the registry changes.
 * Those that call the engine have a thread of their own, so that a slow engine delays no container.
 */
public final class DockerService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DockerService.class);
  private static final long RECONNECT_MILLIS = 250;
  private static final long FLUSH_SECONDS = 3;

  /** Less than the 15 s for which Docker retries a call that it cannot deliver. */
  private static final Duration DRAIN = Duration.ofSeconds(10);

  private final ControlLoop engineLoop = new ControlLoop("weft-docker", this::reconcileEngine);
  private final ControlLoop tableLoop =
      new ControlLoop("weft-docker-containers", this::reconcileTable);
  private final AtomicBoolean networksChanged = new AtomicBoolean(true);
  private final AtomicBoolean tableChanged = new AtomicBoolean(true);

  private final ControlPlane control;
  private final DnsService dns;
  final Engine engine;
  private final Bindings bindings;
  private final NetworkController networks;
  private final IpamDriver ipam;
  private final EngineFollower follower;
  private final Sandboxes sandboxes;
  private final ContainerController containers;
  private final ContainerHealth health;
  private final DiscoveredContainers discovered;
  private final SharedNamespaces shared;
  private final Orphans orphans;
  private final FailedStarts failedStarts;
  private final HostsFiles hostsFiles;
  private final GatewayBridge gateway;
  private final DefaultRoutes routes;
  private final HostPorts ports;
  private final RouterController router;
  private final ApiServer server;

  private volatile @Nullable HttpExchange events;
  private volatile boolean closed;
  private boolean mirrored;
  private boolean orphansSettled;
  private boolean tableSettled;
  private boolean auditDue;

  private DockerService(
      WeftConfig.Docker config, Path stateFile, ControlPlane control, DnsService dns) {
    this.control = control;
    this.dns = dns;
    engine = new Engine(config.socket(), config.pluginSocket());
    bindings = new Bindings(stateFile);
    BooleanSupplier engineReady = () -> events != null;
    Predicate<String> isWeftNetwork = id -> bindings.all().containsKey(id);
    ClaimTracker claims = new ClaimTracker(control, bindings);
    gateway =
        new GatewayBridge(engine, engineReady, stateFile.resolveSibling("docker-defaults.json"));
    ImageLabels images = new ImageLabels(engine, stateFile.resolveSibling(HostFiles.IMAGE_LABELS));
    Inspector inspector =
        new Inspector(
            engine, images, gateway::translated, gateway::routesIpv6, isWeftNetwork, dns::addHosts);
    follower = new EngineFollower(engine, inspector, claims, this::containersChanged);
    Releases releases = new Releases(control, engine, claims);
    discovered = new DiscoveredContainers(control);
    Containers descriptions = new Containers(engine, engineReady, discovered, claims, inspector);
    AutomaticSubnets subnets = new AutomaticSubnets(control, bindings);
    networks =
        new NetworkController(
            control, engine, bindings, subnets, stateFile.resolveSibling(HostFiles.COMPOSE_DOWN));
    ipam =
        new IpamDriver(
            control,
            releases,
            networks,
            bindings,
            subnets,
            new ReturningContainers(control, engine, follower, claims, engineReady));
    hostsFiles = new HostsFiles(control, engine, descriptions);
    sandboxes = new Sandboxes(control, descriptions, follower, engine.sandboxPaths(), dns);
    containers = new ContainerController(control, descriptions, sandboxes);
    health = new ContainerHealth(control);
    shared = new SharedNamespaces(control);
    orphans = new Orphans(control, engine, bindings);
    failedStarts = new FailedStarts(control, engine, isWeftNetwork);

    routes = new DefaultRoutes(control, gateway);
    ports = new HostPorts(control, gateway, sandboxes);
    router =
        new RouterController(control, config.pluginSocket(), networks::gatewaysOf, tableLoop::wake);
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
            router,
            routes,
            ports);
    try {
      server =
          ApiServer.serve(
              config.pluginSocket(), workers -> new PluginHandler(driver, ipam, workers));
    } catch (ApiException e) {
      router.close();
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
    EngineCleanup.undo(config, note -> LOG.warn("event=docker-spec-unchanged cause=\"{}\"", note));
    DockerService service = new DockerService(config, stateFile, control, dns);
    service.engineLoop.start();
    service.tableLoop.start();
    Thread.ofPlatform().name("weft-docker-events").daemon().start(service::follow);
    return service;
  }

  /** Asks for a pass without blocking. */
  public void changed() {
    networksChanged();
    containersChanged();
  }

  private void networksChanged() {
    networksChanged.set(true);
    engineLoop.wake();
  }

  private void containersChanged() {
    tableChanged.set(true);
    tableLoop.wake();
  }

  /** Completes once the engine has Weft's current networks, or soon if it is slow or down. */
  public CompletableFuture<Boolean> flush() {
    networksChanged.set(true);
    return engineLoop.request().completeOnTimeout(false, FLUSH_SECONDS, TimeUnit.SECONDS);
  }

  void problems(Consumer<Problem> report) {
    Stream.of(orphans.problem(), hostsFiles.problem(), shared.problem())
        .forEach(problem -> problem.ifPresent(report));
    containers.problems(report);
    routes.problems(report);
    router.problems(report);
    ports.problems(report);
    if (events != null) {
      networks.problems(report);
      gateway.problem().ifPresent(report);
      engineLoop
          .failure()
          .or(tableLoop::failure)
          .map(failure ->
              Problem.warn(
                  "docker-reconcile-failed",
                  failure,
                  "check the Docker engine; the agent keeps retrying"))
          .ifPresent(report);
    }
  }

  private void follow() {
    while (!closed) {
      if (engine.mayBeRunning()) {
        try (HttpExchange stream = engine.subscribe()) {
          follower.resync();
          events = stream;
          control.event("docker-connected", "docker", "the engine's API is available");
          networksChanged.set(true);
          engineLoop.wakeInFull();
          Thread.ofPlatform().name("weft-docker-starts").daemon().start(failedStarts::retry);
          for (String line; !closed && (line = stream.readLine(Integer.MAX_VALUE)) != null; ) {
            observe(EngineEvent.parse(line));
          }
        } catch (IOException | RuntimeException e) {
          LOG.debug("event=docker-unreachable cause=\"{}\"", e.getMessage());
        }
      }
      if (events != null && !closed) {
        events = null;
        engine.reset();
        follower.engineStopped();
        gateway.engineStopped();
        ipam.engineStopped();
        control.event(
            "docker-disconnected",
            "docker",
            "containers keep their endpoints until the engine returns");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RECONNECT_MILLIS));
      engine.awaitSocket();
    }
  }

  private void observe(EngineEvent event) {
    follower.observe(event);
    // A network can be replaced only once its last container has gone.
    if (event.container().isEmpty()
        || networks.awaitsContainers()
        || gateway.problem().isPresent()) {
      networksChanged();
    }
  }

  private boolean reconcileEngine(boolean full) throws IOException {
    if (events == null) {
      return true;
    }
    auditDue |= full && follower.takeAudit();
    if (networksChanged.getAndSet(false) || auditDue || !mirrored || networks.hasUnfinishedWork()) {
      mirrored = false; // in case of an exception
      mirrored = networks.reconcile();
    }
    if (auditDue || !full || gateway.problem().isPresent()) {
      gateway.reconcile();
    }
    ports.reconcile();
    if (full || !orphansSettled) {
      orphansSettled = orphans.reconcile(follower.table());
    }
    if (auditDue) {
      follower.audit();
      auditDue = false;
    }
    if (full) {
      routes.reconcile();
      engine.sandboxPaths().prune();
    }
    return mirrored && orphansSettled;
  }

  private boolean reconcileTable(boolean full) {
    if (full) {
      router.audit();
    }

    if (tableChanged.getAndSet(false) || full || !tableSettled) {
      tableSettled = false; // in case of an exception
      tableSettled = apply(follower.table());
    }
    router.guard();
    return tableSettled;
  }

  private boolean apply(ContainerTable table) {
    containers.followSelectors();
    if (!table.complete()) {
      return true;
    }
    dns.describe(table.sandboxes(engine.nameServers()));
    router.reconcile(table);
    var states = health.report(table);
    shared.check(table);
    boolean listed = discovered.reconcile(table);
    return containers.reconcile(table, states) && listed;
  }

  /** Stops changing the host, which is out of its cluster. */
  public void withdraw() {
    stopControllers();
    router.delete();
  }

  private void stopControllers() {
    closed = true;
    engineLoop.stop();
    tableLoop.stop();
  }

  @Override
  public void close() throws IOException {
    // Docker repeats a call that was cut off without its body, which fails the container.
    server.drain(DRAIN);
    stopControllers();
    server.close();
    follower.close();
    routes.close();
    router.close();
    ports.close();
    sandboxes.close();
    HttpExchange stream = events;
    if (stream != null) {
      stream.close();
    }
  }
}
