package io.weft.runtimes.docker.networks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryView;
import io.weft.runtimes.docker.agent.Absences;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.ComposeLabels;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.networks.Bindings.Binding;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reconciles networks both ways: Weft's are mirrored into the engine, and those that users create
 * in the engine are created in Weft. The driver cannot do the latter, as Docker never tells it a
 * network's name.
 *
 * <p>The engine calls the driver back while this class creates or removes a network, and locks a
 * network while it calls the driver. So only binding, which just reads the engine, holds this
 * object's lock.
 */
public final class NetworkController {
  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;
  private final UserNetworks users;
  private final Mirrors mirrors;
  private final PendingNetworks pending;

  /**
   * The bound networks that are missing from the engine's list. The engine stops listing a network
   * before it tells the driver of the removal.
   */
  private final Absences<String> unlisted = new Absences<>(Duration.ofSeconds(10));

  /** The failures of the last pass, by network name. */
  private volatile Map<String, String> problems = Map.of();

  private volatile boolean occupied;
  private volatile boolean postponed;
  private volatile Map<String, List<IpAddress>> gateways = Map.of();
  private volatile long replacingUntilNanos = System.nanoTime();

  /** The engine's networks, those of them to remove, and failures by name. */
  public record Survey(
      List<EngineNetwork> listed, List<EngineNetwork> stale, Map<String, String> problems) {
    /** The error that explains why containers cannot join the selected networks. */
    public ApiException refusal(Predicate<EngineNetwork> which) {
      return new ApiException(
          ErrorKind.REFUSED,
          listed.stream()
              .filter(which)
              .flatMap(n -> Optional.ofNullable(problems.get(n.name())).stream())
              .findFirst()
              .orElse(
                  "this Docker network has no Weft network; check 'weft networks' and 'weft status'"));
    }
  }

  public NetworkController(
      ControlPlane control,
      Engine engine,
      Bindings bindings,
      AutomaticSubnets subnets,
      Path composeDown) {
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
    users = new UserNetworks(control, subnets);
    pending = new PendingNetworks(engine);
    mirrors = new Mirrors(control, engine, bindings, pending, composeDown);
  }

  public PendingNetworks pending() {
    return pending;
  }

  /** Runs one pass, on the controller's thread. Returns false if another is due soon. */
  public boolean reconcile() throws IOException {
    Survey survey = bindAll();
    Map<String, String> found = survey.problems();
    for (EngineNetwork docker : survey.stale()) {
      try {
        remove(docker);
        survey.listed().remove(docker);
      } catch (ApiException e) {
        found.put(docker.name(), e.line());
      }
    }
    if (mirrors.reconcile(survey.listed(), found)) {
      found.putAll(bindAll().problems());
    }
    found.forEach((name, problem) -> {
      if (!problem.equals(problems.get(name))) {
        control.event("docker-network-failed", name, problem);
      }
    });
    problems = found;
    occupied = mirrors.isOccupied();
    return !mirrors.isWaiting();
  }

  /**
   * Whether the last pass left something that a container's removal could make possible.
   * Thread-safe.
   */
  public boolean awaitsContainers() {
    return occupied || !problems.isEmpty();
  }

  /** Whether a later pass has work even if no event comes. Thread-safe. */
  public boolean hasUnfinishedWork() {
    return postponed || awaitsContainers();
  }

  /** The gateways that the engine reports for a Weft network, as last listed. Thread-safe. */
  public List<InetAddress> gatewaysOf(String networkId) {
    return gateways.entrySet().stream()
        .filter(docker ->
            Optional.ofNullable(bindings.all().get(docker.getKey()))
                .filter(binding -> binding.networkId().equals(networkId))
                .isPresent())
        .flatMap(docker -> docker.getValue().stream())
        .map(IpAddress::toInetAddress)
        .toList();
  }

  /** Reports the first failure of the last pass. Thread-safe. */
  public void problems(Consumer<Problem> report) {
    problems.entrySet().stream()
        .findFirst()
        .ifPresent(failure ->
            report.accept(
                Problem.warn(
                    "docker-network-failed",
                    "Docker network '%s': %s".formatted(failure.getKey(), failure.getValue()),
                    "'weft events' lists every such network")));
  }

  /** Binds the engine's networks to Weft's, creating those that users asked for. */
  public synchronized Survey bindAll() throws IOException {
    List<EngineNetwork> listed = new ArrayList<>(engine.networks());
    List<EngineNetwork> stale = new ArrayList<>();
    Map<String, String> found = new TreeMap<>();
    boolean unconfirmed = false;
    for (EngineNetwork docker : listed) {
      try {
        // The replica may lag after a restart, so a removal needs a quorum read.
        if (docker.usesWeftIpam() && !bind(docker)) {
          if (!control.confirm()) {
            unconfirmed = true;
          } else if (!bind(docker)) {
            stale.add(docker);
          }
        }
        requireSameKind(docker.id());
      } catch (ApiException | IllegalArgumentException e) {
        found.put(docker.name(), String.valueOf(e.getMessage()));
      }
    }
    listed.stream()
        .filter(docker -> Mirrors.isDuplicate(docker, listed) && !stale.contains(docker))
        .forEach(stale::add);
    Set<String> missing = new TreeSet<>(bindings.all().keySet());
    listed.forEach(docker -> missing.remove(docker.id()));
    for (String id : unlisted.overdue(List.copyOf(missing))) {
      bindings.set(id, null);
    }
    postponed = unconfirmed || !missing.isEmpty();
    gateways =
        listed.stream()
            .filter(docker -> bindings.all().containsKey(docker.id()))
            .collect(Collectors.toMap(EngineNetwork::id, EngineNetwork::gateways));
    return new Survey(listed, stale, found);
  }

  private void remove(EngineNetwork docker) throws IOException {
    if (docker.kind() == NetworkKind.POOL) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the address pool of Docker network '%s' was removed; recreate that network"
              .formatted(docker.name()));
    }
    engine.removeNetwork(docker.id());
  }

  /** Binds a Docker network to its Weft network. Returns false if the Weft network is gone. */
  private boolean bind(EngineNetwork docker) throws IOException {
    Binding binding = bindings.all().get(docker.id());
    if (binding == null && docker.isMirror()) {
      Optional<Network> network =
          named(docker.name())
              .filter(n ->
                  n.kind() != NetworkKind.POOL
                      && n.subnets().equals(docker.subnets())
                      && n.ranges().equals(docker.addressRanges()));
      if (network.isPresent()) {
        bindings.set(
            docker.id(),
            new Binding(network.get().id(), false, List.of(), List.of(), docker.kind(), ""));
      }
      return network.isPresent();
    }
    if (binding != null) { // never rebound: its containers would share addresses with a new network
      bindings.fillKind(docker.id(), docker.kind());
      return networkOf(binding)
          .filter(n -> docker.subnets().contains(n.subnet()) || !binding.placeholders().isEmpty())
          .isPresent();
    }
    // The list is stale if the network was deleted during this pass.
    if (engine.networks().stream().anyMatch(n -> n.id().equals(docker.id()))) {
      bindings.set(docker.id(), users.adopt(docker));
    }
    return true;
  }

  /** Handles the engine's deletion of a network. */
  public void deleted(String dockerId) throws IOException {
    Binding binding = bindings.all().get(dockerId);
    if (binding != null && binding.creator()) {
      networkOf(binding).ifPresent(users::removeIfPrivate);
    }
    if (binding != null && networkOf(binding).filter(ComposeLabels::applyTo).isPresent()) {
      replacingUntilNanos = System.nanoTime() + Mirrors.REPLACEMENT_TIME.toNanos();
    }
    bindings.set(dockerId, null);
  }

  /** Whether Compose may be between removing a shared network and creating it again. */
  public boolean expectsReplacement() {
    return System.nanoTime() - replacingUntilNanos < 0;
  }

  /**
   * Refuses a Docker network that predates a change of {@code internal}, which Docker cannot apply.
   */
  public void requireSameKind(String dockerId) {
    Binding binding = bindings.all().get(dockerId);
    if (binding == null || binding.kind() == null || binding.kind() == NetworkKind.POOL) {
      return;
    }
    Network network = networkOf(binding).orElse(null);
    if (network != null && network.kind() != binding.kind()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "Weft network '%s' is %s internal, but this host's Docker network and its containers predate that; set 'internal' in the Compose file and run 'docker compose up --force-recreate', or remove the containers and run 'docker network rm %.12s'"
              .formatted(
                  network.name(),
                  network.kind() == NetworkKind.INTERNAL ? "now" : "no longer",
                  dockerId));
    }
  }

  private Optional<Network> networkOf(Binding binding) {
    return control.registry(view -> view.networkById(binding.networkId()));
  }

  /** The network that the pool's addresses come from. */
  public Optional<Network> of(Pool pool) {
    return bindings.all().values().stream()
        .filter(b -> pool.isAutomatic() && b.placeholders().contains(pool.range()))
        .findFirst()
        .map(this::networkOf)
        .orElseGet(() -> withRange(pool));
  }

  /** The network whose subnet is the pool's range, or that has the pool's subnet and range. */
  public Optional<Network> withRange(Pool pool) {
    return withSubnet(pool.range())
        .or(() ->
            withSubnet(pool.subnet())
                .filter(n -> n.ranges().within(pool.subnet()).equals(pool.range())));
  }

  public Optional<Network> named(String name) {
    return control.registry(view -> view.network(name));
  }

  public Optional<Network> withSubnet(IpPrefix subnet) {
    return control.registry(RegistryView::networks).stream()
        .filter(n -> EngineNetwork.subnetsOf(n).contains(subnet))
        .findFirst();
  }
}
