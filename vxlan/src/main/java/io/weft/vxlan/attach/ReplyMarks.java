package io.weft.vxlan.attach;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.RouterAddresses;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.util.List;

/**
 * Marks a container's replies to clients that a gateway routed to it. Replies to the Docker
 * router's clients have the same source and interface, so only the request's MAC address tells them
 * apart.
 */
final class ReplyMarks {
  private static final String INPUT = "input";
  private static final String OUTPUT = "output";
  private static final int AFTER_CONNTRACK = -150;

  private ReplyMarks() {}

  /** Installs the table for these addresses, or removes it if there are none. */
  static void apply(Kernel inside, LinkState link, List<IpPrefix> addresses) {
    new TableReconciler(inside.nftables(), Table.inet("weft-reply-marks-" + link.index()))
        .apply(
            addresses,
            table -> {
              int router = KernelIds.ENDPOINT_CONNMARK_ROUTER;
              if (!addresses.isEmpty()) {
                table.chain(INPUT, TableChange.INPUT, AFTER_CONNTRACK);
                table
                    .rule(INPUT)
                    .is(Field.SOURCE_MAC, RouterAddresses.MAC)
                    .nat()
                    .markConnection(router, router)
                    .end();
                table.routingChain(OUTPUT, AFTER_CONNTRACK);
              }
              for (IpPrefix own : addresses) {
                table.rule(OUTPUT).to(IpPrefix.around(own.ip(), own.length())).accept();
                table.rule(OUTPUT).has(Field.CONNECTION_MARK, router, router).accept();
                table
                    .rule(OUTPUT)
                    .from(IpPrefix.host(own.address()))
                    .reply()
                    .setMark(-1, KernelIds.ENDPOINT_MARK_REPLY)
                    .accept();
              }
            });
  }
}
