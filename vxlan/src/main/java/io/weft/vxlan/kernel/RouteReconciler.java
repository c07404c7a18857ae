package io.weft.vxlan.kernel;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects one owner's routes and rules, and makes the kernel match. It compares with a dump, so a
 * retry, a repair and the first pass after a restart are the same. Additions precede removals, and
 * a route is replaced in place, so no packet finds a gap (INV-NET-4).
 */
public final class RouteReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(RouteReconciler.class);

  private final Map<Object, Route> routes = new LinkedHashMap<>();
  private final Set<RoutingRule> rules = new LinkedHashSet<>();

  public void add(Route route) {
    routes.put(route.key(), route);
  }

  public void add(RoutingRule rule) {
    rules.add(rule);
  }

  public boolean isEmpty() {
    return routes.isEmpty() && rules.isEmpty();
  }

  /**
   * Applies the routes and rules of an owner that has exclusive use of a table and of the rules
   * that lead to it.
   */
  public void apply(Kernel kernel, int table) {
    apply(
        kernel,
        kernel.routes(table),
        kernel.rules().stream().filter(rule -> rule.table() == table).toList());
  }

  /**
   * Replaces what the owner has in the kernel now.
   *
   * @throws KernelException for the first refused change, after trying all
   */
  public void apply(Kernel kernel, List<Route> ownedRoutes, List<RoutingRule> ownedRules) {
    Set<Object> present = new HashSet<>(ownedRoutes);
    present.addAll(ownedRules);
    List<KernelChange> changes = new ArrayList<>();
    routes.values().stream()
        .filter(route -> !present.contains(route))
        .forEach(route -> changes.add(new KernelChange.PutRoute(route)));
    rules.stream()
        .filter(rule -> !present.contains(rule))
        .forEach(rule -> changes.add(new KernelChange.PutRule(rule)));
    ownedRules.stream()
        .filter(rule -> !rules.contains(rule))
        .forEach(rule -> changes.add(new KernelChange.RemoveRule(rule)));
    ownedRoutes.stream()
        .filter(route -> !routes.containsKey(route.key()))
        .forEach(route -> changes.add(new KernelChange.RemoveRoute(route)));
    changes.forEach(change -> LOG.debug("event=route-change change=\"{}\"", change));
    kernel.changeAll(changes);
  }
}
