package io.weft.vxlan.user;

import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.relay.SidebandMessage;
import io.weft.vxlan.relay.UdpEndpoint;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * One end of the datagram channel between an agent and its encryptor. It uses the loopback device
 * of the private namespace, which has no firewall and no other process, and needs no reconnection
 * when either end restarts.
 */
public final class Sideband implements AutoCloseable {
  public enum End {
    AGENT,
    ENCRYPTOR
  }

  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final int FIRST_PORT = 20_000;
  private static final int PROBE = 1;
  private static final int FRAMES = 2;
  private static final int DEMAND = 3;

  /** Type (1 byte), name length (1) and port (2); the address or node ID and the payload follow. */
  private static final int HEADER_BYTES = 4;

  private final NativeBuffer out = new NativeBuffer(GsoSender.MAX_BYTES);
  private final UdpEndpoint socket;
  private final MemorySegment remote;
  private boolean closed;

  /** Opens the channel, and calls the receiver on a new thread. */
  public Sideband(
      NetworkNamespace inside, int vxlanPort, End end, Consumer<SidebandMessage> receiver) {
    try (LinuxKernel kernel = LinuxKernel.open(inside)) {
      kernel.change(new KernelChange.SetUp("lo", true));
    }
    int agentPort = FIRST_PORT + (vxlanPort + 1) % 2; // the parity avoids VXLAN's socket
    int encryptorPort = agentPort + 2;
    remote =
        SocketAddresses.encode(
            Arena.ofAuto(), LOOPBACK, end == End.AGENT ? encryptorPort : agentPort);
    socket =
        inside.call(() -> new UdpEndpoint(LOOPBACK, end == End.AGENT ? agentPort : encryptorPort));
    socket.start(
        "weft-sideband", (_, in, at, length) -> receiver.accept(decode(in, at, length)), () -> {});
  }

  /** Whether these tunnels or this forwarding need a sideband. */
  public static boolean isNeeded(List<DesiredTunnel> tunnels, DesiredForwarding forwarding) {
    return !forwarding.equals(DesiredForwarding.NONE)
        || tunnels.stream().anyMatch(tunnel -> tunnel.path() instanceof TunnelPath.Link);
  }

  /** Sends a message, or drops it if the other end is absent or congested. Thread-safe. */
  public void send(SidebandMessage message) {
    switch (message) {
      case SidebandMessage.Probe(InetSocketAddress to, byte[] payload) ->
          write(PROBE, to.getAddress().getAddress(), to.getPort(), payload);
      case SidebandMessage.Frames(String node, byte[] batch) ->
          write(FRAMES, node.getBytes(StandardCharsets.US_ASCII), 0, batch);
      case SidebandMessage.Sources _ -> {} // part of the encryptor's report
      case SidebandMessage.Demand(InetAddress peer) ->
          write(DEMAND, peer.getAddress(), 0, new byte[0]);
    }
  }

  private synchronized void write(int type, byte[] name, int port, byte[] payload) {
    int length = HEADER_BYTES + name.length + payload.length;
    if (closed || length > out.size()) {
      return;
    }
    out.put8(0, type);
    out.put8(1, name.length);
    out.put16(2, port);
    out.put(HEADER_BYTES, name);
    out.put(HEADER_BYTES + name.length, payload);
    long _ = Sockets.trySendto(socket.fd(), out.segment(), length, 0, remote);
  }

  private static SidebandMessage decode(NativeBuffer in, int at, int length) {
    byte[] name = in.toArray(at + HEADER_BYTES, in.u8(at + 1));
    int headerBytes = HEADER_BYTES + name.length;
    byte[] payload = in.toArray(at + headerBytes, length - headerBytes);
    if (in.u8(at) == FRAMES) {
      return new SidebandMessage.Frames(new String(name, StandardCharsets.US_ASCII), payload);
    }
    InetAddress address = IpAddress.ofBytes(name).toInetAddress();
    return in.u8(at) == PROBE
        ? new SidebandMessage.Probe(new InetSocketAddress(address, in.u16(at + 2)), payload)
        : new SidebandMessage.Demand(address);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    socket.close(); // outside the lock, which the reader may be waiting for
  }
}
