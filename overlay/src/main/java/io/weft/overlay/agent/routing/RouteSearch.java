package io.weft.overlay.agent.routing;

import io.weft.overlay.agent.routing.HostGraph.Vertex;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds routes with few relays in common: repeats a hop-limited shortest-path search
 * (Bellman-Ford), and penalizes the relays of each result.
 */
final class RouteSearch {
  static final int MAX_ROUTES = 3;
  private static final int MAX_SEARCHES = MAX_ROUTES + 1;

  /** Larger than the cost of any route. */
  private static final double REUSE_PENALTY = 1e6;

  /** A route from the source to {@code last}, whose edges are in that row of the cost table. */
  private record Partial(Vertex last, int row, @Nullable Partial previous, double cost) {}

  private final List<Vertex> relays;
  private final ToDoubleBiFunction<Vertex, Vertex> cost;
  private final TreeMap<NodeId, Double> penalties = new TreeMap<>();

  /** The edges from each relay, and then the source, to each relay; 0 until computed. */
  private final double[][] costs;

  /** An edge's cost must be positive, which rules out loops, and infinite if there is no edge. */
  RouteSearch(List<Vertex> relays, ToDoubleBiFunction<Vertex, Vertex> cost) {
    this.relays = relays;
    this.cost = cost;
    costs = new double[relays.size() + 1][relays.size()];
  }

  List<RelayRoute> between(Vertex source, Vertex destination) {
    Set<RelayRoute> routes = new LinkedHashSet<>();
    for (int i = 0; i < MAX_SEARCHES && routes.size() < MAX_ROUTES; i++) {
      List<NodeId> hops = new ArrayList<>();
      for (Partial at = shortest(source, destination);
          at != null && at.previous() != null;
          at = at.previous()) {
        hops.addFirst(at.last().id());
        penalties.merge(at.last().id(), REUSE_PENALTY, Double::sum);
      }
      if (hops.isEmpty()) {
        break;
      }
      routes.add(new RelayRoute(hops));
    }
    return List.copyOf(routes);
  }

  /** The best route up to its last relay. */
  private @Nullable Partial shortest(Vertex source, Vertex destination) {
    TreeMap<NodeId, Double> reached = new TreeMap<>();
    Collection<Partial> frontier = List.of(new Partial(source, relays.size(), null, 0));
    Partial best = null;
    double bound = Double.POSITIVE_INFINITY;
    for (int hops = 0; hops < RelayRoute.MAX_RELAYS && !frontier.isEmpty(); hops++) {
      frontier = extend(frontier, reached, bound);
      for (Partial route : frontier) {
        double total = route.cost() + cost.applyAsDouble(route.last(), destination);
        if (total < bound) {
          bound = total;
          best = route;
        }
      }
    }
    return best;
  }

  /** The routes that are one hop longer and improve on {@code reached}. */
  private Collection<Partial> extend(
      Collection<Partial> frontier, Map<NodeId, Double> reached, double bound) {
    Map<NodeId, Partial> longer = new LinkedHashMap<>();
    for (int i = 0; i < relays.size(); i++) {
      Vertex relay = relays.get(i);
      double penalty = penalties.getOrDefault(relay.id(), 0.0);
      double limit = Math.min(bound, reached.getOrDefault(relay.id(), bound));
      for (Partial route : frontier) {
        double total = route.cost() + penalty;
        total += total < limit ? edgeCost(route, i) : 0;
        if (total < limit) {
          limit = total;
          reached.put(relay.id(), total);
          longer.put(relay.id(), new Partial(relay, i, route, total));
        }
      }
    }
    return longer.values();
  }

  private double edgeCost(Partial from, int relay) {
    double[] row = costs[from.row()];
    if (row[relay] == 0) {
      row[relay] = cost.applyAsDouble(from.last(), relays.get(relay));
    }
    return row[relay];
  }
}
