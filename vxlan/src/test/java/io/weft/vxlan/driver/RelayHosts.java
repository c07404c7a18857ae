package io.weft.vxlan.driver;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.RemoteEndpoint;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.desired.TunnelPath.Hop;
import io.weft.vxlan.driver.TwoHosts.Host;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.relay.SidebandMessage;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * {@link TwoHosts} and two relays on one switch. Packets for a TLS link go straight to its host.
 */
final class RelayHosts implements AutoCloseable {
  private final NetworkNamespace wire = Namespaces.create();
  private final Map<Host, BlockingQueue<SidebandMessage>> inboxes = new ConcurrentHashMap<>();
  private final List<Host> all;
  final TwoHosts ends;
  final Host one;
  final Host two;

  /** A relay with the ends' driver. */
  final Host three;

  /** A relay with the {@code user} driver. */
  final Host four;

  final int mtu;

  RelayHosts(DriverChoice driver, boolean ipv6) throws Exception {
    ends = new TwoHosts(ipv6, 1500, wire);
    one = ends.one;
    two = ends.two;
    three = ends.new Host(3);
    four = ends.new Host(4);
    all = List.of(one, two, three, four);
    for (Host relay : List.of(three, four)) {
      relay.cable("to" + relay.number, wire);
      relay.underlay();
    }
    Namespaces.sh(
        wire,
        "ip link add sw up type bridge; for n in 1 2 3 4; do ip link set to$n master sw up; done");
    one.tuning = new Tuning(Tuning.FASTEST, Offloads.ALL, 3);
    all.forEach(host -> open(host, host == four ? DriverChoice.USER : driver));
    mtu = one.plane().innerMtu(1500);
    one.attach(mtu);
    two.attach(mtu);
  }

  void open(Host host, DriverChoice driver) {
    inboxes.put(host, new LinkedBlockingQueue<>());
    host.open(driver)
        .listen(message -> {
          if (message instanceof SidebandMessage.Frames(String node, byte[] batch)) {
            all.get(Integer.parseInt(node) - 1)
                .plane()
                .inject(new SidebandMessage.Frames(link(host).node(), batch));
          } else {
            inbox(host).add(message);
          }
        });
  }

  BlockingQueue<SidebandMessage> inbox(Host host) {
    return Objects.requireNonNull(inboxes.get(host));
  }

  static TunnelPath.Udp udp(Host host) {
    return new TunnelPath.Udp(
        new InetSocketAddress(host.vtep(), DataPlaneConfig.DEFAULT_ESP_UDP_PORT));
  }

  static TunnelPath.Link link(Host host) {
    return new TunnelPath.Link(Integer.toString(host.number));
  }

  /** The tunnel of one end, under the first keys. */
  DesiredTunnel tunnel(Host end, TunnelPath path) {
    return KernelHosts.tunnel(end, other(end), List.of(1), 1).withPath(path);
  }

  Host other(Host end) {
    return end == one ? two : one;
  }

  DesiredState state(Host end, DesiredTunnel tunnel) {
    Host far = other(end);
    RemoteEndpoint remote =
        new RemoteEndpoint(far.mac(), List.of(far.inner(false), far.inner(true)), tunnel.peer());
    DesiredNetwork network =
        new DesiredNetwork(
            TwoHosts.VNI, mtu, List.of(end.port()), List.of(remote), List.of(tunnel.peer()));
    return new DesiredState(end.vtep(), List.of(network), List.of(tunnel)).withRelays(List.of());
  }

  void paths(TunnelPath ofOne, TunnelPath ofTwo) {
    KernelHosts.apply(one, state(one, tunnel(one, ofOne)));
    KernelHosts.apply(two, state(two, tunnel(two, ofTwo)));
  }

  /** Relays the first two generations of keys in both directions. */
  void relay(Host relay, Hop towardsOne, Hop towardsTwo) {
    List<RelayEntry> entries = new ArrayList<>();
    for (int generation : List.of(1, 2)) {
      entries.add(new RelayEntry(towardsOne, TwoHosts.key(1, 2, generation).spi(), towardsTwo));
      entries.add(new RelayEntry(towardsTwo, TwoHosts.key(2, 1, generation).spi(), towardsOne));
    }
    KernelHosts.apply(relay, DesiredState.empty(relay.vtep()).withRelays(entries));
  }

  /** Adds or deletes blackhole routes between the ends. */
  void blackhole(String verb) throws Exception {
    for (Host end : List.of(one, two)) {
      Namespaces.ip(
          end.namespace, "route " + verb + " blackhole " + other(end).vtep().getHostAddress());
    }
  }

  @Override
  public void close() {
    all.forEach(Host::close);
    wire.close();
  }
}
