package io.weft.vxlan.user;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.Sockets;
import io.weft.vxlan.desired.DeviceNames;

/**
 * One queue's port on one network's bridge. Frames on both descriptors have a {@link VnetHeader}.
 *
 * @param tap the TAP device
 * @param vxlan a packet socket that transmits on the network's VXLAN device
 * @param udpGso whether the TAP takes coalesced UDP, as well as TCP
 */
record TapPort(int vni, int tap, int vxlan, boolean udpGso, MacTable macs)
    implements AutoCloseable {
  private static final int SOL_PACKET = 263;
  private static final int PACKET_VNET_HDR = 15;
  private static final int SOCKADDR_LL_BYTES = 20;

  /** Creates the device, down, in the calling thread's namespace. */
  static TapPort open(int vni, int queue, Offloads offloads, MacTable macs) {
    int tap = TapDevice.create(DeviceNames.tap(vni, queue), true);
    int vxlan = -1;
    try {
      boolean udpGso = TapDevice.enableOffloads(tap, offloads == Offloads.ALL);
      // Protocol 0 receives nothing.
      vxlan =
          Sockets.socket(
              Sockets.AF_PACKET,
              Sockets.SOCK_RAW | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC,
              0);
      Sockets.setsockopt(vxlan, SOL_PACKET, PACKET_VNET_HDR, 1);
      return new TapPort(vni, tap, vxlan, udpGso, macs);
    } catch (RuntimeException e) {
      Descriptors.close(tap);
      Descriptors.close(vxlan);
      throw e;
    }
  }

  /**
   * Binds the packet socket to the VXLAN device. The binding ends with the device, so one that
   * reuses the index gets nothing (INV-SEC-1).
   */
  void bind(int vxlanIndex) {
    NativeBuffer address = new NativeBuffer(SOCKADDR_LL_BYTES);
    address.putHost16(0, Sockets.AF_PACKET);
    address.putHost32(4, vxlanIndex);
    Sockets.bind(vxlan, address.segment());
  }

  @Override
  public void close() {
    Descriptors.close(tap);
    Descriptors.close(vxlan);
  }
}
