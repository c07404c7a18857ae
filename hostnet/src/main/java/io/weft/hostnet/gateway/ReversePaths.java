package io.weft.hostnet.gateway;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteReconciler;
import io.weft.vxlan.kernel.RoutingRule;
import java.util.List;

/**
 * Gets bridged IPv6 through firewalld's reverse path filter. Under br_netfilter, that wants a route
 * to the sender through the bridge, which the host must not otherwise have. So only a mark selects
 * the route, and a packet has the mark only within firewalld's chain. Weft checks sources itself.
 */
final class ReversePaths {
  private static final String TABLE = "weft-rpfilter";
  private static final String MARK = "mark";
  private static final String UNMARK = "unmark";
  private static final String MARKED = "marked";
  private static final int FIREWALLD_PRIORITY = 10;
  private static final int ALL_BITS = -1;

  private final Kernel host;
  private final TableReconciler table;
  private boolean needed;
  private boolean clean;

  ReversePaths(Kernel host) {
    this.host = host;
    table = new TableReconciler(host.nftables(), Table.inet(TABLE));
  }

  /** Whether firewalld has been seen. The rules then stay through its restarts. */
  boolean isNeeded() {
    try {
      needed = needed || host.nftables().list(Table.inet("firewalld")).isPresent();
    } catch (LibcException | NetlinkException _) {
      // Without nf_tables, the sysctls matter all the more.
    }
    return needed;
  }

  /** Serves these networks and no others. Their bridges must have IPv6 enabled. */
  void apply(List<Integer> vnis) {
    if (vnis.isEmpty() && clean) {
      return;
    }
    clean = false;
    if (vnis.isEmpty()) {
      table.remove();
    } else {
      table.apply(vnis, rules -> fill(rules, vnis));
    }
    int priority = KernelIds.HOST_RULE_REVERSE_PATHS;
    RouteReconciler routes = new RouteReconciler();
    for (int vni : vnis) {
      int mark = KernelIds.reversePath(vni);
      Route route = new Route(Route.anywhere(true), null, DeviceNames.bridge(vni), priority);
      routes.add(route.in(mark, Route.PROTECTED));
      routes.add(RoutingRule.marked(priority, mark, true, mark));
    }
    List<RoutingRule> rules =
        host.rules().stream()
            .filter(rule -> rule.priority() == priority && KernelIds.isReversePath(rule.table()))
            .toList();
    List<Route> owned =
        rules.stream()
            .flatMap(rule -> host.routes(rule.table()).stream())
            .filter(route -> route.protocol() == Route.PROTECTED)
            .toList();
    routes.apply(host, owned, rules);
    clean = vnis.isEmpty();
  }

  private static void fill(Ruleset change, List<Integer> vnis) {
    change.counter(MARKED);
    change.chain(MARK, TableChange.PREROUTING, FIREWALLD_PRIORITY - 1);
    change.chain(UNMARK, TableChange.PREROUTING, FIREWALLD_PRIORITY + 1);
    change.rule(MARK).family(false).accept();
    change.rule(UNMARK).is(Field.MARK, 0).accept();
    for (int vni : vnis) {
      String bridge = DeviceNames.bridge(vni) + '\0';
      int mark = KernelIds.reversePath(vni);
      change
          .rule(MARK)
          .inByName(bridge)
          .has(Field.MARK, ~KernelIds.MARK_IN_SCOPE, 0)
          .count(MARKED)
          .setMark(ALL_BITS, mark)
          .accept();
      change.rule(UNMARK).inByName(bridge).is(Field.MARK, mark).setMark(ALL_BITS, 0).accept();
    }
  }
}
