package io.weft.vxlan.driver;

import static io.weft.vxlan.driver.KernelHosts.apply;
import static io.weft.vxlan.driver.KernelHosts.echoes;
import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.PingFlood;
import io.weft.testing.Programs;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The kernel's ESP with all kinds of peers and ways: run by {@link KernelDriverTest}. */
class KernelPeerCases {
  private static final int FILE_BYTES = 256 * 1024;

  /** The one thing that ip(8) cannot do: a socket with UDP_ENCAP_ESPINUDP. */
  private static final String SOCKET_BY_HAND =
      """
      $family = shift; $| = 1;
      socket(S, $family, 2, 0) && bind(S, pack("Snx24", $family, 7942))
        && setsockopt(S, 17, 100, 2) or die $!;
      print "ready\\n"; <STDIN>
      """;

  static List<Boolean> underlays() {
    return KernelHosts.MATRIX ? List.of(false, true) : List.of(false);
  }

  @ParameterizedTest
  @MethodSource("underlays")
  void theUserDriverSpeaksWithAKernelThatWasKeyedByHand(boolean six) throws Exception {
    try (TwoHosts hosts = new TwoHosts(six);
        RawLink wire = RawLink.open(hosts.two.namespace, TwoHosts.CABLE)) {
      KernelHosts.copyOntoTheCable(hosts);
      int mtu = hosts.one.open(DriverChoice.USER).innerMtu(1500);
      hosts.one.attach(mtu);
      // No two octets alike, so that one in the wrong place shows.
      SecurityAssociation in = unevenKey(0x01020304, 1);
      SecurityAssociation out = unevenKey(0x8a0b0c0d, 101);
      apply(
          hosts.one,
          hosts.desired(
              hosts.one, mtu, new DesiredTunnel(hosts.two.vtep(), 7942, List.of(in), out)));
      String here = hosts.two.vtep().getHostAddress();
      String there = hosts.one.vtep().getHostAddress();
      batch(
          hosts.two.namespace,
          byHand(here, there, in, "out")
              + byHand(there, here, out, "in")
              + "link add name eth7 netns %s address %s mtu %d type vxlan id 77 dstport 7943 local %s remote %s udp6zerocsumrx\n"
                  .formatted(path(hosts.two.endpoint), hosts.two.mac(), mtu, here, there));
      batch(
          hosts.two.endpoint,
          """
          link set eth7 up
          address add 10.77.0.2/24 dev eth7
          address add fd77::2/64 dev eth7 nodad
          # Weft's hosts know all neighbours, and answer nobody who asks.
          neighbour add 10.77.0.1 lladdr 02:00:00:00:77:01 dev eth7
          neighbour add fd77::1 lladdr 02:00:00:00:77:01 dev eth7
          """);
      ProcessBuilder perl = Programs.command("perl", "-e", SOCKET_BY_HAND, six ? "10" : "2");
      Process socket = hosts.two.namespace.call(perl.redirectErrorStream(true)::start);
      try {
        assertThat(socket.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
        echoes(hosts, mtu);
        transfers(hosts);
      } finally {
        socket.destroyForcibly();
      }
      assertThat(KernelHosts.inClear(wire)).isEmpty();
      assertThat(hosts.one.stats().authDrops() + hosts.one.stats().replayDrops()).isZero();
    }
  }

  private static SecurityAssociation unevenKey(int spi, int first) {
    byte[] key = new byte[32];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (first + i);
    }
    return new SecurityAssociation(spi, key, new byte[] {-1, -2, -3, -4});
  }

  private static String byHand(String from, String to, SecurityAssociation keys, String way) {
    String key = HexFormat.of().formatHex(keys.key32()) + HexFormat.of().formatHex(keys.salt4());
    return """
    xfrm state add src %1$s dst %2$s proto esp spi 0x%3$x mode transport \
    aead rfc4106(gcm(aes)) 0x%4$s 128 flag esn replay-window 1024 encap espinudp 7942 7942 %1$s
    xfrm policy add src %1$s dst %2$s proto udp dport 7943 dir %5$s tmpl proto esp mode transport
    """
        .formatted(from, to, keys.spi(), key, way);
  }

  static List<DriverChoice> outside() {
    return KernelHosts.MATRIX
        ? List.of(DriverChoice.KERNEL, DriverChoice.USER)
        : List.of(DriverChoice.KERNEL);
  }

  /** The NAT forwards one port, and gives what leaves any other. */
  @ParameterizedTest
  @MethodSource("outside")
  void aHostBehindANatIsReached(DriverChoice peer) throws Exception {
    try (TwoHosts hosts = new TwoHosts(false);
        NetworkNamespace nat = Namespaces.create();
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      KernelHosts.copyOntoTheCable(hosts);
      batch(
          hosts.two.namespace,
          """
          link set eth0 netns %1$s
          link add eth1 up type veth peer name eth1 netns %1$s
          address add 192.168.0.2/24 dev eth1
          route add default via 192.168.0.1
          """
              .formatted(path(nat)));
      batch(
          nat,
          """
          address add 10.98.0.2/24 dev eth0
          address add 192.168.0.1/24 dev eth1
          link set eth0 up
          link set eth1 up
          """);
      sh(
          nat,
          """
          echo 1 >/proc/sys/net/ipv4/ip_forward
          nft 'table ip nat {
            chain in { type nat hook prerouting priority -100; iif eth0 udp dport 7942 dnat to 192.168.0.2; }
            chain out { type nat hook postrouting priority 100; oif eth0 ip protocol udp snat to 10.98.0.2:40000-50000; }
          }'
          """);
      DataPlaneConfig hidden =
          DataPlaneConfig.of(DriverChoice.KERNEL, InetAddress.ofLiteral("192.168.0.2"))
              .knownAs(hosts.two.vtep());
      hosts.two.plane = hosts.two.namespace.call(() -> DataPlane.open(hidden));
      int mtu = hosts.one.open(peer).innerMtu(1500);
      hosts.two.attach(mtu);
      apply(hosts.two, hosts.desired(hosts.two, mtu));
      // It sends first: an answer would leave by the forwarded port.
      try (PingFlood first = Floods.paced(hosts.two, hosts.one)) {
        first.awaitRequests();
      }
      hosts.one.attach(mtu);
      apply(hosts.one, hosts.desired(hosts.one, mtu));
      echoes(hosts, mtu);
      ProbeLinkTest.assertProbesGoTheWayOfFrames(hosts, mtu);
      assertThat(KernelHosts.inClear(wire)).isEmpty();
    }
  }

  /**
   * One case of the matrix; an MTU of 1,280 is the network's, as none has less, others are the
   * cable's. Without offloads neither the cable nor a {@code user} driver has any.
   */
  record Way(
      DriverChoice sender,
      DriverChoice receiver,
      boolean ipv6Underlay,
      int mtu,
      boolean offloads) {}

  static List<Way> ways() {
    if (!KernelHosts.MATRIX) {
      return List.of(
          new Way(DriverChoice.USER, DriverChoice.KERNEL, true, 9000, false),
          new Way(DriverChoice.KERNEL, DriverChoice.KERNEL, false, 1500, true));
    }
    List<Way> ways = new ArrayList<>();
    for (boolean six : List.of(false, true)) {
      for (int mtu : List.of(1280, 1500, 9000)) {
        for (boolean offloads : List.of(false, true)) {
          ways.add(new Way(DriverChoice.KERNEL, DriverChoice.KERNEL, six, mtu, offloads));
          ways.add(new Way(DriverChoice.KERNEL, DriverChoice.USER, six, mtu, offloads));
          ways.add(new Way(DriverChoice.USER, DriverChoice.KERNEL, six, mtu, offloads));
        }
      }
    }
    return Collections.unmodifiableList(ways);
  }

  @ParameterizedTest
  @MethodSource("ways")
  void filesArriveWholeAlsoUnderLossAndReordering(Way way) throws Exception {
    try (TwoHosts hosts = new TwoHosts(way.ipv6Underlay())) {
      int cable =
          way.mtu() == 1280 ? EspOverhead.outerBytes(1280, hosts.one.vtep(), true) : way.mtu();
      List<TwoHosts.Host> both = List.of(hosts.one, hosts.two);
      if (!way.offloads()) {
        both.forEach(host -> host.tuning = new Tuning(Tuning.FASTEST, Offloads.NONE, 0));
        hosts.cutSuperFramesBeforeTheCable();
      }
      int mtu = hosts.one.open(way.sender()).innerMtu(cable);
      hosts.two.open(way.receiver());
      for (TwoHosts.Host host : both) {
        Namespaces.ip(host.namespace, "link set eth0 mtu " + cable);
        host.attach(mtu);
      }
      KernelHosts.rekey(hosts, mtu, 1);
      echoes(hosts, mtu);
      transfers(hosts);
      for (TwoHosts.Host host : both) {
        sh(host.namespace, "tc qdisc add dev eth0 root netem loss 1% delay 5ms reorder 25%");
      }
      do { // a small file may be lucky
        transfers(hosts);
      } while (sh(hosts.one.namespace, "tc -s qdisc show dev eth0").contains("(dropped 0,"));
      for (TwoHosts.Host host : both) {
        assertThat(host.stats().authDrops() + host.stats().replayDrops()).isZero();
      }
    }
  }

  private static void transfers(TwoHosts hosts) throws Exception {
    byte[] file = new byte[FILE_BYTES];
    new Random(1).nextBytes(file);
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    byte[] hash = sha256.digest(file);
    for (boolean six : List.of(false, true)) {
      assertThat(sha256.digest(hosts.tcp(six, file))).as("IPv6 inside: %s", six).isEqualTo(hash);
    }
  }

  /** Lines for one run of ip(8): to start a program takes an emulated machine long. */
  private static void batch(NetworkNamespace namespace, String lines) throws Exception {
    sh(namespace, "ip -batch - <<'END'\n" + lines + "END");
  }

  private static String path(NetworkNamespace namespace) {
    return "/proc/" + ProcessHandle.current().pid() + "/fd/" + namespace.fd();
  }
}
