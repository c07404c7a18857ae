package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.relay.HoldQueue;
import io.weft.vxlan.relay.SidebandMessage;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** The TAP frames of all queues that wait for an outbound key. Thread-safe. */
final class HeldFrames {
  private static final int IGMP = 2;
  private static final int HOP_BY_HOP = 0;
  private static final int ICMPV6 = 58;
  private static final int ROUTER_SOLICITATION = 133;
  private static final int NEIGHBOUR_ADVERTISEMENT = 136;

  private final HoldQueue<byte[]> queue;
  private final Runnable wakeQueues;
  private volatile boolean enabled;

  HeldFrames(Consumer<SidebandMessage> agent, LongAdder expired, Runnable wakeQueues) {
    queue = new HoldQueue<>(agent, _ -> expired.increment());
    this.wakeQueues = wakeQueues;
  }

  void enable(boolean onDemand) {
    enabled = onDemand;
  }

  synchronized void keysChanged() {
    if (!queue.isEmpty()) {
      wakeQueues.run();
    }
  }

  /**
   * Copies a frame; false if it is to be dropped.
   *
   * @param high with {@code low}, the peer's {@link AddressTable} key
   * @param udp the offset of the outer UDP header
   */
  boolean hold(long high, long low, NativeBuffer in, int start, int udp, int end) {
    if (!enabled || !isDemand(in, udp + Packets.UDP_BYTES, end)) {
      return false;
    }
    InetAddress peer = AddressTable.address(high, low);
    synchronized (this) {
      if (!queue.hold(peer, end - start, () -> in.toArray(start, end - start), System.nanoTime())) {
        return false;
      }
    }
    wakeQueues.run(); // the key may have arrived since the caller read its table
    return true;
  }

  /** Removes and returns the frames that this table can send. */
  synchronized List<byte[]> release(TunnelTable table) {
    return queue.isEmpty()
        ? List.of()
        : queue.release(peer -> hasKey(table, peer), System.nanoTime());
  }

  private static boolean hasKey(TunnelTable table, InetAddress peer) {
    TunnelTable.Path path = table.outbound().get(AddressTable.high(peer), AddressTable.low(peer));
    return path != null && path.sa() != null;
  }

  /**
   * Whether a frame should open a tunnel. Tunnel probes, and the multicast that every new interface
   * sends, must not open tunnels.
   */
  private static boolean isDemand(NativeBuffer in, int vxlan, int end) {
    int ethernet = vxlan + Packets.VXLAN_BYTES;
    int ip = ethernet + Packets.ETHERNET_BYTES;
    if (ip > end || in.u32(vxlan + 4) >>> 8 == DesiredNetwork.PROBE_VNI) {
      return false;
    }
    if ((in.u8(ethernet) & 1) == 0) {
      return true;
    }
    return switch (in.u16(ip - 2)) {
      case Packets.ETHERTYPE_IPV4 -> in.u8(ip + 9) != IGMP;
      case Packets.ETHERTYPE_IPV6 -> !isAnnouncement(in.u8(ip + 6), in.u8(ip + Packets.IPV6_BYTES));
      default -> true;
    };
  }

  /**
   * Whether an IPv6 packet is MLD, a router solicitation or a neighbour advertisement. MLD is
   * recognized by its hop-by-hop header.
   */
  private static boolean isAnnouncement(int nextHeader, int icmpType) {
    return nextHeader == HOP_BY_HOP
        || (nextHeader == ICMPV6
            && (icmpType == ROUTER_SOLICITATION || icmpType == NEIGHBOUR_ADVERTISEMENT));
  }
}
