package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV4;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV6;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.UDP;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import java.net.Inet6Address;
import java.net.InetAddress;

/** Prepends IP and Ethernet headers to a decrypted payload, and writes it to the TAP. */
final class TapWriter {

  private static final int DEFAULT_HOPS = 64;

  private final int tap;
  private final boolean ipv6;
  private final long localHigh;
  private final long localLow;
  private final Drops drops;

  TapWriter(int tap, InetAddress local, Drops drops) {
    this.tap = tap;
    this.drops = drops;
    ipv6 = local instanceof Inet6Address;
    localHigh = AddressTable.high(local);
    localLow = AddressTable.low(local);
  }

  /** The frame's offset, given that of its outer UDP header. */
  int frameOf(int udp) {
    return udp - (ipv6 ? IPV6_BYTES : IPV4_BYTES) - ETHERNET_BYTES;
  }

  /** The GSO tunnel type for this address family. */
  int tunnelBit() {
    return ipv6 ? VnetHeader.TUNNEL6 : VnetHeader.TUNNEL4;
  }

  /** Writes one packet. */
  void plain(TunnelTable.Entrance from, NativeBuffer buffer, int udp, int length) {
    VnetHeader.plain(buffer, frameOf(udp) - VnetHeader.BYTES);
    write(from, buffer, udp, length);
  }

  /** Writes a frame whose {@link VnetHeader} is set; {@code length} starts at the UDP header. */
  void write(TunnelTable.Entrance from, NativeBuffer buffer, int udp, int length) {
    buffer.put16(udp + 4, length);
    // Clear the checksum: the ICV covers the data, and a NAT may have changed the addresses.
    buffer.put16(udp + 6, 0);
    if (ipv6) {
      ipv6(from, buffer, udp - IPV6_BYTES, length);
    } else {
      ipv4(from, buffer, udp - IPV4_BYTES, length);
    }
    int frame = frameOf(udp);
    mac(buffer, frame, TapDevice.OWN_MAC);
    mac(buffer, frame + 6, TapDevice.FAR_MAC);
    buffer.put16(frame + 12, ipv6 ? ETHERTYPE_IPV6 : ETHERTYPE_IPV4);
    int start = frame - VnetHeader.BYTES;
    int bytes = udp + length - start;
    if (Descriptors.tryWrite(tap, buffer.segment(), start, bytes) < 0) {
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
