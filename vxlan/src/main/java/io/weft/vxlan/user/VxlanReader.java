package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV4;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV6;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.TUNNEL_BYTES;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;
import static io.weft.vxlan.user.Packets.VXLAN_BYTES;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import java.net.Inet6Address;
import java.net.InetAddress;

/** Encrypts what the VXLAN devices send: floods, probes, and frames that no TAP port took. */
final class VxlanReader {
  private final int tap;
  private final boolean ipv6;
  private final int vxlanPort;
  private final NativeBuffer out = new NativeBuffer(Packets.BUFFER_BYTES);
  private final SendBatch batch;
  private final HeldFrames held;
  private final Drops drops;

  VxlanReader(
      int tap, InetAddress local, int vxlanPort, SendBatch batch, HeldFrames held, Drops drops) {
    this.tap = tap;
    this.vxlanPort = vxlanPort;
    this.batch = batch;
    this.held = held;
    this.drops = drops;
    ipv6 = local instanceof Inet6Address;
  }

  /** Adds the next packet to the batch; false if there is none. */
  boolean read(TunnelTable now) {
    long read = Descriptors.tryRead(tap, out.segment(), out.size() - Esp.BEHIND_BYTES);
    if (read >= 0) {
      outgoing(now, (int) read);
    } else if (!TapDevice.isTemporary(read)) {
      throw new IllegalStateException("the encryptor's device is gone: " + Errno.name((int) -read));
    }
    return read >= 0;
  }

  /** Adds the held frames that now have a key to the batch. */
  void releaseHeld(TunnelTable now) {
    for (byte[] frame : held.release(now)) {
      out.put(0, frame);
      outgoing(now, frame.length);
    }
  }

  /** Finds the outer UDP header, then the tunnel. */
  private void outgoing(TunnelTable now, int end) {
    int ip = ETHERNET_BYTES;
    if (end < ip + IPV4_BYTES + UDP_BYTES) {
      drops.add(DropCause.NOT_OVERLAY);
      return;
    }
    int type = out.u16(12);
    if (type == ETHERTYPE_IPV4 && !ipv6) {
      int header = (out.u8(ip) & 0xf) * 4;
      if (out.u8(ip) >> 4 != 4 || out.u8(ip + 9) != UDP || header < IPV4_BYTES) {
        drops.add(DropCause.NOT_OVERLAY);
      } else if ((out.u16(ip + 6) & Packets.IPV4_FRAGMENT_BITS) != 0) {
        drops.add(DropCause.FRAGMENT);
      } else {
        long low = AddressTable.IPV4_LOW | Integer.toUnsignedLong(out.u32(ip + 16));
        seal(now, AddressTable.IPV4_HIGH, low, ip + header, end);
      }
    } else if (type == ETHERTYPE_IPV6 && ipv6) {
      int next = out.u8(ip + 6);
      if (end < ip + IPV6_BYTES + UDP_BYTES || next != UDP) {
        // 44 is the fragment header (RFC 8200, section 4.5).
        drops.add(next == 44 ? DropCause.FRAGMENT : DropCause.NOT_OVERLAY);
      } else {
        seal(now, out.u64(ip + 24), out.u64(ip + 32), ip + IPV6_BYTES, end);
      }
    } else {
      drops.add(DropCause.NOT_OVERLAY);
    }
  }

  private void seal(TunnelTable now, long high, long low, int udp, int end) {
    if (udp + UDP_BYTES + VXLAN_BYTES > end) {
      drops.add(DropCause.TRUNCATED);
      return;
    }
    if (out.u16(udp + 2) != vxlanPort) {
      drops.add(DropCause.NOT_OVERLAY);
      return;
    }
    TunnelTable.Path path = now.outbound().get(high, low);
    if ((path == null || path.sa() == null) && held.hold(high, low, out, 0, udp, end)) {
      return;
    }
    if (path == null) {
      drops.add(DropCause.NO_TUNNEL);
      return;
    }
    OutboundSa sa = path.sa();
    if (sa == null) {
      drops.add(DropCause.NO_KEY, 1, path.counters(), "no outbound key has been negotiated yet");
      return;
    }
    int length = out.u16(udp + 4);
    if (udp + length > end || length < TUNNEL_BYTES) {
      drops.add(DropCause.TRUNCATED);
    } else {
      batch.add(path, sa, out, udp, length);
    }
  }
}
