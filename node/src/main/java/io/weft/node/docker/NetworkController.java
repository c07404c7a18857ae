package io.weft.node.docker;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.docker.Bindings.Binding;
import io.weft.overlay.agent.HostInput;
import io.weft.overlay.ipam.AddressBlock;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reconciles networks both ways: Weft's are mirrored into the engine, and those that users create
 * in the engine are created in Weft. The driver cannot do the latter, as Docker never tells it a
 * network's name.
 *
 * <p>A pass holds this object's lock while the engine calls the driver back, so those calls must
 * not take it.
 */
final class NetworkController {
  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;

  /** The engine stops listing a network before it tells the driver of the removal. */
  private final Absences<String> unlisted = new Absences<>(Duration.ofSeconds(10));

  /** What failed in the last pass, by network name. */
  private Map<String, String> problems = Map.of();

  NetworkController(ControlPlane control, Engine engine, Bindings bindings) {
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
  }

  /** Runs one pass and returns the engine's networks that use Weft's IPAM driver. */
  synchronized List<EngineNetwork> reconcile() throws IOException {
    List<EngineNetwork> listed = new ArrayList<>(engine.networks());
    if (control.look(core -> core.registry().created())) {
      Map<String, String> found = new TreeMap<>();
      bindAll(listed, found);
      if (mirrorAll(listed, found)) {
        listed = new ArrayList<>(engine.networks());
        bindAll(listed, found);
      }
      found.forEach(
          (name, problem) -> {
            if (!problem.equals(problems.get(name))) {
              control.event("docker-network-failed", name, problem);
            }
          });
      problems = found;
    }
    return listed.stream().filter(EngineNetwork::usesWeftIpam).toList();
  }

  /** Why containers cannot join these networks. */
  synchronized ApiException refusal(List<EngineNetwork> networks) {
    return new ApiException(
        ErrorKind.REFUSED,
        networks.stream()
            .flatMap(n -> Optional.ofNullable(problems.get(n.name())).stream())
            .findFirst()
            .orElse(
                "this Docker network has no Weft network; check 'weft networks' and 'weft status'"));
  }

  private void bindAll(List<EngineNetwork> listed, Map<String, String> found) throws IOException {
    for (EngineNetwork docker : List.copyOf(listed)) {
      try {
        // The replica may lag behind after a restart, so a removal needs a quorum's word.
        if (docker.usesWeftIpam() && !bind(docker) && control.confirm() && !bind(docker)) {
          remove(docker);
          listed.remove(docker);
        }
      } catch (ApiException | IllegalArgumentException e) {
        found.put(docker.name(), String.valueOf(e.getMessage()));
      }
    }
    Set<String> missing = new TreeSet<>(bindings.all().keySet());
    listed.forEach(docker -> missing.remove(docker.id()));
    for (String id : unlisted.overdue(List.copyOf(missing))) {
      bindings.set(id, null);
    }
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

  /** False if its Weft network is gone. */
  private boolean bind(EngineNetwork docker) throws IOException {
    if (docker.isMirror()) {
      Optional<Network> network =
          named(docker.name())
              .filter(
                  n ->
                      n.kind() == docker.kind()
                          && EngineNetwork.subnetsOf(n).equals(docker.ranges()));
      if (network.isPresent()) {
        bindings.set(docker.id(), new Binding(network.get().id(), false, List.of()));
      }
      return network.isPresent();
    }
    Binding binding = bindings.all().get(docker.id());
    if (binding != null) {
      return networkOf(binding).filter(n -> docker.ranges().contains(n.subnet())).isPresent();
    }
    // The list is stale if the network was deleted during this pass.
    if (engine.networks().stream().anyMatch(n -> n.id().equals(docker.id()))) {
      bindings.set(docker.id(), adopt(docker));
    }
    return true;
  }

  private Binding adopt(EngineNetwork docker) {
    List<AddressBlock> ranges = docker.ranges();
    if (ranges.size() > 2 || ranges.stream().filter(r -> !r.isIpv6()).count() != 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "a network needs one IPv4 subnet and at most one IPv6 subnet; recreate '%s'"
              .formatted(docker.name()));
    }
    boolean quorum = control.confirm();
    NetworkOptions options = docker.options();
    String name = options.network() != null ? options.network() : defaultName(docker);
    Network existing = named(name).orElse(null);
    if (existing != null) {
      boolean sameKind = docker.kind() == NetworkKind.POOL || docker.kind() == existing.kind();
      if (!sameKind || !EngineNetwork.subnetsOf(existing).containsAll(ranges)) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "Weft network '%s' (%s) differs from this Docker network in subnet or --internal; run 'docker network rm %s'"
                .formatted(name, existing.subnet(), docker.name()));
      }
      return new Binding(existing.id(), false, docker.excluded());
    }
    if (!quorum) {
      throw noQuorum();
    }
    RegistryCommand create =
        new RegistryCommand.CreateNetwork(
                name,
                ranges.getFirst(),
                ranges.size() > 1 ? ranges.getLast() : null,
                options.vni(),
                options.mtu(),
                options.hostBlock())
            .reserving(options.reserve())
            .ofKind(docker.kind());
    CommandResult.Answer created =
        ControlPlane.await(
            control.<CommandResult.Answer>ask(reply -> new HostInput.Submit(create, reply)));
    return new Binding(
        ((CommandResult.NetworkAnswer) created).network().id(), true, docker.excluded());
  }

  static ApiException noQuorum() {
    return new ApiException(
        ErrorKind.REFUSED, "creating a network needs a quorum of voters; check 'weft voters'");
  }

  /** Other drivers' networks are matched by range, as their names may differ between hosts. */
  private String defaultName(EngineNetwork docker) {
    if (docker.kind() != NetworkKind.POOL) {
      return docker.name().toLowerCase(Locale.ROOT);
    }
    AddressBlock range = docker.ranges().getFirst();
    return withSubnet(range)
        .map(Network::name)
        .orElse("pool-" + range.toString().replaceAll("[./]", "-"));
  }

  /** Whether any mirror was created. */
  private boolean mirrorAll(List<EngineNetwork> listed, Map<String, String> found)
      throws IOException {
    Set<String> present =
        bindings.all().values().stream().map(Binding::networkId).collect(Collectors.toSet());
    boolean created = false;
    for (Network network : control.look(core -> core.registry().networks())) {
      if (network.kind() == NetworkKind.POOL || present.contains(network.id())) {
        continue;
      }
      String name = network.name();
      if (listed.stream().anyMatch(docker -> docker.name().equals(name))) {
        found.putIfAbsent(
            name,
            ("Docker already has a network named '%s'; remove it, or give Weft's another name here:"
                    + " docker network create -d weft --ipam-driver weft --ipam-opt network=%s NAME")
                .formatted(name, name));
        continue;
      }
      try {
        engine.createNetwork(EngineNetwork.mirrorOf(network));
        created = true;
      } catch (ApiException e) {
        found.put(name, e.line());
      }
    }
    return created;
  }

  /** The engine is deleting a network. */
  void deleted(String dockerId) throws IOException {
    Binding binding = bindings.all().get(dockerId);
    if (binding != null && binding.creator()) {
      try {
        networkOf(binding).ifPresent(network -> control.removeNetwork(network.name()));
      } catch (ApiException _) {
        // Other hosts use it, or there is no quorum: it comes back as a mirror.
      }
    }
    bindings.set(dockerId, null);
  }

  Optional<Network> networkOf(Binding binding) {
    return control.look(core -> core.registry().networkById(binding.networkId()));
  }

  Optional<Network> named(String name) {
    return control.look(core -> core.registry().network(name));
  }

  Optional<Network> withSubnet(AddressBlock subnet) {
    return control.look(core -> core.registry().networks()).stream()
        .filter(n -> EngineNetwork.subnetsOf(n).contains(subnet))
        .findFirst();
  }
}
