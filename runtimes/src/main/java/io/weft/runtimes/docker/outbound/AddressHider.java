package io.weft.runtimes.docker.outbound;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.NetworkKind;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.Containers;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides when to hide a container's address on {@code docker_gwbridge}. Docker reports nothing
 * about that interface, so this follows the driver's calls and the engine's events. It bypasses the
 * kernel worker, because before Docker 28.1 it races the container's process. Thread-safe.
 */
public final class AddressHider implements AutoCloseable {
  private static final long AUDIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Bounds the idle cost on a host with many containers. */
  private static final int AUDITS_PER_PASS = 32;

  private final ControlPlane control;
  private final Containers containers;
  private final BooleanSupplier engineReady;

  /** The containers that have an endpoint of a {@code hidden} network, by namespace path. */
  private final Map<String, ContainerUplink> uplinks = new ConcurrentHashMap<>();

  /** The containers whose networks have changed since the last pass. */
  private final Set<String> reconnected = ConcurrentHashMap.newKeySet();

  private long auditedNanos = System.nanoTime();

  public AddressHider(ControlPlane control, Containers containers, BooleanSupplier engineReady) {
    this.control = control;
    this.containers = containers;
    this.engineReady = engineReady;
  }

  /** Handles a Join after which Docker adds the uplink, unless another network has a gateway. */
  public void joined(LocalEndpoint endpoint) {
    if (hides(endpoint)) {
      uplinkOf(endpoint.netns()).hideOnceRouted();
    }
  }

  /**
   * Handles EndpointOperInfo. From Docker 28.1 it follows each connection to a network, and
   * precedes the container's process.
   */
  public void connected(Owner owner) {
    control
        .endpoints(local -> local.of(owner))
        .map(endpoint -> uplinks.get(endpoint.netns()))
        .ifPresent(ContainerUplink::reconcile);
  }

  /** Handles Leave, while the interface is still there: routes would go with their source. */
  public void left(String netns) {
    ContainerUplink uplink = uplinks.get(netns);
    if (uplink != null && !uplink.reconcile() && uplinks.remove(netns, uplink)) {
      uplink.close();
    }
  }

  /**
   * Shows the addresses until the engine's API is up. An engine activates its plugins before it
   * restores live containers, and finds their interfaces only by address.
   */
  public void engineStarting() {
    if (!engineReady.getAsBoolean()) {
      byNamespace().keySet().forEach(netns -> uplinkOf(netns).reveal());
    }
  }

  /**
   * Takes a line of the engine's event stream. A disconnect can bring a new uplink, and before
   * Docker 28 a container's sysctls can be written after its address was hidden.
   */
  public void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    switch (event.path("Action").asText()) {
      case "connect", "disconnect" ->
          reconnected.add(event.at("/Actor/Attributes/container").asText());
      case "start" -> reconnected.add(event.at("/Actor/ID").asText());
      default -> {}
    }
  }

  /** Rechecks all containers in the next pass, since events were missed. */
  public void resync() {
    uplinks.values().forEach(ContainerUplink::markDirty);
  }

  /** Runs one pass, on the controller's thread. */
  public void reconcile() {
    Set<String> changed = Set.copyOf(reconnected);
    reconnected.removeAll(changed);
    Map<String, List<LocalEndpoint>> wanted = byNamespace();
    uplinks.keySet().stream().filter(netns -> !wanted.containsKey(netns)).forEach(this::left);
    long now = System.nanoTime();
    if (now - auditedNanos >= AUDIT_NANOS) {
      auditedNanos = now;
      uplinks.values().stream()
          .map(uplink -> Map.entry(uplink, uplink.checkedNanos() - now))
          .sorted(Map.Entry.comparingByValue())
          .limit(AUDITS_PER_PASS)
          .forEach(oldest -> oldest.getKey().markDirty());
    }
    wanted.forEach(
        (netns, endpoints) -> {
          ContainerUplink uplink = uplinkOf(netns);
          if (uplink.isDirty()
              || endpoints.stream()
                  .flatMap(e -> containers.cachedId(e.owner()).stream())
                  .anyMatch(changed::contains)) {
            var _ = uplink.reconcile();
          }
        });
  }

  public void problems(Consumer<Problem> report) {
    uplinks.values().stream()
        .flatMap(uplink -> uplink.failure().stream())
        .min(Comparator.naturalOrder())
        .ifPresent(
            failure ->
                report.accept(
                    Problem.warn(
                        "docker-address-visible",
                        "cannot hide the docker_gwbridge address of container " + failure,
                        "remove the cause, or run 'weft network update NAME --docker-interfaces one'; then restart the container")));
  }

  private ContainerUplink uplinkOf(String netns) {
    return uplinks.computeIfAbsent(
        netns, _ -> new ContainerUplink(netns, () -> members(netns), containers));
  }

  /** The endpoints that want the address hidden, by namespace. */
  private Map<String, List<LocalEndpoint>> byNamespace() {
    return control.ownedBy(Owner.Kind.DOCKER).stream()
        .filter(AddressHider::hides)
        .collect(Collectors.groupingBy(LocalEndpoint::netns));
  }

  /** A namespace's endpoints, except on internal networks, which do not use the uplink. */
  private List<LocalEndpoint> members(String netns) {
    return control.ownedBy(Owner.Kind.DOCKER).stream()
        .filter(endpoint -> endpoint.netns().equals(netns))
        .filter(endpoint -> hides(endpoint) || !isInternal(endpoint))
        .toList();
  }

  private boolean isInternal(LocalEndpoint endpoint) {
    return control
        .registry(view -> view.networkById(endpoint.record().networkId()))
        .filter(network -> network.kind() == NetworkKind.INTERNAL)
        .isPresent();
  }

  private static boolean hides(LocalEndpoint endpoint) {
    return endpoint.options().hidesUplink() && !endpoint.netns().isEmpty();
  }

  @Override
  public void close() {
    uplinks.values().forEach(ContainerUplink::close);
  }
}
