package io.weft.node.dns;

import io.weft.collect.PersistentMap;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.socket.Resolver;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.DnsState.Client;
import io.weft.node.testing.Dig;
import io.weft.node.testing.Netns;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.security.identity.NodeId;
import io.weft.testing.Programs;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/** A DNS service in a private host namespace, and client namespaces for it to serve. */
final class DnsRig implements Permits {
  static final int TIMEOUT_MILLIS = 30_000;

  private static final List<Network> NETWORKS =
      List.of(network("blue", NetworkKind.OVERLAY), network("vault", NetworkKind.INTERNAL));

  final NetworkNamespace host;
  final Kernel kernel;
  final DnsService service;
  final Path resolvConf;
  final List<EndpointRecord> records = new ArrayList<>();
  final List<Client> clients = new ArrayList<>();

  final BlockingQueue<Permit> permits = new LinkedBlockingQueue<>();
  final BlockingQueue<String> observed = new LinkedBlockingQueue<>();
  final Map<String, List<InetAddress>> claims = new ConcurrentHashMap<>();
  Preferences preferences = Preferences.NONE;
  volatile boolean filterRefuses;

  private final List<AutoCloseable> open = new ArrayList<>();
  private final Path directory;
  private int ports;

  /** A request to the filter, which the test completes. */
  record Permit(String name, List<InetAddress> addresses, CompletableFuture<Void> done) {}

  /** A namespace, with a path that the test can remove or reuse. */
  record Sandbox(NetworkNamespace namespace, Path path) {
    String dig(String arguments) {
      return Dig.query(descriptor(), arguments);
    }

    Path descriptor() {
      return Path.of("/proc/self/fd/" + namespace.fd());
    }
  }

  DnsRig(Path directory) {
    Programs.require("dig");
    this.directory = directory;
    resolvConf = directory.resolve("resolv.conf");
    host = namespace();
    kernel = keep(LinuxKernel.open(host));
    service = keep(host.call(() -> new DnsService(resolvConf, this, () -> {})));
  }

  @Override
  public boolean refuses(List<String> ids, String name) {
    return filterRefuses;
  }

  @Override
  public CompletableFuture<Void> permit(
      List<String> ids, String name, List<InetAddress> addresses, int ttl) {
    Permit permit = new Permit(name, addresses, new CompletableFuture<>());
    permits.add(permit);
    return permit.done();
  }

  @Override
  public CompletableFuture<Void> observe(
      List<String> ids, String name, List<InetAddress> addresses, int ttl) {
    addresses.forEach(address -> observed.add(name + " " + address.getHostAddress()));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> claim(
      List<String> ids, String name, List<InetAddress> addresses, int ttl) {
    claims.put(name, addresses);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Map<String, List<InetAddress>> claims(List<String> ids) {
    return claims;
  }

  Sandbox sandbox() throws IOException {
    Sandbox sandbox = new Sandbox(namespace(), directory.resolve("ns" + open.size()));
    Files.createSymbolicLink(sandbox.path(), sandbox.descriptor());
    return sandbox;
  }

  /** Adds an interface and returns whether the sandbox has a resolver afterwards. */
  boolean attach(Sandbox sandbox, String network, boolean dns) {
    MacAddress mac = new MacAddress(++ports);
    new PortWiring(kernel)
        .attach(sandbox.path(), "eth" + ports, "%011x".formatted(ports), mac, List.of(), 1400);
    clients.add(new Client(sandbox.path().toString(), network, mac, dns, false));
    return publish(sandbox);
  }

  boolean publish(Sandbox sandbox) {
    service.update(state());
    return service.serveNow(sandbox.path().toString());
  }

  DnsState state() {
    return new DnsState(
        PersistentMap.index(clients, client -> client.netns() + client.id()),
        NETWORKS,
        ClusterEndpoints.NONE.with(NodeId.ofBytes(new byte[NodeId.BYTES]), records),
        preferences,
        List.of());
  }

  /** The Nth record has the addresses 10.1.0.0 + N and fd01::N. */
  void addRecord(String network, String name) {
    int n = records.size() + 1;
    records.add(
        new EndpointRecord(
            "%012x".formatted(n),
            name,
            network,
            1,
            List.of(
                InetAddress.ofLiteral("10.1." + n / 256 + "." + n % 256),
                InetAddress.ofLiteral("fd01::%x".formatted(n))),
            MacAddress.ZERO,
            new TreeMap<>(),
            1,
            List.of(),
            List.of(PortRange.parse("tcp/80"))));
  }

  DatagramSocket udp(Sandbox sandbox) throws IOException {
    DatagramSocket socket = keep(sandbox.namespace().call(DatagramSocket::new));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(Resolver.ADDRESS);
    return socket;
  }

  Socket tcp(Sandbox sandbox) throws IOException {
    Socket socket =
        keep(sandbox.namespace().call(() -> new Socket(Resolver.ADDRESS.getAddress(), 53)));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  static void send(DatagramSocket socket, String hex) throws IOException {
    byte[] bytes = HexFormat.of().parseHex(hex);
    socket.send(new DatagramPacket(bytes, bytes.length));
  }

  static String exchange(DatagramSocket socket, String hex) throws IOException {
    send(socket, hex);
    return receive(socket);
  }

  static String receive(DatagramSocket socket) throws IOException {
    DatagramPacket response = new DatagramPacket(new byte[4096], 4096);
    socket.receive(response);
    return HexFormat.of().formatHex(response.getData(), 0, response.getLength());
  }

  <T extends AutoCloseable> T keep(T resource) {
    open.add(resource);
    return resource;
  }

  void close() throws Exception {
    for (AutoCloseable resource : open.reversed()) {
      resource.close();
    }
  }

  private NetworkNamespace namespace() {
    try {
      NetworkNamespace namespace = keep(NetworkNamespace.createPrivate());
      try (Kernel inside = LinuxKernel.open(namespace)) {
        inside.change(new KernelChange.SetUp("lo", true));
      }
      return namespace;
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }

  private static Network network(String name, NetworkKind kind) {
    return new Network(
        name,
        name,
        1,
        IpPrefix.parseSubnet("10.1.0.0/16"),
        IpPrefix.parseSubnet("fd01::/64"),
        1400,
        24,
        112,
        null,
        kind);
  }
}
