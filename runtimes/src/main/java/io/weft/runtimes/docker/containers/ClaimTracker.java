package io.weft.runtimes.docker.containers;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.EngineEvent;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.networks.Bindings;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Records which container has which address, from what {@link EngineFollower} sees. Thread-safe.
 */
public final class ClaimTracker {

  private static final String COMPOSE = "com.docker.compose.";
  private static final Duration CREATE_TO_START = Duration.ofSeconds(2);

  private final ControlPlane control;

  private final Bindings bindings;

  /** The containers whose next inspection may show new addresses. */
  private final Set<String> pending = ConcurrentHashMap.newKeySet();

  /** The containers that have never started and have a claimant's name, keyed by that name. */
  private final Map<String, Claimant> replacements = new ConcurrentHashMap<>();

  /** Each endpoint's container, in case no inspection sees its addresses. */
  private final Map<Owner, Joined> joined = new ConcurrentHashMap<>();

  private volatile long newUntilNanos = System.nanoTime();

  private record Joined(String containerId, String name, Set<String> fixed) {
    Claimant claimant(IpAddress address) {
      return new Claimant(
          Owner.Kind.DOCKER, containerId, name, fixed.contains(address.toString()), "", "");
    }
  }

  public ClaimTracker(ControlPlane control, Bindings bindings) {
    this.control = control;
    this.bindings = bindings;
  }

  /** Starts over from a listing of all containers, and returns those to inspect. */
  Set<String> resync(JsonNode containers) {
    replacements.clear();
    Map<String, Claimant> missing = new HashMap<>();
    claimants().stream().filter(c -> !c.isRemoved()).forEach(c -> missing.put(c.id(), c));
    for (JsonNode container : containers) {
      String id = container.path("Id").asString("");
      missing.remove(id);
      if (container.path("State").asString("").equals("created")) {
        created(id, stableName(container.at("/Names/0").asString(""), container.path("Labels")));
      }
      if (container
          .at("/NetworkSettings/Networks")
          .valueStream()
          .anyMatch(n -> binding(n) != null && !n.path("IPAddress").asString("").isEmpty())) {
        pending.add(id);
      }
    }
    missing.values().forEach(this::removed);
    return pending();
  }

  /** Takes an event, and returns whether its container must be inspected. */
  boolean observe(EngineEvent event) {
    String id = event.container();
    String name = stableName(event.attributes().path("name").asString(""), event.attributes());
    switch (event.kind()) {
      case "network connect" -> {
        if (bindings.all().containsKey(event.id())) {
          pending.add(id);
        }
      }
      case "container create" -> {
        long ageNanos = Math.max(0, Duration.between(event.time(), Instant.now()).toNanos());
        newUntilNanos = System.nanoTime() - ageNanos + CREATE_TO_START.toNanos();
        created(id, name);
      }
      case "container start" -> {
        newUntilNanos = System.nanoTime();
        replacements.values().removeIf(c -> c.id().equals(id));
      }
      case "container destroy" -> removed(new Claimant(Owner.Kind.DOCKER, id, name));
      default -> {}
    }
    return pending.contains(id);
  }

  private void created(String id, String name) {
    if (claimants().stream().anyMatch(c -> c.name().equals(name))) {
      replacements.put(name, new Claimant(Owner.Kind.DOCKER, id, name));
      pending.add(id);
    }
  }

  /** Notes which container an endpoint belongs to, from the container's summary. */
  void joined(Owner owner, JsonNode summary) {
    Set<String> fixed =
        summary
            .at("/NetworkSettings/Networks")
            .valueStream()
            .flatMap(
                n -> Stream.of(n.at("/IPAMConfig/IPv4Address"), n.at("/IPAMConfig/IPv6Address")))
            .map(address -> address.asString(""))
            .collect(Collectors.toSet());
    String name = stableName(summary.at("/Names/0").asString(""), summary.path("Labels"));
    joined.put(owner, new Joined(summary.path("Id").asString(""), name, fixed));
  }

  /**
   * Records the missing claims of an endpoint that is about to be released. If its container stops
   * before the connect event is handled, the inspection shows no addresses.
   */
  void releasing(Owner owner) {
    Joined container = joined.remove(owner);
    if (container == null) {
      return;
    }
    for (EndpointRequest.Claim claim :
        control.endpoints(local -> missingClaims(local, owner, container))) {
      var _ = control.step(_ -> claim);
    }
  }

  private static List<EndpointRequest.Claim> missingClaims(
      LifecycleView local, Owner owner, Joined container) {
    LocalEndpoint endpoint = local.of(owner).orElse(null);
    if (endpoint == null) {
      return List.of();
    }
    String networkId = endpoint.record().networkId();
    List<EndpointRequest.Claim> missing = new ArrayList<>();
    for (InetAddress ip : endpoint.record().ips()) {
      IpAddress address = IpAddress.of(ip);
      AddressClaim known = local.claims().get(AddressClaim.key(networkId, address));
      if (known == null || !known.claimant().id().equals(container.containerId())) {
        missing.add(new EndpointRequest.Claim(networkId, address, container.claimant(address)));
      }
    }
    return Collections.unmodifiableList(missing);
  }

  /** The claim's container or its replacement; null if there is neither. */
  @Nullable Claimant heir(AddressClaim claim) {
    Claimant claimant = claim.claimant();
    return claimant.isRemoved() ? replacements.get(claimant.name()) : claimant;
  }

  /** The containers whose claims may be out of date. */
  Set<String> pending() {
    return Set.copyOf(pending);
  }

  /** Whether a container was just created and has not started yet. */
  boolean expectsNewContainer() {
    return newUntilNanos - System.nanoTime() > 0;
  }

  /**
   * The name that a container shares with its replacement. Compose creates a replacement under a
   * temporary name.
   */
  private static String stableName(String name, JsonNode labels) {
    return labels.path(COMPOSE + "oneoff").asString("").equals("False")
            && labels.has(COMPOSE + "container-number")
        ? String.join(
            "/",
            labels.path(COMPOSE + "project").asString(""),
            labels.path(COMPOSE + "service").asString(""),
            labels.path(COMPOSE + "container-number").asString(""))
        : name.replaceFirst("^/", "");
  }

  private List<Claimant> claimants() {
    return control.endpoints(LifecycleView::claims).values().stream()
        .map(AddressClaim::claimant)
        .filter(c -> c.runtime() == Owner.Kind.DOCKER)
        .toList();
  }

  /**
   * Records a container's address claims. The follower's lock keeps a claim from following its
   * container's removal.
   *
   * @param last false if another inspection follows
   */
  void inspected(String id, JsonNode container, boolean last) {
    if (pending.contains(id) && container.has("Id")) {
      record(container);
    }
    if (last) {
      pending.remove(id);
    }
  }

  private void record(JsonNode container) {
    Claimant described = claimant(container, false);
    replacements.computeIfPresent(
        described.name(), (_, known) -> known.id().equals(described.id()) ? described : known);
    for (JsonNode network : container.at("/NetworkSettings/Networks")) {
      claim(container, network, "IPAddress", "IPv4Address");
      claim(container, network, "GlobalIPv6Address", "IPv6Address");
    }
  }

  private void claim(JsonNode container, JsonNode network, String key, String fixedKey) {
    Bindings.Binding binding = binding(network);
    String address = network.path(key).asString("");
    if (binding != null && !address.isEmpty()) {
      Claimant claimant =
          claimant(container, !network.path("IPAMConfig").path(fixedKey).asString("").isEmpty());
      var _ =
          control.step(
              _ -> new EndpointRequest.Claim(binding.networkId(), Pool.address(address), claimant));
    }
  }

  private Bindings.@Nullable Binding binding(JsonNode network) {
    return bindings.all().get(network.path("NetworkID").asString(""));
  }

  private static Claimant claimant(JsonNode container, boolean fixed) {
    return new Claimant(
        Owner.Kind.DOCKER,
        container.path("Id").asString(""),
        stableName(container.path("Name").asString(""), container.at("/Config/Labels")),
        fixed,
        StartOrder.mountId(container),
        container.path("HostsPath").asString(""));
  }

  private void removed(Claimant container) {
    pending.remove(container.id());
    joined.values().removeIf(j -> j.containerId().equals(container.id()));
    replacements.values().removeIf(c -> c.id().equals(container.id()));
    var _ = control.step(_ -> new EndpointRequest.ContainerRemoved(container));
  }
}
