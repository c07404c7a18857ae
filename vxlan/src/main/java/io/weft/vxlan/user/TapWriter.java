package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV4;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV6;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.TUNNEL_BYTES;
import static io.weft.vxlan.user.Packets.UDP;
import static io.weft.vxlan.user.Packets.UDP_BYTES;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Delivers decrypted frames: to a TAP port, or with outer headers to the VXLAN devices. */
final class TapWriter {

  private static final int DEFAULT_HOPS = 64;
  private static final int VNET_AT = TUNNEL_BYTES - VnetHeader.BYTES;

  private final int tap;
  private final boolean ipv6;
  private final long localHigh;
  private final long localLow;
  private final Drops drops;
  private final PortTable ports;
  private int lastVni;

  TapWriter(int tap, PortTable ports, InetAddress local, Drops drops) {
    this.tap = tap;
    this.ports = ports;
    this.drops = drops;
    ipv6 = local instanceof Inet6Address;
    localHigh = AddressTable.high(local);
    localLow = AddressTable.low(local);
  }

  /**
   * The port for unicast from a MAC that is known to be behind this peer. Otherwise null, which
   * leaves validation and learning to the VXLAN device.
   */
  @Nullable TapPort portFor(TunnelTable.Entrance from, NativeBuffer buffer, int udp, int length) {
    int frame = udp + TUNNEL_BYTES;
    long header = buffer.u64(udp + UDP_BYTES);
    TapPort port = ports.get((int) header >>> 8);
    if (port == null
        || header != Packets.vxlanHeader(port.vni())
        || length < TUNNEL_BYTES + ETHERNET_BYTES
        || !Packets.isUnicast(buffer, frame)) {
      return null;
    }
    MacTable.Entry source = port.macs().get(Packets.sourceMac(buffer, frame));
    return source != null && source.low() == from.low() && source.high() == from.high()
        ? port
        : null;
  }

  /** Writes one packet; {@code length} starts at the UDP header. */
  void plain(
      TunnelTable.Entrance from, @Nullable TapPort port, NativeBuffer buffer, int udp, int length) {
    if (port != null) {
      VnetHeader.plain(buffer, udp + VNET_AT);
      if (toPort(port, buffer, udp, length)) {
        return;
      }
      buffer.put64(udp + UDP_BYTES, Packets.vxlanHeader(port.vni()));
    }
    toVxlan(from, buffer, udp, length);
  }

  /** Writes a frame whose {@link VnetHeader} is set. */
  void merged(TapPort port, NativeBuffer buffer, int udp, int length) {
    if (!toPort(port, buffer, udp, length)) {
      drops.add(DropCause.TAP_FAILED);
    }
  }

  /** The VNI of the last port written to since the previous call, or 0. */
  int takeLastVni() {
    int vni = lastVni;
    lastVni = 0;
    return vni;
  }

  private boolean toPort(TapPort port, NativeBuffer buffer, int udp, int length) {
    lastVni = port.vni();
    return Descriptors.tryWrite(port.tap(), buffer.segment(), udp + VNET_AT, length - VNET_AT) >= 0;
  }

  private void toVxlan(TunnelTable.Entrance from, NativeBuffer buffer, int udp, int length) {
    buffer.put16(udp + 4, length);
    // Clear the checksum: the ICV covers the data, and a NAT may have changed the addresses.
    buffer.put16(udp + 6, 0);
    if (ipv6) {
      ipv6(from, buffer, udp - IPV6_BYTES, length);
    } else {
      ipv4(from, buffer, udp - IPV4_BYTES, length);
    }
    int frame = udp - (ipv6 ? IPV6_BYTES : IPV4_BYTES) - ETHERNET_BYTES;
    mac(buffer, frame, TapDevice.OWN_MAC);
    mac(buffer, frame + 6, TapDevice.FAR_MAC);
    buffer.put16(frame + 12, ipv6 ? ETHERTYPE_IPV6 : ETHERTYPE_IPV4);
    if (Descriptors.tryWrite(tap, buffer.segment(), frame, udp + length - frame) < 0) {
      drops.add(DropCause.TAP_FAILED);
    }
  }

  private static void mac(NativeBuffer buffer, int at, long bits) {
    buffer.put16(at, (int) (bits >>> 32));
    buffer.put32(at + 2, (int) bits);
  }

  private void ipv4(TunnelTable.Entrance from, NativeBuffer buffer, int ip, int length) {
    buffer.put16(ip, 0x4500);
    buffer.put16(ip + 2, IPV4_BYTES + length);
    buffer.put16(ip + 4, 0);
    buffer.put16(ip + 6, Packets.IPV4_DONT_FRAGMENT);
    buffer.put16(ip + 8, DEFAULT_HOPS << 8 | UDP);
    buffer.put32(ip + 12, (int) from.low());
    buffer.put32(ip + 16, (int) localLow);
    Packets.checksumIpv4(buffer, ip);
  }

  private void ipv6(TunnelTable.Entrance from, NativeBuffer buffer, int ip, int length) {
    buffer.put32(ip, 0x6000_0000);
    buffer.put16(ip + 4, length);
    buffer.put16(ip + 6, UDP << 8 | DEFAULT_HOPS);
    buffer.put64(ip + 8, from.high());
    buffer.put64(ip + 16, from.low());
    buffer.put64(ip + 24, localHigh);
    buffer.put64(ip + 32, localLow);
  }
}
