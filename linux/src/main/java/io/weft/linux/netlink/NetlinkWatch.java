package io.weft.linux.netlink;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.PollThread;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a callback on its own thread after the kernel notifies a multicast group. */
public final class NetlinkWatch implements AutoCloseable {
  /** Changes to IPsec policies (XFRMNLGRP_POLICY of {@code linux/xfrm.h}, as a bit). */
  public static final int XFRM_POLICIES = 1 << 3;

  /**
   * Changes to the rules of nftables, which most hosts' iptables is made of today (NFNLGRP_NFTABLES
   * of {@code linux/netfilter/nfnetlink.h}, as a bit).
   */
  public static final int NFTABLES = 1 << 6;

  /** RTNLGRP_LINK of {@code linux/rtnetlink.h}, as a bit. */
  public static final int LINKS = 1;

  /** RTNLGRP_NEIGH, which includes forwarding entries. */
  public static final int NEIGHBOURS = 1 << 2;

  /** RTNLGRP_IPV4_IFADDR and RTNLGRP_IPV6_IFADDR. */
  public static final int ADDRESSES = 1 << 4 | 1 << 8;

  /** RTNLGRP_IPV4_NETCONF and RTNLGRP_IPV6_NETCONF: per-interface forwarding switches. */
  public static final int NETCONF = 1 << 23 | 1 << 24;

  /** RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV4_RULE and their IPv6 counterparts. */
  public static final int ROUTING = 1 << 6 | 1 << 7 | 1 << 10 | 1 << 18;

  /** XFRMNLGRP_EXPIRE, XFRMNLGRP_SA and XFRMNLGRP_MAPPING. */
  public static final int XFRM_STATES = 1 << 1 | 1 << 2 | 1 << 7;

  private static final int MAX_BATCH = 8192;

  /** The receive buffer. Notifications may be truncated, since their contents are ignored. */
  private final MemorySegment buffer = Arena.ofAuto().allocate(1);

  private final AtomicBoolean closed = new AtomicBoolean();
  private final int fd;
  private final PollThread thread;

  private NetlinkWatch(int fd, Runnable changed) {
    this.fd = fd;
    thread = new PollThread("weft-kernel-watch", fd, () -> drain(changed));
  }

  /**
   * Watches the calling thread's network namespace. The callback runs once for each batch.
   *
   * @throws LibcException EPROTONOSUPPORT if the kernel lacks the protocol
   */
  public static NetlinkWatch open(int protocol, int groups, Runnable changed) {
    return new NetlinkWatch(NetlinkSocket.bound(protocol, groups, 0), changed);
  }

  private int drain(Runnable changed) {
    int count = 0;
    // An error counts too: ENOBUFS means that notifications were lost.
    while (count < MAX_BATCH
        && Sockets.tryRecvfrom(fd, buffer, 1, Sockets.MSG_DONTWAIT, null, null) != -Errno.EAGAIN) {
      count++;
    }
    if (count > 0) {
      changed.run();
    }
    return PollThread.FOREVER;
  }

  /** Stops watching without waiting for a running callback, which may need the caller's lock. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      var _ = thread.stop().thenRun(() -> Descriptors.close(fd));
    }
  }
}
