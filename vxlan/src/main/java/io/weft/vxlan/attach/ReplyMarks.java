package io.weft.vxlan.attach;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Sysctl;
import java.util.List;

/**
 * Marks a container's replies to clients that were routed to its Weft interface. The traffic of a
 * hidden {@link Uplink} has the same source address, but the container either started it, or
 * received it through DNAT.
 */
final class ReplyMarks {
  private static final String OUTPUT = "output";
  private static final int AFTER_CONNTRACK = -150;
  private static final int LOOSE = 2;

  private ReplyMarks() {}

  /** Installs the table for these addresses, or removes it if there are none. */
  static void apply(Kernel inside, LinkState link, List<IpPrefix> addresses) {
    new TableReconciler(inside.nftables(), Table.inet("weft-reply-marks-" + link.index()))
        .apply(
            addresses,
            table -> {
              for (IpPrefix own : addresses) {
                table.routingChain(OUTPUT, AFTER_CONNTRACK);
                table.rule(OUTPUT).to(IpPrefix.around(own.ip(), own.length())).accept();
                table.rule(OUTPUT).afterDnat().accept();
                table
                    .rule(OUTPUT)
                    .from(IpPrefix.host(own.address()))
                    .reply()
                    .setMark(-1, KernelIds.ENDPOINT_MARK_REPLY)
                    .accept();
              }
            });
    if (!addresses.isEmpty()) {
      // A request has no mark, so its reverse path is the uplink.
      inside.ensure(new Sysctl(false, link.name(), "rp_filter"), LOOSE);
    }
  }
}
