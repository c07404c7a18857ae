package io.weft.vxlan.driver;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.ProbeMacs;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives the agent's probes through the same tunnels that users' frames take: a packet
 * socket (packet(7)) in the probe network's namespace. No IP stack has a part in it.
 *
 * <p>{@code receive} and {@code send} are for one thread, {@link #wake} for any. The {@link
 * DataPlane} closes it; that thread must have ended before.
 */
public final class ProbeLink {

  /** A probe payload received from a peer's tunnel, in the place of an IP packet. */
  @SuppressWarnings("ArrayRecordComponent") // in passing: never compared, never changed
  public record Packet(InetAddress from, byte[] bytes) {}

  /** The EtherType reserved for local experiments (IEEE 802, section 9.2.3). */
  private static final short ETHERTYPE = (short) 0x88b5;

  private static final int HEADER_BYTES = 14;
  private static final int BUFFER_BYTES = HEADER_BYTES + DesiredNetwork.MAX_MTU;
  private static final ValueLayout.OfShort WIRE_SHORT = JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

  // struct sockaddr_ll and struct pollfd.
  private static final int SOCKADDR_BYTES = 20;
  private static final int SOCKADDR_PROTOCOL = 2;
  private static final int SOCKADDR_INDEX = 4;
  private static final int SOCKADDR_LENGTH = 11;
  private static final int SOCKADDR_MAC = 12;
  private static final int POLLFD_BYTES = 8;
  private static final int POLLFD_EVENTS = 4;
  private static final int POLLFD_RETURNED = 6;

  private static final int SOL_PACKET = 263;
  private static final int PACKET_ADD_MEMBERSHIP = 1;
  private static final int PACKET_MR_PROMISC = 1;
  private static final int PACKET_MREQ_BYTES = 16;

  private final Arena arena = Arena.ofShared();
  private final MemorySegment in = arena.allocate(BUFFER_BYTES, 8);
  private final MemorySegment out = arena.allocate(BUFFER_BYTES, 8);
  private final MemorySegment target = arena.allocate(SOCKADDR_BYTES, 8);
  private final MemorySegment polled = arena.allocate(2 * POLLFD_BYTES, 8);
  private final MemorySegment count = arena.allocate(JAVA_LONG);
  private final int socket;
  private final int wake;
  private final ProbeStations stations;
  private volatile int bridge;

  private ProbeLink(int socket, ProbeStations stations) {
    this.stations = stations;
    this.socket = socket;
    wake = Descriptors.eventfd(0, Descriptors.EFD_NONBLOCK | Descriptors.EFD_CLOEXEC);
    target.set(JAVA_SHORT, 0, (short) Sockets.AF_PACKET);
    target.set(WIRE_SHORT, SOCKADDR_PROTOCOL, ETHERTYPE);
    target.set(JAVA_BYTE, SOCKADDR_LENGTH, (byte) MacAddress.BYTES);

    out.set(WIRE_SHORT, 2 * MacAddress.BYTES, ETHERTYPE);
    awaitInput(0, socket);
    awaitInput(1, wake);
  }

  private void awaitInput(int place, int fd) {
    polled.set(JAVA_INT, (long) place * POLLFD_BYTES, fd);
    polled.set(JAVA_SHORT, (long) place * POLLFD_BYTES + POLLFD_EVENTS, (short) Descriptors.POLLIN);
  }

  /** Opens a link in the given namespace. It reaches no peer until it is attached. */
  static ProbeLink open(NetworkNamespace in, ProbeStations stations) {
    int type = Sockets.SOCK_RAW | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC;
    int protocol = Short.toUnsignedInt(Short.reverseBytes(ETHERTYPE));
    // Not bound to a device: it outlives the bridge, and nothing else there gets such frames.
    int socket = in.call(() -> Sockets.socket(Sockets.AF_PACKET, type, protocol));
    return new ProbeLink(socket, stations);
  }

  /**
   * Attaches to the bridge, promiscuously: a peer may address this host by an alias.
   *
   * @param bridgeIndex the bridge's interface index; 0 if there is no bridge, and so no peer is
   *     reachable
   */
  void attach(int bridgeIndex) {
    if (bridgeIndex != 0 && bridgeIndex != bridge) {
      NativeBuffer request = new NativeBuffer(PACKET_MREQ_BYTES);
      request.putHost32(0, bridgeIndex);
      request.putHost16(Integer.BYTES, PACKET_MR_PROMISC);
      Sockets.setsockopt(socket, SOL_PACKET, PACKET_ADD_MEMBERSHIP, request.segment());
    }
    bridge = bridgeIndex;
  }

  /** How many packets were sent to and received from a peer. Thread-safe. */
  public long packets(InetAddress peer) {
    return stations.packets(peer);
  }

  /**
   * Sends a packet into the tunnel to a peer. It may be lost silently.
   *
   * @param packet as long as the IP packet in its place would be, at most 65,000 octets
   */
  public void send(InetAddress peer, byte[] packet) {
    int index = bridge;
    if (index == 0) {
      return;
    }
    byte[] mac = ProbeMacs.of(peer).octets();
    target.set(JAVA_INT, SOCKADDR_INDEX, index);
    MemorySegment.copy(mac, 0, target, JAVA_BYTE, SOCKADDR_MAC, mac.length);
    MemorySegment.copy(mac, 0, out, JAVA_BYTE, 0, mac.length);
    MemorySegment.copy(stations.sending(peer).octets(), 0, out, JAVA_BYTE, mac.length, mac.length);
    MemorySegment.copy(packet, 0, out, JAVA_BYTE, HEADER_BYTES, packet.length);
    long _ = Sockets.trySendto(socket, out, (long) HEADER_BYTES + packet.length, 0, target);
  }

  /** The next packet that a peer sent; null when none came in time, or {@link #wake} was called. */
  public @Nullable Packet receive(int timeoutMillis) {
    Packet waiting = read();
    if (waiting != null || timeoutMillis <= 0) {
      return waiting;
    }
    int _ = Descriptors.tryPoll(polled, 2, timeoutMillis);
    if (polled.get(JAVA_SHORT, POLLFD_BYTES + POLLFD_RETURNED) != 0) {
      long _ = Descriptors.tryRead(wake, count, Long.BYTES);
    }
    return read();
  }

  private @Nullable Packet read() {
    while (true) {
      long length = Descriptors.tryRead(socket, in, BUFFER_BYTES);
      if (length < 0) {
        return null;
      }
      if (length > HEADER_BYTES) {
        byte[] mac = in.asSlice(MacAddress.BYTES, MacAddress.BYTES).toArray(JAVA_BYTE);
        InetAddress from = stations.received(MacAddress.of(mac));
        if (from != null) {
          return new Packet(
              from, in.asSlice(HEADER_BYTES, length - HEADER_BYTES).toArray(JAVA_BYTE));
        }
      }
    }
  }

  /** Ends a {@link #receive} that waits, or the next one that would. */
  public void wake() {
    try (Arena once = Arena.ofConfined()) {
      long _ = Descriptors.tryWrite(wake, once.allocateFrom(JAVA_LONG, 1L), Long.BYTES);
    }
  }

  void close() {
    Descriptors.close(socket);
    Descriptors.close(wake);
    arena.close();
  }
}
