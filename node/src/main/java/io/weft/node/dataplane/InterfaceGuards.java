package io.weft.node.dataplane;

import io.weft.hostnet.policy.SidePorts;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.input.InputText;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.LinkState;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps each isolated container's {@link InterfaceGuard} up to date. It has its own thread, because
 * entering a thousand namespaces would delay the host's rules.
 */
final class InterfaceGuards implements AutoCloseable {
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("weft-interface-guards").daemon().factory());

  /** The wanted guards that have a direction, by namespace. */
  private volatile Map<Integer, List<InterfaceGuard>> isolated = Map.of();

  private final GuardSchedule schedule =
      new GuardSchedule(thread, () -> isolated.keySet(), this::check);
  private volatile Map<String, InterfaceGuard> wanted = Map.of();
  private final Map<String, Problem> problems = new ConcurrentHashMap<>();

  // For the worker's thread.
  private List<Object> inputs = List.of();

  // For the guards' thread.
  private final Map<String, InterfaceGuard> installed = new HashMap<>();
  private final Map<String, InterfaceGuard.Applied> results = new HashMap<>();

  static Set<PolicyDirection> directions(FilterNetwork network, FilterNetwork.Port port) {
    return Stream.of(PolicyDirection.values())
        .filter(direction -> !network.selecting(port, direction).isEmpty())
        .collect(Collectors.toSet());
  }

  /** Takes the policy whose rules the host has installed. */
  void update(DesiredPolicy policy, Map<String, LinkState> links, SidePorts side) {
    List<Object> next =
        List.of(
            policy.networks().stream()
                .map(n -> List.of(n.known(), n.policies(), n.ports()))
                .toList(),
            links,
            side.owners());
    if (next.equals(inputs)
        || thread.isShutdown()
        || !policy.networks().stream().allMatch(FilterNetwork::known)) {
      return;
    }
    boolean first = inputs.isEmpty();
    inputs = next;
    Map<String, InterfaceGuard> guards = new HashMap<>();
    Set<Integer> onLan = onLan(links, side);
    Map<Integer, Set<Integer>> filtered = policy.revision() == 0 ? Map.of() : filtered(links, side);
    for (FilterNetwork network :
        policy.revision() == 0 ? List.<FilterNetwork>of() : policy.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        LocalPort local = port.port();
        LinkState link = links.get(local.deviceName());
        if (!local.workload().kind().isContainer()
            || local.netns().isEmpty()
            || link == null
            || link.peer() == null) {
          continue;
        }
        Set<PolicyDirection> directions = new TreeSet<>(directions(network, port));
        Optional.ofNullable(guards.get(local.netns()))
            .ifPresent(other -> directions.addAll(other.directions()));
        // The previous agent may have left a guard that no policy calls for any more.
        if (first || !directions.isEmpty()) {
          guards.put(
              local.netns(),
              new InterfaceGuard(
                  local.netns(),
                  link.peer().namespace(),
                  local.mac(),
                  directions,
                  filtered.getOrDefault(link.peer().namespace(), Set.of()),
                  onLan));
        }
      }
    }
    if (!guards.equals(wanted)) {
      wanted = guards;
      isolated =
          guards.values().stream()
              .filter(guard -> !guard.directions().isEmpty())
              .collect(Collectors.groupingBy(InterfaceGuard::namespace));
      if (!isolated.isEmpty()) {
        schedule.start();
      }
      thread.execute(() -> reconcile(first ? guards : wanted));
    }
  }

  /** The host's interfaces at which policy applies, by the namespace that they lead to. */
  private static Map<Integer, Set<Integer>> filtered(Map<String, LinkState> links, SidePorts side) {
    Map<Integer, Set<Integer>> found = new HashMap<>();
    for (LinkState link : links.values()) {
      if (link.peer() != null
          && (DeviceNames.isPort(link.name())
              || DeviceNames.DOCKER_BRIDGE.equals(link.master())
              || side.owners().containsKey(link.name()))) {
        found.computeIfAbsent(link.peer().namespace(), _ -> new HashSet<>()).add(link.index());
      }
    }
    return found;
  }

  /** The side ports of the bridges that also have a port other than a veth, such as a NIC. */
  private static Set<Integer> onLan(Map<String, LinkState> links, SidePorts side) {
    Set<String> bridges =
        side.owners().isEmpty()
            ? Set.of()
            : links.values().stream()
                .filter(link -> !link.kind().equals(LinkState.VETH))
                .flatMap(link -> Stream.ofNullable(link.master()))
                .collect(Collectors.toSet());
    return side.owners().keySet().stream()
        .flatMap(name -> Stream.ofNullable(links.get(name)))
        .filter(link -> bridges.contains(link.master()))
        .map(LinkState::index)
        .collect(Collectors.toSet());
  }

  private void reconcile(Map<String, InterfaceGuard> guards) {
    for (InterfaceGuard old : List.copyOf(installed.values())) {
      if (!guards.containsKey(old.netns())) {
        apply(
            new InterfaceGuard(
                old.netns(), old.namespace(), old.mac(), Set.of(), Set.of(), Set.of()));
      }
    }
    guards.values().stream()
        .filter(guard -> !guard.equals(installed.get(guard.netns())))
        .forEach(this::apply);
  }

  private void check(int namespace) {
    isolated.getOrDefault(namespace, List.of()).forEach(this::apply);
  }

  private void apply(InterfaceGuard guard) {
    installed.compute(guard.netns(), (_, _) -> guard.directions().isEmpty() ? null : guard);
    Problem problem = null;
    var last =
        Objects.requireNonNullElse(results.remove(guard.netns()), InterfaceGuard.Applied.NOTHING);
    try {
      InterfaceGuard.Applied result = thread.isShutdown() ? last : guard.apply(last);
      if (!guard.directions().isEmpty()) {
        results.put(guard.netns(), result);
      }
      List<String> refused = result.refused();
      if (!refused.isEmpty()) {
        problem =
            Problem.warn(
                "interface-refused",
                // A container can choose its interfaces' names.
                "interface %s of the container with the MAC %s is set down, because policy cannot cover it"
                    .formatted(InputText.escape(refused.getFirst()), guard.mac()),
                "disconnect the container from its macvlan, ipvlan or LAN-bridged network, or exclude it from the policies and restart it");
      }
    } catch (RuntimeException e) {
      if (!guard.directions().isEmpty() && NetworkNamespace.isMountedOn(Path.of(guard.netns()))) {
        schedule.request(guard.namespace());
        problem =
            Problem.fail(
                "policy-unenforced",
                "cannot guard the other interfaces of " + guard.netns() + ": " + e.getMessage(),
                "run 'weft doctor'; the agent keeps retrying");
      }
    }
    if (problem == null) {
      problems.remove(guard.netns());
    } else {
      problems.put(guard.netns(), problem);
    }
  }

  /** Thread-safe. */
  void problems(Consumer<Problem> report) {
    problems.values().stream().min(Comparator.comparing(Problem::message)).ifPresent(report);
  }

  /** Leaves the guards in force. */
  @Override
  public void close() {
    schedule.close();
    thread.shutdownNow();
  }
}
