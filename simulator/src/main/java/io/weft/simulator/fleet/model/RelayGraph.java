package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.routing.Routing;
import io.weft.simulator.network.Addressing;
import io.weft.simulator.scenario.NetworkSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Which hosts the underlay really connects, whatever the agents believe. */
public final class RelayGraph {
  /** The documented limit of a route. */
  private static final int MAX_RELAYS = 6;

  /**
   * The highest loss rate of a usable path. Links over a lossier or slower path break too often to
   * guarantee delivery.
   */
  private static final double MAX_LOSS = 0.05;

  private static final long MAX_LATENCY_MICROS = 500_000;

  private final Fleet fleet;
  private final Set<Integer> confined = new TreeSet<>();

  public RelayGraph(Fleet fleet) {
    this.fleet = fleet;
    List<String> gated =
        fleet.hosts().stream().filter(RelayGraph::isGateway).map(RelayGraph::region).toList();
    fleet.hosts().stream()
        .filter(host -> !isGateway(host) && gated.contains(region(host)))
        .forEach(host -> confined.add(host.number));
  }

  /** Whether a cut, a NAT or region confinement stands between two hosts. */
  public boolean obstructed(FleetHost a, FleetHost b) {
    return !allowed(a, b)
        || !fleet.fabric().udpPasses(a.number, b.number)
        || !fleet.fabric().tcpPasses(a.number, b.number)
        || fleet.fabric().addressing().translates(a.number, b.number);
  }

  /** The members that a host can link to, directly or through those that are willing to relay. */
  public Set<FleetHost> reachable(FleetHost from, List<FleetHost> members) {
    Set<FleetHost> reached = new LinkedHashSet<>(List.of(from));
    List<FleetHost> frontier = List.of(from);
    for (int relays = 0; relays <= MAX_RELAYS; relays++) {
      List<FleetHost> next = new ArrayList<>();
      for (FleetHost to : members) {
        if (!reached.contains(to) && frontier.stream().anyMatch(at -> adjacent(at, to))) {
          next.add(to);
        }
      }
      reached.addAll(next);
      frontier = next.stream().filter(host -> host.config().relay().enabled()).toList();
    }
    return reached;
  }

  /** Maps each member to a representative of its connected component. No route leaves one. */
  public Map<FleetHost, FleetHost> components(List<FleetHost> members) {
    Map<FleetHost, FleetHost> components = new LinkedHashMap<>();
    List<FleetHost> unvisited = new ArrayList<>(members);
    while (!unvisited.isEmpty()) {
      FleetHost root = unvisited.removeLast();
      Deque<FleetHost> queue = new ArrayDeque<>(List.of(root));
      while (!queue.isEmpty()) {
        FleetHost host = queue.remove();
        components.put(host, root);
        unvisited.removeIf(other -> adjacent(host, other) && queue.add(other));
      }
    }
    return components;
  }

  /** Whether two hosts can keep a direct link. */
  public boolean adjacent(FleetHost a, FleetHost b) {
    Addressing addressing = fleet.fabric().addressing();
    return allowed(a, b)
        && fleet.fabric().tcpPasses(a.number, b.number)
        && (addressing.canDial(a.number, b.number) || addressing.canDial(b.number, a.number))
        && isUsable(fleet.scenario().path(a.spec, b.spec))
        && isUsable(fleet.scenario().path(b.spec, a.spec));
  }

  private static boolean isUsable(NetworkSpec path) {
    return path.loss() <= MAX_LOSS && path.latencyP99Micros() <= MAX_LATENCY_MICROS;
  }

  private boolean allowed(FleetHost a, FleetHost b) {
    return (!confined.contains(a.number) && !confined.contains(b.number))
        || region(a).equals(region(b));
  }

  private static String region(FleetHost host) {
    return host.spec.allLabels().getOrDefault(Routing.REGION_LABEL, "");
  }

  public static boolean isGateway(FleetHost host) {
    return !region(host).isEmpty()
        && Boolean.parseBoolean(host.spec.labels().get(Routing.GATEWAY_LABEL));
  }
}
