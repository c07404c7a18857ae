package io.weft.node.services;

import io.weft.hostnet.service.Listener;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.sockets.TcpSocket;
import io.weft.overlay.service.Connections;
import io.weft.overlay.service.Connections.Client;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the sockets of the calling thread's network namespace. */
public final class SocketTable {
  private static final Path TABLES = Path.of("/proc/thread-self/net");
  private static final int ESTABLISHED = 1;
  private static final int UNCONNECTED = 7;
  private static final int LISTEN = 10;
  private static final int FIRST_EPHEMERAL_PORT = 32_768;
  private static final int MAX_PEERS = 16_384;

  /** The usual size of a conntrack table. */
  private static final int MAX_FLOWS = 262_144;

  /** The other end of established connections. {@code port} is the server's. */
  public record TcpPeer(InetAddress local, InetAddress remote, int port, boolean inbound) {}

  private record Row(String address, int port, String peer, int peerPort, int state) {
    static Row parse(String line) {
      // slot: address:port address:port state
      String[] fields = line.strip().split("[ :]+", 7);
      return new Row(
          fields[1],
          Integer.parseInt(fields[2], 16),
          fields[3],
          Integer.parseInt(fields[4], 16),
          Integer.parseInt(fields[5], 16));
    }

    HostPort local() {
      IpAddress ip = IpAddress.of(SocketTable.address(address));
      return new HostPort(ip.isIpv6() && ip.value().signum() == 0 ? null : ip, port);
    }

    boolean fromItself() {
      return address.equals(peer);
    }
  }

  private SocketTable() {}

  /** The ports that servers hold. A socket on {@code ::} may serve both IP versions. */
  public static List<Listener> listeners() {
    return Stream.of("tcp", "tcp6", "udp", "udp6")
        .filter(table -> Files.exists(TABLES.resolve(table))) // IPv6 may be disabled
        .flatMap(table -> listeners(table).stream())
        .distinct()
        .toList();
  }

  private static List<Listener> listeners(String table) {
    boolean tcp = table.startsWith("tcp");
    PortRange.Protocol protocol = tcp ? PortRange.Protocol.TCP : PortRange.Protocol.UDP;
    try (Stream<String> lines = Files.lines(TABLES.resolve(table))) {
      return lines
          .skip(1)
          .map(Row::parse)
          .takeWhile(row -> !tcp || row.state() == LISTEN) // listeners come first
          .filter(row -> tcp || row.state() == UNCONNECTED)
          .map(row -> new Listener(protocol, row.local()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean hasUdpListener(int port) throws IOException {
    Predicate<Row> listens = row -> row.port() == port && row.state() == UNCONNECTED;
    return anyIn("udp", listens) || anyIn("udp6", listens);
  }

  /**
   * The connections to these TCP ports, or to all if there are none. Those from within the
   * namespace are health checks or a sidecar's, and do not count.
   */
  static Connections clients(List<Integer> ports) throws IOException {
    List<TcpSocket> sockets = TcpSocket.all();
    Set<Integer> listening = new HashSet<>();
    sockets.stream().filter(TcpSocket::listening).forEach(socket -> listening.add(socket.port()));
    Map<InetAddress, Client> clients = new LinkedHashMap<>();
    for (TcpSocket s : sockets) {
      boolean watched =
          ports.isEmpty() ? isInbound(s.port(), s.peerPort(), listening) : ports.contains(s.port());
      boolean own = s.peer().equals(s.address()) || s.peer().isLoopbackAddress();
      boolean active = s.owesResponse() || s.silentMillis() < Connections.IDLE_MILLIS;
      if (watched && !own && !s.listening() && (active || s.established())) {
        clients.merge(
            s.peer(),
            new Client(s.peer(), active ? 1 : 0, active ? 0 : 1),
            (a, b) -> new Client(a.address(), a.active() + b.active(), a.idle() + b.idle()));
      }
    }
    return new Connections(
        clients.values().stream()
            .sorted(Comparator.comparingInt(Client::active).reversed())
            .limit(Connections.MAX_CLIENTS)
            .toList(),
        netAccepts());
  }

  private static long netAccepts() throws IOException {
    Map<String, Long> counters = tcpCounters();
    return counters.getOrDefault("PassiveOpens", 0L) - counters.getOrDefault("ActiveOpens", 0L);
  }

  /** The counters cover both IP versions. */
  private static Map<String, Long> tcpCounters() throws IOException {
    // A line of names precedes the line of values.
    List<List<String>> tcp =
        Files.readAllLines(TABLES.resolve("snmp")).stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return IntStream.range(1, tcp.getFirst().size())
        .boxed()
        .collect(Collectors.toMap(tcp.getFirst()::get, i -> Long.parseLong(tcp.getLast().get(i))));
  }

  /** Omits connections within the namespace. Throws if there are too many peers to hold. */
  public static Set<TcpPeer> tcpPeers() throws IOException {
    Set<Integer> listening = new HashSet<>();
    Set<TcpPeer> peers = new HashSet<>();
    // Each table lists its listeners first.
    boolean overflow =
        anyTcp(row -> {
          if (row.state() == LISTEN) {
            listening.add(row.port());
          } else if (row.state() == ESTABLISHED && !row.fromItself()) {
            boolean inbound = listening.contains(row.port());
            peers.add(
                new TcpPeer(
                    address(row.address()),
                    address(row.peer()),
                    inbound ? row.port() : row.peerPort(),
                    inbound));
          }
          return peers.size() > MAX_PEERS;
        });
    if (overflow) {
      throw new IOException("more than " + MAX_PEERS + " TCP peers");
    }
    peers.removeIf(peer -> peer.remote().isLoopbackAddress());
    return peers;
  }

  /** Another namespace's established connections, up to a limit, each from client to server. */
  public static List<ConntrackEntry.Flow> tcpConnections(String netns) {
    Set<Integer> listening = new HashSet<>();
    List<ConntrackEntry.Flow> flows = new ArrayList<>();
    Predicate<Row> collect =
        row -> {
          if (row.state() == LISTEN) {
            listening.add(row.port());
          } else if (row.state() == ESTABLISHED && !row.fromItself()) {
            flows.add(flow(row, listening));
          }
          return flows.size() >= MAX_FLOWS;
        };
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(netns))) {
      var _ = namespace.call(() -> anyTcp(collect));
    }
    return flows;
  }

  private static ConntrackEntry.Flow flow(Row row, Set<Integer> listening) {
    IpPort local = new IpPort(address(row.address()), row.port());
    IpPort remote = new IpPort(address(row.peer()), row.peerPort());
    boolean inbound = isInbound(row.port(), row.peerPort(), listening);
    return new ConntrackEntry.Flow(
        PortRange.Protocol.TCP.number(), inbound ? remote : local, inbound ? local : remote);
  }

  private static boolean isInbound(int port, int peerPort, Set<Integer> listening) {
    // A draining server has closed its listener.
    return listening.contains(port)
        || (port < FIRST_EPHEMERAL_PORT && peerPort >= FIRST_EPHEMERAL_PORT);
  }

  /**
   * Parses an address from /proc. The kernel prints 32-bit words in host order. A mapped address
   * becomes IPv4.
   */
  private static InetAddress address(String hex) {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    bytes.asIntBuffer().put(ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asIntBuffer());
    return IpAddress.ofBytes(bytes.array()).toInetAddress();
  }

  /** Skips a namespace without connections: even an empty table takes milliseconds to list. */
  private static boolean anyTcp(Predicate<Row> wanted) throws IOException {
    return tcpCounters().getOrDefault("CurrEstab", 1L) != 0
        && (anyIn("tcp", wanted) || anyIn("tcp6", wanted));
  }

  private static boolean anyIn(String table, Predicate<Row> wanted) throws IOException {
    try (Stream<String> lines = Files.lines(TABLES.resolve(table))) {
      return lines.skip(1).map(Row::parse).anyMatch(wanted);
    } catch (NoSuchFileException _) {
      return false; // IPv6 is disabled
    }
  }
}
