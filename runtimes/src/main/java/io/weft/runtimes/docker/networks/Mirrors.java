package io.weft.runtimes.docker.networks;

import io.weft.node.api.ApiException;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import io.weft.runtimes.docker.agent.Absences;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.ComposeLabels;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.networks.Bindings.Binding;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a Docker network, called a mirror, for each Weft network that the engine lacks. Runs on the
 * controller's thread.
 */
final class Mirrors {
  /**
   * How long Compose gets to remove a network and create it again. If a mirror took the name
   * meanwhile, Compose would use the mirror and drop its own settings.
   */
  static final Duration REPLACEMENT_TIME = Duration.ofSeconds(10);

  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;
  private final PendingNetworks pending;

  /**
   * Lists the IDs of the Compose networks that were removed on this host. They get no mirror,
   * because Compose before 2.31 would use it and ignore its file's new settings.
   */
  private final Path downFile;

  /** The IDs of Weft networks whose Docker network Compose could be replacing. */
  private final Set<String> replaceable = new HashSet<>();

  /** The IDs of outdated mirrors that had containers, which Compose disconnects first. */
  private final Set<String> occupied = new HashSet<>();

  private final Absences<String> removed = new Absences<>(REPLACEMENT_TIME);
  private final Absences<String> vacated = new Absences<>(REPLACEMENT_TIME);
  private boolean waiting;

  Mirrors(
      ControlPlane control,
      Engine engine,
      Bindings bindings,
      PendingNetworks pending,
      Path downFile) {
    this.downFile = downFile;
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
    this.pending = pending;
  }

  /** Whether an outdated mirror still has containers. */
  boolean isOccupied() {
    return !occupied.isEmpty();
  }

  /** Whether the last pass postponed a mirror. */
  boolean isWaiting() {
    return waiting;
  }

  /**
   * Reconciles the mirrors, adds failures to {@code problems} by name, and returns whether any
   * mirror was created.
   */
  boolean reconcile(List<EngineNetwork> listed, Map<String, String> problems) throws IOException {
    pending.observe(listed);
    NodeId self = control.self();
    List<Network> wanted = control.registry(view -> networksToMirror(view, self));
    Map<String, Network> byId = wanted.stream().collect(Collectors.toMap(Network::id, n -> n));
    replaceable.retainAll(byId.keySet());
    removeOutdated(byId, listed, problems);
    List<Network> missing = missing(wanted, listed, problems);
    missing.removeAll(down(missing, byId.isEmpty()));
    removed.overdue(missing.stream().map(Network::id).toList()).forEach(replaceable::remove);
    waiting = missing.removeIf(network -> replaceable.contains(network.id()));
    return !missing.isEmpty() && create(missing, problems);
  }

  /** Records and returns the missing networks that Compose has removed here. */
  private List<Network> down(List<Network> missing, boolean unsure) throws IOException {
    List<String> before =
        Files.exists(downFile)
            ? Files.readAllLines(downFile, StandardCharsets.ISO_8859_1)
            : List.of();
    List<Network> down =
        missing.stream()
            .filter(n ->
                !n.composeKey().isEmpty()
                    && (replaceable.contains(n.id()) || before.contains(n.id())))
            .toList();
    List<String> ids = down.stream().map(Network::id).toList();
    if (!unsure && !ids.equals(before)) {
      Files.write(downFile, ids);
    }
    return down;
  }

  /** Creates mirrors, except where a user is creating a network of the same name. */
  private boolean create(List<Network> missing, Map<String, String> problems) throws IOException {
    Set<String> taken = new HashSet<>();
    yieldToUsers(taken, problems);
    boolean created = false;
    for (Network network : missing) {
      if (taken.contains(network.name())) {
        continue; // the engine's event for that network starts another pass
      }
      try {
        engine.createNetwork(EngineNetwork.mirrorOf(network));
        pending.mirrored(network.subnet());
        markPresent(network);
        created = true;
      } catch (ApiException e) {
        problems.put(network.name(), e.line());
      }
      yieldToUsers(taken, problems);
    }
    return created;
  }

  /**
   * Waits for the networks that users are creating, adds their names to {@code taken}, and removes
   * mirrors of those names. The next pass would be too late, as Compose starts containers at once.
   */
  private void yieldToUsers(Set<String> taken, Map<String, String> problems) throws IOException {
    List<EngineNetwork> listed = pending.await();
    for (EngineNetwork docker : listed) {
      taken.add(docker.name());
      if (isDuplicate(docker, listed)) {
        try {
          engine.removeNetwork(docker.id());
        } catch (ApiException e) {
          problems.put(docker.name(), e.line());
        }
      }
    }
  }

  /**
   * Whether a mirror has the name of a user's network. Older engines accept both, and then can use
   * neither.
   */
  static boolean isDuplicate(EngineNetwork docker, List<EngineNetwork> listed) {
    return docker.isMirror()
        && listed.stream().anyMatch(n -> !n.isMirror() && n.name().equals(docker.name()));
  }

  /**
   * The networks that this host's engine should have. Empty until the replica has this host's
   * scope.
   */
  private static List<Network> networksToMirror(RegistryView registry, NodeId self) {
    Optional<Scope> scope = registry.grant(self).map(Grant::scope);
    return registry.networks().stream()
        .filter(n -> n.kind() != NetworkKind.POOL && !TemporaryNetwork.matches(n.name()))
        .filter(n -> scope.isPresent() && scope.get().allowsNetwork(n.name()))
        .toList();
  }

  private List<Network> missing(
      List<Network> wanted, List<EngineNetwork> listed, Map<String, String> problems) {
    Set<String> bound =
        bindings.all().values().stream().map(Binding::networkId).collect(Collectors.toSet());
    Map<String, EngineNetwork> byName =
        listed.stream().collect(Collectors.toMap(EngineNetwork::name, n -> n, (first, _) -> first));
    List<Network> missing = new ArrayList<>();
    for (Network network : wanted) {
      String name = network.name();
      EngineNetwork namesake = byName.get(name);
      if (bound.contains(network.id())) {
        markPresent(network);
      } else if (namesake == null) {
        missing.add(network);
      } else if (!namesake.isMirror()) { // a stale mirror has been reported already
        markPresent(network);
        problems.putIfAbsent(
            name,
            "Docker already has a network named '%s'; remove it, or give Weft's another name here: docker network create -d weft --ipam-driver weft --ipam-opt network=%s NAME"
                .formatted(name, name));
      }
    }
    return missing;
  }

  private void markPresent(Network network) {
    if (ComposeLabels.applyTo(network)) {
      replaceable.add(network.id());
    }
  }

  /**
   * Docker cannot change a network, so an outdated mirror is replaced once it has no containers.
   */
  private void removeOutdated(
      Map<String, Network> byId, List<EngineNetwork> listed, Map<String, String> problems)
      throws IOException {
    List<Mirror> outdated = new ArrayList<>();
    for (EngineNetwork docker : listed) {
      Optional.ofNullable(bindings.all().get(docker.id()))
          .filter(_ -> docker.isMirror())
          .map(binding -> byId.get(binding.networkId()))
          .map(network -> new Mirror(docker, network))
          .filter(Mirror::isOutdated)
          .ifPresent(outdated::add);
    }
    occupied.retainAll(outdated.stream().map(Mirror::id).toList());
    Set<String> used = outdated.isEmpty() ? Set.of() : engine.usedNetworks();
    vacated
        .overdue(outdated.stream().filter(m -> !m.isIn(used)).map(Mirror::id).toList())
        .forEach(occupied::remove);
    for (Mirror mirror : outdated) {
      String name = mirror.docker().name();
      if (mirror.isIn(used)) {
        occupied.add(mirror.id());
        if (mirror.hidesChanges()) {
          problems.putIfAbsent(
              name,
              "an older Weft created it, so Compose ignores changes to its definition; run 'docker compose down' and 'docker network rm %s' once"
                  .formatted(name));
        }
      } else if (!occupied.contains(mirror.id())) {
        try {
          engine.removeNetwork(mirror.id());
          bindings.set(mirror.id(), null);
          listed.remove(mirror.docker());
          replaceable.remove(mirror.network().id());
          problems.remove(name);
        } catch (ApiException e) {
          problems.put(name, e.line());
        }
      }
    }
  }

  private record Mirror(EngineNetwork docker, Network network) {
    String id() {
      return docker.id();
    }

    boolean isIn(Set<String> namesAndIds) {
      return namesAndIds.contains(id()) || namesAndIds.contains(docker.name());
    }

    boolean isOutdated() {
      return docker.kind() != network.kind()
          || ComposeLabels.of(network).entrySet().stream()
              .anyMatch(label -> !docker.label(label.getKey()).equals(label.getValue()));
    }

    boolean hidesChanges() {
      return !network.composeKey().isEmpty() && docker.label(ComposeLabels.HASH).isEmpty();
    }
  }
}
