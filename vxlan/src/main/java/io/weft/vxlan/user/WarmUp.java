package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.ETHERNET_BYTES;
import static io.weft.vxlan.user.Packets.ETHERTYPE_IPV4;
import static io.weft.vxlan.user.Packets.IPV4_BYTES;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.esp.InboundSa;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.roaming.PeerLocation;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gets the packet path compiled before the first load, which would otherwise share its CPUs with
 * the compiler. A spare loop sends frames to itself, in an empty namespace and with a dummy key.
 */
public final class WarmUp implements AutoCloseable {
  /**
   * Enough rounds to pass the JVM's thresholds for specializing a method handle and then compiling
   * it.
   */
  private static final int ROUNDS = 450;

  private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");
  private static final int VNI = 1;
  private static final int SPI = 256;
  private static final int VXLAN_PORT = 1;
  private static final int TCP_BYTES = 20;

  private final List<Integer> sockets = new ArrayList<>();
  private final QueueInbox inbox = new QueueInbox();

  private WarmUp() {}

  /** Runs the warm-up, and returns the number of frames that came back. */
  public static int run(AeadProvider crypto) {
    try (NetworkNamespace empty = NetworkNamespace.createPrivate();
        LinuxKernel kernel = LinuxKernel.open(empty);
        WarmUp warmUp = new WarmUp()) {
      kernel.change(new KernelChange.SetUp("lo", true));
      return empty.visit(() -> warmUp.circulate(crypto));
    }
  }

  private int circulate(AeadProvider crypto) {
    int endpoint = socket(1_025, 1_026);
    int port = socket(1_026, 1_025);
    int vxlan = socket(1_027, 1_027);
    int esp = socket(1_028, 1_028);
    MacTable macs = new MacTable();
    macs.apply(new FdbUpdate(VNI, 0, true, Map.of(MacAddress.ZERO, Optional.of(LOCAL))));
    UserForwarding forwarding = new UserForwarding(List.of(inbox), Offloads.ALL);
    List<NativeBuffer> frames = List.of(frame(100), frame(0));
    NativeBuffer sink = new NativeBuffer(256);
    int returned = 0;
    try (var loop =
        new EncryptorLoop(
            vxlan, Offloads.ALL, esp, inbox, List.of(), forwarding, LOCAL, VXLAN_PORT)) {
      loop.add(new TapPort(VNI, port, vxlan, false, macs));
      loop.publish(tunnelTo(new InetSocketAddress(LOCAL, 1_028), crypto));
      for (int round = 0; round < ROUNDS; round++) {
        for (NativeBuffer frame : frames) {
          long _ = Descriptors.tryWrite(endpoint, frame.segment(), frame.size());
        }
        while (loop.turn()) {
          while (Descriptors.tryRead(endpoint, sink.segment(), sink.size()) > 0) {
            returned++;
          }
        }
      }
    }
    return returned;
  }

  private int socket(int port, int peerPort) {
    int fd =
        Sockets.socket(
            Sockets.AF_INET, Sockets.SOCK_DGRAM | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC, 0);
    sockets.add(fd);
    Sockets.bind(fd, SocketAddresses.encode(Arena.ofAuto(), LOCAL, port));
    Sockets.connect(fd, SocketAddresses.encode(Arena.ofAuto(), LOCAL, peerPort));
    return fd;
  }

  private static TunnelTable tunnelTo(InetSocketAddress self, AeadProvider crypto) {
    var counters = new PeerCounters();
    var where = new PeerLocation(self, System.nanoTime());
    var out = new OutboundSa(SPI, new byte[4], crypto.create(new byte[32]));
    var in = new InboundSa(SPI, new byte[4], crypto.create(new byte[32]));
    return TunnelTable.of(
        Map.of(LOCAL, new TunnelTable.Path(counters, where, out, null)),
        Map.of(
            SPI,
            new TunnelTable.Entrance(
                counters,
                where,
                AddressTable.high(LOCAL),
                AddressTable.low(LOCAL),
                in,
                null,
                null)));
  }

  /** A TCP segment that needs a checksum. All its addresses are zero. */
  private static NativeBuffer frame(int payloadBytes) {
    int ip = VnetHeader.BYTES + ETHERNET_BYTES;
    NativeBuffer frame = new NativeBuffer(ip + IPV4_BYTES + TCP_BYTES + payloadBytes);
    VnetHeader.segmented(
        frame,
        0,
        VnetHeader.NO_SEGMENTS,
        0,
        0,
        ETHERNET_BYTES + IPV4_BYTES,
        Packets.TCP_CHECKSUM_AT);
    frame.put16(ip - 2, ETHERTYPE_IPV4);
    frame.put32(ip, 0x4500_0000 | (frame.size() - ip));
    frame.put8(ip + 9, Packets.TCP);
    Packets.checksumIpv4(frame, ip);
    frame.put16(ip + IPV4_BYTES + 12, 0x5018); // no options; ACK and PSH
    return frame;
  }

  @Override
  public void close() {
    sockets.forEach(Descriptors::close);
    inbox.close();
  }
}
