package io.weft.runtimes.docker.outbound;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.Problem;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Gives {@code docker_gwbridge} the engine's defaults. Docker ignores them when it creates that
 * network, but uses one that exists. Options are immutable, so a change waits until the network has
 * no containers. Thread-safe.
 *
 * <p>Docker looks the network up just after a Join, and creates it if it is missing. A replacement
 * at that moment would fail the container's start, so replacements and Joins wait for each other.
 */
public final class GatewayBridge {
  private static final String PROBE = "io.weft.defaults";
  private static final int BOOT_MILLIS = 500;

  /** The time that Docker gets to attach a container after its Join. */
  private static final long ATTACH_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Engine engine;
  private final BooleanSupplier engineReady;
  private final Path file;
  private final BindingGuard guard = new BindingGuard();
  private volatile OutboundSettings outbound;
  private volatile @Nullable Map<String, String> defaults;
  private volatile @Nullable Problem problem;

  /** Read once for each run of the engine, as daemon.json may be edited long before a restart. */
  private volatile @Nullable NatFamilies nat;

  /** Until this time, Docker may still attach a container that the network does not list yet. */
  private long attachingUntilNanos = System.nanoTime();

  public GatewayBridge(Engine engine, BooleanSupplier engineReady, Path file) {
    this.file = file;
    outbound = OutboundSettings.load(file);
    this.engine = engine;
    this.engineReady = engineReady;
  }

  /** Forgets the cached defaults, since the engine may restart with others. */
  public synchronized void engineStopped() {
    defaults = null;
    nat = null;
  }

  public Optional<Problem> problem() {
    return Optional.ofNullable(problem);
  }

  /** The engine's settings, or the last known ones while it boots. */
  OutboundSettings outbound() {
    if (defaults == null && hasBooted()) {
      reconcile();
    }
    return outbound;
  }

  /** The IP versions for which the engine writes NAT rules, also while it boots. */
  NatFamilies nat() {
    NatFamilies known = nat;
    return known != null ? known : EngineNat.read(engine, outbound.ipv6());
  }

  /** The IP versions whose published ports need no docker-proxy. Never calls the engine. */
  public NatFamilies translated() {
    NatFamilies rules = nat();
    return new NatFamilies(rules.ipv4(), rules.ipv6() && outbound.ipv6());
  }

  /** Whether containers get outbound IPv6, as far as is known. */
  public boolean routesIpv6() {
    return outbound.ipv6();
  }

  /** Whether {@link #outbound} comes from the running engine. */
  boolean isCurrent() {
    return defaults != null;
  }

  /** Prepares the network for a Join, and refuses one whose ports would be too widely published. */
  void admit(JsonNode join) {
    // A booting engine serves no API, and only restarts containers that it ran before. A slow one
    // may accept the probe, or the agent's subscription, while the probe waits.
    if (!hasBooted() && !engine.responds(BOOT_MILLIS) && !hasBooted()) {
      engine
          .setting("ip")
          .filter(ip -> !BindingGuard.isWildcard(ip))
          .findFirst()
          .ifPresent(ip -> guard.add(ip, join.at(DefaultRoutes.BINDINGS)));
      return;
    }
    // Without defaults, the network that Docker creates is right.
    if (!Map.of().equals(defaults) || problem != null) {
      reconcileAndAdmit(join);
    }
  }

  private synchronized void reconcileAndAdmit(JsonNode join) {
    reconcile();
    Problem found = problem;
    if (found == null) {
      return;
    }
    if (found.severity() == Problem.Severity.FAIL
        && join.at("/Options/com.docker.network.portmap")
            .valueStream()
            .anyMatch(port -> port.path("HostIP").asString("").isEmpty())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "%s; give -p a host address, or %s".formatted(found.message(), found.remedy()));
    }
    attachingUntilNanos = System.nanoTime() + ATTACH_NANOS;
  }

  private boolean hasBooted() {
    return engineReady.getAsBoolean() || engine.hasClients();
  }

  public synchronized void reconcile() {
    Map<String, String> known = defaults;
    try {
      BridgeSettings settings = inspect(known != null ? known : readDefaults());
      if (nat == null || settings.outbound().ipv6() != outbound.ipv6()) {
        nat = EngineNat.read(engine, settings.outbound().ipv6());
      }
      if (!settings.outbound().equals(outbound)) {
        outbound = settings.outbound();
        outbound.save(file);
      }
      known = settings.defaults();
      problem = apply(settings);
      Set<PortRange> exposed = new HashSet<>();
      if (problem != null && settings.exposesPorts()) {
        for (var container : settings.existing().path("Containers").properties()) {
          BindingGuard.unaddressed(engine.inspect(container.getKey())).forEach(exposed::add);
        }
      }
      guard.replace(outbound.binding(), exposed);
    } catch (IOException | ApiException e) {
      problem =
          Problem.fail(
              "docker-defaults-ignored",
              "cannot apply the engine's defaults to docker_gwbridge: " + e.getMessage(),
              "check the Docker engine; the agent keeps retrying");
    }
    // Set last: once the defaults are known, a Join may proceed without the lock.
    defaults = known;
  }

  /** Inspects the network. If it looks ready for replacement, waits for admitted containers. */
  private BridgeSettings inspect(Map<String, String> known) throws IOException {
    long waitNanos = attachingUntilNanos - System.nanoTime();
    BridgeSettings settings = new BridgeSettings(known, engine.network(BridgeSettings.NAME));
    if (waitNanos <= 0 || settings.inUse() || settings.differences().isEmpty()) {
      return settings;
    }
    try {
      TimeUnit.NANOSECONDS.sleep(attachingUntilNanos - System.nanoTime());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while Docker was attaching a container");
    }
    return new BridgeSettings(known, engine.network(BridgeSettings.NAME));
  }

  /**
   * Reads the engine's defaults, which the API shows only in a new network. The temporary network
   * is configuration-only, so it has no device.
   */
  private Map<String, String> readDefaults() throws IOException {
    engine.removeNetwork(PROBE); // left by a crash
    engine.createNetwork(EngineNetwork.bridge(PROBE).put("ConfigOnly", true));
    JsonNode probe = engine.network(PROBE);
    engine.removeNetwork(PROBE);
    if (probe.isMissingNode()) {
      throw new IOException("the temporary network " + PROBE + " was removed");
    }
    return BridgeSettings.defaults(probe, engine.network("bridge"));
  }

  private @Nullable Problem apply(BridgeSettings settings) throws IOException {
    if (settings.differences().isEmpty()) {
      return null;
    }
    if (settings.inUse()) {
      String message =
          "docker_gwbridge is in use and differs from the engine's defaults in "
              + String.join(", ", settings.differences());
      String remedy = settings.remedyIfInUse();
      return settings.exposesPorts()
          ? Problem.fail(
              "docker-defaults-ignored",
              message + ", so Weft must block the ports that -p opens on other addresses",
              remedy)
          : Problem.warn("docker-defaults-ignored", message, remedy);
    }
    JsonNode existing = settings.existing();
    if (!existing.isMissingNode()) {
      engine.removeNetwork(existing.path("Id").asString(""));
    }
    engine.createNetwork(settings.request());
    return null;
  }
}
