package io.weft.vxlan.gateway;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.MarkRoutes;
import io.weft.vxlan.nftables.Field;
import io.weft.vxlan.nftables.LinuxNftables;
import io.weft.vxlan.nftables.Nftables;
import io.weft.vxlan.nftables.Ruleset;
import io.weft.vxlan.nftables.Table;
import io.weft.vxlan.nftables.TableChange;
import io.weft.vxlan.nftables.TableReconciler;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Gets bridged IPv6 through firewalld's reverse path filter. Under br_netfilter, that wants a route
 * to the sender through the bridge, which the host must not otherwise have. So only a mark selects
 * the route, and a packet has the mark only within firewalld's chain. Weft checks sources itself.
 * Call it from one thread, in the host's network namespace.
 */
public final class ReversePaths {
  private static final String TABLE = "weft-rpfilter";
  private static final String MARK = "mark";
  private static final String UNMARK = "unmark";
  private static final String MARKED = "marked";
  private static final int FIREWALLD_PRIORITY = 10;
  private static final int ALL_BITS = -1;

  private final TableReconciler table;
  private List<Integer> written = List.of();
  private boolean clean;

  public ReversePaths(Nftables nftables) {
    table = new TableReconciler(nftables, Table.inet(TABLE));
  }

  /** Serves these IPv6 networks, once firewalld runs. */
  public void reconcile(List<Integer> vnis) {
    // Once written, the rules stay through firewalld's restarts.
    if (vnis.isEmpty() || (written.isEmpty() && !Table.all().contains(Table.inet("firewalld")))) {
      written = List.of();
      if (!clean) {
        remove();
        clean = true;
      }
      return;
    }
    clean = false;
    table.apply(vnis, rules -> fill(rules, vnis));
    written = vnis;
    vnis.forEach(vni -> new Sysctl(true, DeviceNames.bridge(vni), "disable_ipv6").set(false));
    MarkRoutes.apply(
        vnis.stream().collect(Collectors.toMap(MarkRoutes::mark, DeviceNames::bridge)));
  }

  /** Whether this network's bridge has a route, and so needs IPv6 enabled. */
  public boolean serves(int vni) {
    return written.contains(vni);
  }

  private static void fill(Ruleset change, List<Integer> vnis) {
    change.counter(MARKED);
    change.chain(MARK, TableChange.PREROUTING, FIREWALLD_PRIORITY - 1);
    change.chain(UNMARK, TableChange.PREROUTING, FIREWALLD_PRIORITY + 1);
    change.rule(MARK).family(false).accept();
    change.rule(UNMARK).is(Field.MARK, 0).accept();
    for (int vni : vnis) {
      String bridge = DeviceNames.bridge(vni) + '\0';
      int mark = MarkRoutes.mark(vni);
      change
          .rule(MARK)
          .inByName(bridge)
          .is(Field.MARK, 0)
          .count(MARKED)
          .setMark(ALL_BITS, mark)
          .accept();
      change.rule(UNMARK).inByName(bridge).is(Field.MARK, mark).setMark(ALL_BITS, 0).accept();
    }
  }

  static void remove() {
    LinuxNftables.remove(Table.inet(TABLE));
    MarkRoutes.remove();
  }
}
