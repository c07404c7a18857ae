package io.weft.node.dataplane;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Reports changes in the calling thread's network namespace, by the depth that finds them. */
public final class KernelEvents implements AutoCloseable {
  /**
   * The delay that batches notifications. Notifications come in bursts, mostly from Weft's own
   * changes.
   */
  private static final long DEBOUNCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final List<NetlinkWatch> watches = new ArrayList<>();
  private final Consumer<ReconcileDepth> listener;

  public KernelEvents(DriverKind driver, Consumer<ReconcileDepth> listener) {
    this.listener = listener;
    watch(
        Netlink.PROTOCOL_ROUTE,
        NetlinkWatch.LINKS | NetlinkWatch.NEIGHBOURS | NetlinkWatch.NETCONF,
        ReconcileDepth.CHANGES);
    watch(
        Netlink.PROTOCOL_ROUTE,
        NetlinkWatch.LINKS | NetlinkWatch.ADDRESSES | NetlinkWatch.ROUTING | NetlinkWatch.NETCONF,
        ReconcileDepth.DRIFT);
    watch(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES, ReconcileDepth.DRIFT);
    if (driver == DriverKind.KERNEL) {
      watch(
          Netlink.PROTOCOL_XFRM,
          NetlinkWatch.XFRM_POLICIES | NetlinkWatch.XFRM_STATES,
          ReconcileDepth.DRIFT);
    }
  }

  private void watch(int protocol, int groups, ReconcileDepth depth) {
    try {
      watches.add(
          NetlinkWatch.open(
              protocol,
              groups,
              () -> {
                LockSupport.parkNanos(DEBOUNCE_NANOS);
                listener.accept(depth);
              }));
    } catch (LibcException e) {
      if (e.errno() != Errno.EPROTONOSUPPORT) {
        close();
        throw e;
      }
    }
  }

  @Override
  public void close() {
    watches.forEach(NetlinkWatch::close);
  }
}
