package io.weft.simulator.fleet.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.arbiter.HostFacts;
import io.weft.overlay.registry.Host;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.network.PathFaults;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Simulated Kubernetes nodes, their faults and their checks. The usual monitor does not apply,
 * because a recovery may lose committed entries.
 */
final class KubernetesFleet {
  static final long SECOND = 1_000_000_000L;

  final ApiServerModel api = new ApiServerModel();
  final Fleet fleet;
  final List<KubernetesNode> nodes;
  final SortedSet<String> advice = new TreeSet<>();
  final Deque<OfflineRecovery.Progress> crashes = new ArrayDeque<>();
  final List<KubernetesNode> recoverers = new ArrayList<>();
  int clusters;

  private final Set<List<Integer>> distrusting = new HashSet<>();
  private final List<List<Integer>> cuts = new ArrayList<>();

  KubernetesFleet(int hosts, String config, long seed) {
    String yaml = "{duration: 600s, hosts: %d, config: {%s}}".formatted(hosts, config);
    ScenarioResult parsed = Scenarios.parse("nodes.yaml", yaml);
    assertThat(parsed).isInstanceOf(ScenarioResult.Valid.class);
    fleet = new Fleet(((ScenarioResult.Valid) parsed).scenario(), seed, RunObserver.NONE);
    fleet.monitor(monitor());
    fleet.hosts().forEach(host -> host.kernel().audited(false));
    nodes = fleet.hosts().stream().map(host -> new KubernetesNode(this, host)).toList();
    nodes.forEach(node -> api.register(node.name));
  }

  private HostMonitor monitor() {
    return (HostMonitor)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {HostMonitor.class, Probes.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "thrown", "engineFailed" -> throw new AssertionError(arguments[1]);
                  case "violated" -> throw new AssertionError(Arrays.toString(arguments));
                  case "probes" -> self;
                  case "writeRequested" -> arguments[1];
                  case "serves", "responds" -> false;
                  case "started" -> {
                    applyTrust();
                    yield null;
                  }
                  default -> null;
                });
  }

  /** Stands in for TLS: agents link only if each trusts the other's CA. */
  void applyTrust() {
    for (FleetHost from : fleet.hosts()) {
      for (FleetHost to : fleet.hosts()) {
        boolean refuses =
            from.running()
                && to.running()
                && !from.core().identity().believes(to.core().identity().caFingerprint());
        List<Integer> pair = List.of(from.number, to.number);
        if (refuses ? distrusting.add(pair) : distrusting.remove(pair)) {
          fleet.fabric().faults().block(from.number, to.number, PathFaults.Scope.TCP, refuses);
          fleet.fabric().links().pathsChanged();
        }
      }
    }
  }

  void partition(List<KubernetesNode> side) {
    for (KubernetesNode one : side) {
      except(side)
          .forEach(other -> {
            cuts.add(List.of(one.host.number, other.host.number));
            block(cuts.getLast(), true);
          });
    }
  }

  void reconnect() {
    cuts.forEach(cut -> block(cut, false));
    cuts.clear();
    nodes.forEach(node -> node.reachesApi = true);
  }

  private void block(List<Integer> pair, boolean on) {
    fleet.fabric().faults().block(pair.getFirst(), pair.getLast(), PathFaults.Scope.BOTH, on);
    fleet.fabric().faults().block(pair.getLast(), pair.getFirst(), PathFaults.Scope.BOTH, on);
    fleet.fabric().links().pathsChanged();
  }

  void delete(KubernetesNode node) {
    api.nodeUids.remove(node.name);
    node.deleted = true;
  }

  void powerOff(KubernetesNode node) {
    node.powered = false;
    node.host.crash(true);
  }

  void boot(KubernetesNode node) {
    node.powered = true;
    node.reachesApi = true;
    api.register(node.name);
  }

  List<KubernetesNode> except(List<KubernetesNode> some) {
    return nodes.stream().filter(node -> node.powered && !some.contains(node)).toList();
  }

  List<KubernetesNode> voters() {
    return nodes.stream()
        .filter(node ->
            node.host.running()
                && node.host.core().engine().voterIds().contains(node.host.identity()))
        .toList();
  }

  /** The hosts that nobody has destroyed or deleted. */
  private List<FleetHost> survivors() {
    return nodes.stream()
        .filter(node -> !node.deleted && node.host.disk().identity != null)
        .map(node -> node.host)
        .toList();
  }

  void founding(KubernetesNode node) {
    assertThat(survivors())
        .as("two clusters: %s founds another", node.name)
        .allMatch(host -> host.kernel().ports().isEmpty());
    clusters++;
  }

  OfflineRecovery.Progress recovering(KubernetesNode node) {
    List<NodeId> alive = survivors().stream().map(FleetHost::identity).toList();
    for (FleetHost host : survivors()) {
      HostCore core = host.core();
      if (core != null
          && core.registryRole().equals("leader")
          && core.registry().caKeyHolders().stream().map(Host::id).anyMatch(alive::contains)) {
        List<NodeId> voters = core.engine().voterIds();
        assertThat(2 * voters.stream().filter(alive::contains).count())
            .as("two clusters: %s recovers while host %d has a quorum", node.name, host.number)
            .isLessThanOrEqualTo(voters.size());
      }
    }
    recoverers.add(node);
    return crashes.isEmpty() ? OfflineRecovery.Progress.REPLICA_SAVED : crashes.poll();
  }

  /** The addresses of the pods that Kubernetes still has, and of endpoints outside it. */
  SortedMap<String, IpPrefix> addresses(List<KubernetesNode> among) {
    SortedMap<String, IpPrefix> all = new TreeMap<>();
    for (KubernetesNode node : among) {
      node.host
          .kernel()
          .ports()
          .forEach((id, port) -> {
            if (api.uid(node.name).equals(node.pods.get(id))) {
              all.put(id, port.order().addresses().getFirst());
            }
          });
    }
    return all;
  }

  void run(int seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      fleet.world().runUntil(fleet.world().nowNanos() + SECOND / 2);
      applyTrust();
      Set<IpPrefix> seen = new HashSet<>();
      assertThat(addresses(nodes).values().stream().filter(ip -> !seen.add(ip)))
          .as("duplicate address")
          .isEmpty();
    }
  }

  void await(String what, BooleanSupplier done) {
    for (int second = 0; !done.getAsBoolean(); second++) {
      if (second == 420) {
        throw new AssertionError(
            "never %s: %s%n%s%n%s"
                .formatted(
                    what,
                    advice,
                    api.roster,
                    fleet.running().stream()
                        .map(host -> HostFacts.of(host.core()) + "\n")
                        .toList()));
      }
      run(1);
    }
  }

  /**
   * Waits until exactly these hosts share one registry, and a new pod on each reaches the others.
   */
  void awaitHealed(List<KubernetesNode> among) {
    await("healed", () -> among.stream().allMatch(node -> isHealthy(node, among)));
    Map<KubernetesNode, String> fresh = new LinkedHashMap<>();
    await(
        "started pods",
        () -> {
          List<KubernetesNode> lacking =
              among.stream()
                  .filter(node -> !node.pods.containsKey(fresh.getOrDefault(node, "")))
                  .toList();
          lacking.forEach(node -> fresh.put(node, node.startPod()));
          return lacking.isEmpty();
        });
    await(
        "connected",
        () ->
            among.stream()
                .allMatch(from ->
                    among.stream()
                        .allMatch(to ->
                            from == to
                                || new PacketWalk(fleet)
                                        .walk(
                                            from.host,
                                            from.host.kernel().ports().get(fresh.get(from)),
                                            to.host.kernel().ports().get(fresh.get(to)))
                                    instanceof PacketWalk.Delivered)));
    assertThat(
            among.stream()
                .flatMap(node -> node.host.kernel().ports().values().stream())
                .map(port -> port.order().addresses()))
        .as("duplicate address, counting deleted pods")
        .doesNotHaveDuplicates();
  }

  void awaitHealed() {
    awaitHealed(except(List.of()));
  }

  private boolean isHealthy(KubernetesNode node, List<KubernetesNode> among) {
    if (!node.host.running() || api.roster.lost().contains(node.host.identity())) {
      return false;
    }
    HostFacts facts = HostFacts.of(node.host.core());
    return facts.quorum()
        && facts.recoveryEpoch() == api.roster.epoch().number()
        && facts.identity().cluster().equals(api.cluster)
        && facts
            .active()
            .keySet()
            .equals(among.stream().map(n -> n.host.identity()).collect(Collectors.toSet()));
  }
}
