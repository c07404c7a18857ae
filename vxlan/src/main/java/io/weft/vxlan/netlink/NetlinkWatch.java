package io.weft.vxlan.netlink;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.weft.vxlan.ffi.Descriptors;
import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Calls somebody when the kernel tells of changes of some kind, whoever made them. What changed is
 * not said: whoever wants to know looks. Has a thread of its own, which ends within a second of
 * {@link #close}.
 */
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

  private static final int LOOK_UP_SECONDS = 1;
  private static final int RECEIVE_BYTES = 4096; // the rest of a longer message is of no interest
  private static final int ADDRESS_BYTES = 12;

  private final int fd;
  private final Runnable changed;
  private volatile boolean closed;

  private NetlinkWatch(int fd, Runnable changed) {
    this.fd = fd;
    this.changed = changed;
  }

  /**
   * Watches the calling thread's network namespace.
   *
   * @param protocol the one that the groups are of
   * @param groups what to hear of
   * @param changed called on the watch's thread, once for several changes in a row
   * @throws LibcException EPROTONOSUPPORT when the kernel lacks the protocol
   */
  public static NetlinkWatch open(int protocol, int groups, Runnable changed) {
    NetlinkWatch watch =
        new NetlinkWatch(NetlinkSocket.bound(protocol, groups, LOOK_UP_SECONDS), changed);
    Thread.ofPlatform().name("weft-kernel-watch").daemon(true).start(watch::run);
    return watch;
  }

  private void run() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(RECEIVE_BYTES, 8);
      MemorySegment from = arena.allocate(ADDRESS_BYTES, 8);
      MemorySegment fromLength = arena.allocate(JAVA_INT);
      while (!closed) {
        if (heard(buffer, from, fromLength, 0)) {
          while (heard(buffer, from, fromLength, Sockets.MSG_DONTWAIT)) {
            // One look is enough for all of them.
          }
          changed.run();
        }
      }
    } finally {
      Descriptors.close(fd);
    }
  }

  private boolean heard(
      MemorySegment buffer, MemorySegment from, MemorySegment fromLength, int flags) {
    fromLength.set(JAVA_INT, 0, ADDRESS_BYTES);
    long length = Sockets.tryRecvfrom(fd, buffer, RECEIVE_BYTES, flags, from, fromLength);
    if (length >= 0 || length == -Errno.ENOBUFS) { // too much at once: there were changes
      return true;
    }
    if (length == -Errno.EAGAIN || length == -Errno.EINTR) {
      return false;
    }
    throw new LibcException("receive from netlink", (int) -length);
  }

  @Override
  public void close() {
    closed = true;
  }
}
