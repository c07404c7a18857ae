package io.weft.simulator.fleet.checks;

import io.weft.gossip.Member;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures how long each host takes to detect a peer's outage: a crash, a pause, or a partition
 * that leaves no path to it, even through other hosts. Only the largest side observes, because
 * Lifeguard deliberately slows down a host that loses most of its peers. In a large fleet, only its
 * audited hosts do.
 */
public final class OutageDetection {
  public static final String WORST = "outage-detection-seconds-worst";
  public static final String UNDETECTED = "outages-undetected";

  private record Outage(FleetHost observer, FleetHost peer) {}

  private final Fleet fleet;
  private final Map<Outage, Long> sinceNanos = new LinkedHashMap<>();
  private long worstNanos = -1;
  private long missed;

  OutageDetection(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Call after a host stops, pauses or resumes, and after a path is cut or healed. */
  public void update() {
    int[] component = components();
    dropEnded(component);
    int[] sizes = new int[component.length];
    Arrays.stream(component).filter(id -> id > 0).forEach(id -> sizes[id]++);
    int largest = Arrays.stream(sizes).max().orElseThrow();
    sinceNanos.keySet().removeIf(outage -> sizes[component[outage.observer().number]] < largest);
    for (FleetHost observer : fleet.hosts()) {
      var core = observer.core();
      if (core == null
          || !isUp(observer)
          || sizes[component[observer.number]] < largest
          || !fleet.audits(observer)) {
        continue;
      }
      Set<String> present =
          core.members().stream()
              .filter(Member::present)
              .map(Member::name)
              .collect(Collectors.toSet());
      for (FleetHost peer : fleet.hosts()) {
        if (component[peer.number] != component[observer.number]
            && !peer.hasLeft()
            && present.contains(peer.spec.name())) {
          sinceNanos.putIfAbsent(new Outage(observer, peer), fleet.world().nowNanos());
        }
      }
    }
  }

  void hostStarted() {
    if (!sinceNanos.isEmpty()) {
      dropEnded(components());
    }
  }

  /** The observer declared a peer failed or left. */
  void detected(FleetHost observer, String name) {
    FleetHost peer = fleet.byName(name);
    Long since = peer == null ? null : sinceNanos.remove(new Outage(observer, peer));
    if (since != null) {
      worstNanos = Math.max(worstNanos, fleet.world().nowNanos() - since);
    }
  }

  private void dropEnded(int[] component) {
    for (Outage outage : List.copyOf(sinceNanos.keySet())) {
      if (!isUp(outage.observer())) {
        sinceNanos.remove(outage);
      } else if (component[outage.observer().number] == component[outage.peer().number]) {
        // Faults that end together are lifted one by one, which can open an outage of no length.
        Long since = sinceNanos.remove(outage);
        if (since != null && since < fleet.world().nowNanos()) {
          missed++;
        }
      }
    }
  }

  /** Each host's connected component, by host number; 0 for a host that is not up. */
  private int[] components() {
    int[] component = new int[fleet.scenario().hosts().getLast().number() + 1];
    List<FleetHost> unvisited = new ArrayList<>(fleet.hosts());
    unvisited.removeIf(host -> !isUp(host));
    for (int id = 1; !unvisited.isEmpty(); id++) {
      Deque<FleetHost> queue = new ArrayDeque<>(List.of(unvisited.removeLast()));
      while (!queue.isEmpty()) {
        int host = queue.remove().number;
        component[host] = id;
        unvisited.removeIf(other -> areAdjacent(host, other.number) && queue.add(other));
      }
    }
    return component;
  }

  private boolean areAdjacent(int a, int b) {
    return fleet.fabric().tcpPasses(a, b)
        || (fleet.fabric().udpPasses(a, b) && fleet.fabric().udpPasses(b, a));
  }

  private static boolean isUp(FleetHost host) {
    return host.running() && !host.paused();
  }

  void addTo(Map<String, Double> rates) {
    long undetected = missed + sinceNanos.size();
    if (worstNanos >= 0) {
      rates.put(WORST, worstNanos / 1e9);
    }
    if (worstNanos >= 0 || undetected > 0) {
      rates.put(UNDETECTED, (double) undetected);
    }
  }
}
