package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV6;
import static io.weft.vxlan.user.Packets.IPV6_BYTES;
import static io.weft.vxlan.user.Packets.TUNNEL_BYTES;
import static io.weft.vxlan.user.Packets.UDP_BYTES;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.kernel.VxlanSettings;
import java.lang.foreign.MemorySegment;

/**
 * Encapsulates and encrypts frames from TAP ports, as the VXLAN device would. Whatever needs more
 * than a table lookup goes to that device: proxied ARP and ND, and frames that wait for a key.
 */
final class PortReader {
  // The tunnel headers go between the frame and its virtio header, which moves to offset 0.
  private static final int READ_AT = TUNNEL_BYTES;
  private static final int UDP_AT = VnetHeader.BYTES;
  private static final int FRAME_AT = UDP_AT + TUNNEL_BYTES;
  private static final int IP_AT = FRAME_AT + ETHERNET_BYTES;

  private static final int ETHERTYPE_ARP = 0x0806;
  private static final int ICMPV6 = 58;
  private static final int NEIGHBOUR_SOLICITATION = 135;

  private final NativeBuffer buffer = new NativeBuffer(Packets.BUFFER_BYTES);
  private final MemorySegment target = buffer.segment().asSlice(READ_AT);
  private final int vxlanPort;
  private final SendBatch batch;
  private final Segmenter segmenter;
  private final Drops drops;

  PortReader(int vxlanPort, SendBatch batch, Drops drops) {
    this.vxlanPort = vxlanPort;
    this.batch = batch;
    this.drops = drops;
    segmenter = new Segmenter(batch);
  }

  /** Adds the next frame to the batch. Returns its size if it was a GSO frame, 0, or -errno. */
  int read(TapPort port, TunnelTable now) {
    int read =
        (int) Descriptors.tryRead(port.tap(), target, buffer.size() - READ_AT - Esp.BEHIND_BYTES);
    if (read < 0) {
      return read;
    }
    int end = READ_AT + read;
    if (end < IP_AT || end > buffer.size() - Esp.BEHIND_BYTES) {
      drops.add(DropCause.TRUNCATED);
      return 0;
    }
    if (!Packets.isUnicast(buffer, FRAME_AT)) {
      return 0; // the bridge floods the host's own frames to every port, VXLAN included
    }
    MacTable.Entry peer = port.macs().get(Packets.destinationMac(buffer, FRAME_AT));
    TunnelTable.Path path = peer == null ? null : now.outbound().get(peer.high(), peer.low());
    OutboundSa sa = path == null ? null : path.sa();
    if (path == null || sa == null || isResolution(end)) {
      if (Descriptors.tryWrite(port.vxlan(), target, read) < 0) {
        drops.add(DropCause.TAP_FAILED);
      }
      return 0;
    }
    encapsulate(port.vni(), end);
    boolean gso = VnetHeader.type(buffer, 0) != VnetHeader.NO_SEGMENTS;
    if (!(gso ? segmenter.split(buffer, 0, end, path, sa) : single(end, path, sa))) {
      drops.add(DropCause.TRUNCATED);
    }
    return gso ? read : 0;
  }

  /**
   * Whether the frame is ARP or a neighbour solicitation. These are unicast when they refresh a
   * neighbour entry.
   */
  private boolean isResolution(int end) {
    int type = buffer.u16(IP_AT - 2);
    return type == ETHERTYPE_ARP
        || (type == ETHERTYPE_IPV6
            && end > IP_AT + IPV6_BYTES
            && buffer.u8(IP_AT + 6) == ICMPV6
            && buffer.u8(IP_AT + IPV6_BYTES) == NEIGHBOUR_SOLICITATION);
  }

  private void encapsulate(int vni, int end) {
    buffer.putHost64(0, buffer.host64(READ_AT));
    buffer.putHost16(Long.BYTES, buffer.host16(READ_AT + Long.BYTES));
    // The source port is encrypted, so varying it by flow would spread no load.
    buffer.put32(UDP_AT, VxlanSettings.FIRST_SOURCE_PORT << 16 | vxlanPort);
    buffer.put32(UDP_AT + 4, (end - UDP_AT) << 16);
    buffer.put64(UDP_AT + UDP_BYTES, Packets.vxlanHeader(vni));
  }

  private boolean single(int end, TunnelTable.Path path, OutboundSa sa) {
    if (VnetHeader.needsChecksum(buffer, 0) && !Segmenter.completeChecksum(buffer, 0, end)) {
      return false;
    }
    batch.addPadded(path, sa, buffer, UDP_AT, end - UDP_AT);
    return true;
  }
}
