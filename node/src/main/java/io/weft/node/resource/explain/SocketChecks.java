package io.weft.node.resource.explain;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.StepView;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that use the IP stack of the calling thread's namespace.
 *
 * @param place what the user calls that namespace
 */
record SocketChecks(String place, IpAddress address, PortRange port) {
  static final String UNCONFIRMED = "sent without error; UDP does not confirm delivery";

  private static final int TIMEOUT_MILLIS = 2_000;
  private static final int UDP_TIMEOUT_MILLIS = 500;
  private static final int DISCARD_PORT = 9;
  private static final int MAX_LISTED = 8;

  // Socket states in /proc/net (linux/tcp_states.h).
  private static final String TCP_LISTEN = "0A";
  private static final String UDP_UNCONNECTED = "07";

  /** The source address that the kernel would choose; empty without a route. Sends nothing. */
  static Optional<IpAddress> sourceFor(IpAddress destination) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(destination.toInetAddress(), DISCARD_PORT));
      return Optional.of(IpAddress.of(socket.getLocalAddress()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Checks the route, which must stay on {@code overlay} if the address belongs to it. */
  StepView route(@Nullable Network overlay) {
    var step =
        new Expectation(
            "route",
            place
                + " has a route to "
                + address
                + (overlay == null ? "" : " on " + overlay.name()));
    IpAddress source = sourceFor(address).orElse(null);
    if (source == null) {
      return step.failed(
          "no route to " + address,
          overlay == null
              ? "add a route; an endpoint needs --default-route and a network that is not internal"
              : "restore the subnet route in " + place + ", or attach it again");
    }
    if (overlay != null && !Topology.contains(overlay, source)) {
      return step.failed(
          "the route uses another interface, from " + source,
          "remove the overlapping route in "
              + place
              + ": it diverts packets, and makes rp_filter drop those that arrive");
    }
    return step.met("%s reaches %s from %s".formatted(place, address, source));
  }

  List<StepView> listener() throws IOException {
    boolean tcp = port.protocol() == PortRange.Protocol.TCP;
    if (!tcp && port.protocol() != PortRange.Protocol.UDP) {
      return List.of();
    }
    var step =
        new Expectation("listener", "%s listens on %s at %s".formatted(place, port, address));
    List<InetSocketAddress> sockets =
        tcp ? bound("tcp", TCP_LISTEN) : bound("udp", UDP_UNCONNECTED);
    List<IpAddress> onPort =
        sockets.stream()
            .filter(s -> s.getPort() == port.first())
            .map(s -> IpAddress.of(s.getAddress()))
            .toList();
    if (onPort.stream().anyMatch(this::covers)) {
      return List.of(step.met(step.expected()));
    }
    if (!onPort.isEmpty()) {
      return List.of(
          step.failed(
              "it listens only on " + onPort.getFirst(),
              "bind the server to " + address + " or to all addresses"));
    }
    String others =
        sockets.stream()
            .filter(s -> covers(IpAddress.of(s.getAddress())))
            .map(InetSocketAddress::getPort)
            .distinct()
            .sorted()
            .limit(MAX_LISTED)
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    return List.of(
        step.failed(
            "nothing is listening on " + port,
            "start the server in "
                + place
                + (others.isEmpty() ? "" : ", or use an open port: " + others)));
  }

  /**
   * Whether a socket bound to this address accepts the traffic. An IPv6 wildcard socket takes IPv4
   * too by default; the probe shows if it does not.
   */
  private boolean covers(IpAddress bound) {
    return bound.equals(address)
        || (bound.toInetAddress().isAnyLocalAddress() && (bound.isIpv6() || !address.isIpv6()));
  }

  private static List<InetSocketAddress> bound(String protocol, String state) throws IOException {
    List<InetSocketAddress> sockets = new ArrayList<>();
    for (String name : List.of(protocol, protocol + "6")) {
      Path file = Path.of("/proc/thread-self/net", name);
      if (Files.exists(file)) {
        try (Stream<String> lines = Files.lines(file)) {
          lines
              .map(line -> line.strip().split(" +", 5))
              .filter(columns -> columns[3].equals(state))
              .forEach(columns -> sockets.add(parse(columns[1])));
        }
      }
    }
    return sockets;
  }

  /**
   * Parses a socket address from /proc. The kernel prints an address as 32-bit words in host byte
   * order.
   */
  private static InetSocketAddress parse(String text) {
    String[] parts = text.split(":", 2);
    ByteBuffer words = ByteBuffer.wrap(HexFormat.of().parseHex(parts[0]));
    ByteBuffer bytes = ByteBuffer.allocate(words.capacity()).order(ByteOrder.nativeOrder());
    bytes.asIntBuffer().put(words.asIntBuffer());
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(bytes.array()), HexFormat.fromHexDigits(parts[1]));
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends an echo request, a TCP handshake or an empty datagram; never any payload. */
  StepView probe() throws InterruptedException {
    var step = new Expectation("probe", "%s reaches %s on %s".formatted(place, address, port));
    InetSocketAddress target = new InetSocketAddress(address.toInetAddress(), port.first());
    try {
      return step.met(
          switch (port.protocol()) {
            case ICMP -> echo();
            case TCP -> connect(target);
            case UDP -> datagram(target);
            case SCTP -> "skipped: SCTP cannot be probed";
          });
    } catch (IOException e) {
      return step.failed(
          String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT),
          "check the server and the firewalls in front of it; 'weft flows --denied' shows policy drops");
    }
  }

  private String echo() throws IOException {
    if (!address.toInetAddress().isReachable(TIMEOUT_MILLIS)) {
      throw new SocketTimeoutException("no echo reply");
    }
    return "echo reply from " + address;
  }

  private String connect(InetSocketAddress target) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(target, TIMEOUT_MILLIS);
      return "connected to %s on %s".formatted(address, port);
    }
  }

  /** Sends an empty datagram through libc, because a connected DatagramSocket does not send one. */
  private String datagram(InetSocketAddress target) throws IOException, InterruptedException {
    int socket =
        Sockets.socket(
            SocketAddresses.family(target.getAddress()),
            Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC,
            0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment peer = SocketAddresses.encode(arena, target.getAddress(), target.getPort());
      MemorySegment buffer = arena.allocate(1);
      Sockets.connect(socket, peer);
      long result = Sockets.trySendto(socket, buffer, 0, 0, peer);
      if (result >= 0) {
        Thread.sleep(UDP_TIMEOUT_MILLIS);
        result = Sockets.tryRecvfrom(socket, buffer, 1, Sockets.MSG_DONTWAIT, null, null);
      }
      if (result < 0 && result != -Errno.EAGAIN) {
        throw new IOException(Errno.text((int) -result));
      }
      return result < 0 ? UNCONFIRMED : "reply from " + address;
    } finally {
      Descriptors.close(socket);
    }
  }
}
