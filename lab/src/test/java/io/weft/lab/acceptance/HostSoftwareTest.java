package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.SharedHosts.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.Prerequisite;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.PathRoutes;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Weft beside real firewalls and network managers. Host N has firewalld N. */
@Tag("slow")
final class HostSoftwareTest {
  private static final String SERVICE =
      Path.of("../testing/host-software/service").toAbsolutePath() + " ";
  private static DockerHosts hosts;
  private static Host one;

  /** Each host has a CNI container in blue, and a namespace with a default route in red. */
  @BeforeAll
  static void start() throws Exception {
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "complete")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    hosts = DockerHosts.create("host-software");
    one = hosts.host(1);
    one.sh(SERVICE + "install bookworm");
    hosts.host(2).sh(SERVICE + "install trixie");
    hosts.startCluster();
    SharedHosts.createNetwork(one, "blue", "10.81.0.0/16", "fd81::/64");
    SharedHosts.createNetwork(one, "red", "10.82.0.0/16", "fd82::/64");
    hosts.router().sh("busybox httpd -h /etc");
    for (int n = 1; n <= 2; n++) {
      Host host = hosts.host(n);
      until("the networks are known", () -> host.client().networks().networks().size() == 2);
      host.sh(
          """
          (cd /proc/sys/net/ipv6/conf/all; test -e force_forwarding || echo 1 >forwarding)
          ip netns add blue; ip netns add red
          echo '{"cniVersion": "1.0.0", "type": "weft", "name": "blue"}' |
            CNI_COMMAND=ADD CNI_CONTAINERID=c%1$d CNI_NETNS=/run/netns/blue CNI_IFNAME=eth0 %2$s
          weft attach red --netns red --name red%1$d --default-route
          for name in blue red; do nsenter --net=/run/netns/$name busybox httpd -h /etc; done
          """
              .formatted(n, PluginExecutable.path()));
    }
    one.sh(
        """
        ip netns add web; weft attach blue --netns web --name backend --label app=web
        nsenter --net=/run/netns/web busybox httpd -h /etc
        weft service create web --network blue --select app=web --port 80 --ip 10.81.255.200
        """);
    awaitTraffic(1);
  }

  @AfterAll
  static void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @AfterEach
  void stopDaemons() {
    List.of(one, hosts.host(2))
        .forEach(host ->
            host.sh(
                "for name in firewalld NetworkManager systemd-networkd; do "
                    + SERVICE
                    + "stop $name; done"));
  }

  @Test
  void aHealthyStatusHasNoErrno() {
    assertThat(one.sh("weft status"))
        .contains("driver")
        .doesNotContainPattern("errno|\\bE(NO|PROTO|OPNOT|INVAL)");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void firewalld(int n) throws Exception {
    Host host = hosts.host(n);
    host.sh("cd /usr/lib/firewalld; mv zones/weft.xml policies/weft-* /run");
    host.sh(SERVICE + "start firewalld");
    assertThat(reaches(host, "red", address(3 - n, "red", 4))).isFalse();
    Outcome doctor = host.run("weft doctor");
    assertThat(doctor.out())
        .containsPattern("br_netfilter +fail .*firewalld")
        .containsPattern("firewall +warn .* drops 7940/tcp")
        .containsPattern("firewalld +warn");
    assertThat(doctor.code()).isEqualTo(1);

    host.sh(
        "mv /run/weft.xml /usr/lib/firewalld/zones; firewall-cmd --permanent --add-service=weft; firewall-cmd --reload");
    host.sh("mv /run/weft-*.xml /usr/lib/firewalld/policies"); // installed, but not loaded
    assertThat(reaches(host, "blue", "192.0.2.254")).isFalse();
    assertThat(host.run("weft doctor").out()).containsPattern("outbound +warn .*firewalld.* drops");

    host.sh("firewall-cmd --reload");
    awaitTraffic(n);
    host.sh(SERVICE + "stop firewalld; " + SERVICE + "start firewalld");
    awaitTraffic(n);
    assertThat(allPathsOk(host)).containsPattern("firewalld +ok");

    // The inbound policy opens nothing that Weft does not.
    String container = address(n, "blue", 4);
    hosts.router().sh("ip route add " + container + " via 192.0.2." + n);
    assertThat(hosts.router().succeeds(fetch(container))).isFalse();
    host.sh("weft route export blue --table 100");
    until("an export is reachable", () -> hosts.router().succeeds(fetch(container)));
    host.sh("weft route unexport blue");

    String peer = address(3 - n, "red", 6);
    assertThat(host.sh("ip -6 route get " + peer.replaceAll("[\\[\\]]", ""))).doesNotContain("wfb");
    host.stopAgent();
    try {
      until("IPv6 needs no agent", () -> reaches(host, "red", peer));
      host.sh("nft delete table inet weft-rpfilter");
      assertThat(reaches(host, "red", peer)).as("firewalld's filter is on").isFalse();
    } finally {
      host.startAgent();
    }
    awaitTraffic(n);
  }

  @Test
  void doctorsCommandMakesAServiceWorkUnderStrictForwardPorts() throws Exception {
    Host host = hosts.host(2);
    String strict = "sed -i '/^StrictForwardPorts/d' /etc/firewalld/firewalld.conf";
    host.sh(strict + "; echo StrictForwardPorts=yes >>/etc/firewalld/firewalld.conf");
    try {
      host.sh(SERVICE + "start firewalld");
      host.sh("firewall-cmd --permanent --add-service=weft; firewall-cmd --reload");
      until("containers reach each other", () -> reaches(host, "blue", address(1, "blue", 4)));
      assertThat(reaches(host, "blue", "10.81.255.200")).isFalse();
      String doctor = host.run("weft doctor").out();
      assertThat(doctor).containsPattern("services +fail .* web on 80/tcp");
      String command = doctor.substring(doctor.indexOf("sed -i"));
      host.sh(command.lines().findFirst().orElseThrow());
      awaitTraffic(2);
      assertThat(host.run("weft doctor").out()).containsPattern("services +ok");
    } finally {
      host.sh(strict + "; rm -f /etc/firewalld/zones/public.xml*");
    }
  }

  @Test
  void ufw() throws Exception {
    try {
      one.sh("ufw --force enable");
      assertThat(one.run("weft doctor").out())
          .containsPattern("firewall +warn .*INPUT DROP' drops 7940/tcp");
      for (String step :
          List.of(
              "ufw allow 7940; ufw allow 7942/udp",
              "ufw reload",
              "/usr/lib/ufw/ufw-init flush-all; ufw --force enable")) {
        one.sh(step);
        awaitTraffic(1);
      }
      allPathsOk(one);
      one.sh("ufw route deny out on eth0");
      assertThat(reaches(one, "blue", "192.0.2.254")).isFalse();
      assertThat(one.run("weft doctor").out())
          .containsPattern("outbound +warn .*ufw6?-user-forward");
    } finally {
      one.sh("ufw disable");
    }
  }

  /** As from an image, plain iptables is not the backend that has the host's rules. */
  @Test
  void iptablesLegacy() throws Exception {
    String both = "for family in ip ip6; do ${family}tables-legacy -w %s; done";
    assertThat(one.sh("iptables --version")).contains("nf_tables");
    try {
      one.sh(both.formatted("-P FORWARD DROP"));
      awaitTraffic(1);
      one.sh(both.formatted("-F"));
      awaitTraffic(1);
      allPathsOk(one);
      one.sh("ip6tables-legacy -w -I FORWARD -j DROP");
      assertThat(reaches(one, "red", address(2, "red", 6))).isFalse();
      assertThat(one.run("weft doctor").out())
          .containsPattern("br_netfilter +fail .*ip6tables-legacy -A FORWARD -j DROP");
    } finally {
      one.sh(both.formatted("-P FORWARD ACCEPT") + "; " + both.formatted("-F"));
    }
  }

  @Test
  void networkdKeepsWeftsRulesWithoutTheAgentsHelp() throws Exception {
    Files.writeString(
        one.path("/etc/systemd/network/10-eth0.network"),
        """
        [Match]
        Name=eth0
        [Network]
        Address=192.0.2.1/24
        Address=2001:db8::1/64
        Gateway=192.0.2.254
        Gateway=2001:db8::254
        IPv6AcceptRA=no
        """);
    Files.writeString(one.path("/etc/systemd/network/99-all.network"), "[Match]\nName=w*\n");
    one.sh(SERVICE + "start systemd-networkd"); // replaces eth0's address, which flushes its routes
    int eth0 = Integer.parseInt(one.sh("cat /sys/class/net/eth0/ifindex"));
    one.stopAgent();
    try (NetworkNamespace namespace = NetworkNamespace.open(one.path("/proc/1/ns/net"));
        Kernel kernel = LinuxKernel.open(namespace)) {
      // What the kernel driver adds for a relayed peer.
      PathRoutes paths = new PathRoutes(kernel, InetAddress.ofLiteral("192.0.2.1"), 7943);
      namespace.run(() -> paths.apply(Set.of(InetAddress.ofLiteral("198.51.100.9")), eth0));
      String routing = "ip rule; ip -6 rule; ip route show table 7940; ip route show table 7943";
      String before = one.sh(routing);
      assertThat(before).contains("lookup 7940", "lookup 7943", "default dev eth0");
      String restart = SERVICE + "stop systemd-networkd; " + SERVICE + "start systemd-networkd";
      for (String step : List.of(restart, "networkctl reload; networkctl reconfigure eth0")) {
        one.sh("ip rule add to 198.51.100.1 lookup 99; " + step);
        until("networkd deletes an ordinary rule", () -> !one.sh("ip rule").contains("lookup 99"));
        awaitTraffic(1);
        assertThat(one.sh(routing)).as(step).isEqualTo(before);
      }
      assertUnmanaged(one.sh("networkctl list | grep ' wf'"));
      namespace.run(paths::remove);
      assertThat(one.sh("ip rule; ip route show table all")).doesNotContain("7943");
    } finally {
      one.startAgent();
    }
  }

  @Test
  void networkManager() throws Exception {
    one.sh(SERVICE + "start NetworkManager");
    for (String step :
        List.of(
            "nmcli general reload; nmcli connection reload",
            SERVICE + "stop NetworkManager; " + SERVICE + "start NetworkManager")) {
      one.sh(step);
      awaitTraffic(1);
      assertUnmanaged(one.sh("nmcli -g DEVICE,STATE device | grep ^wf"));
    }
    assertThat(allPathsOk(one)).containsPattern("NetworkManager +ok");
  }

  private static void assertUnmanaged(String devices) {
    assertThat(devices).contains("wfb", "wfx", "wfe", "wfg", "wfs");
    assertThat(devices.lines()).allMatch(line -> line.contains("unmanaged"));
  }

  private static String allPathsOk(Host host) {
    String doctor = host.run("weft doctor").out();
    assertThat(doctor)
        .containsPattern("firewall +ok")
        .containsPattern("br_netfilter +ok")
        .containsPattern("outbound +ok");
    return doctor;
  }

  private static void awaitTraffic(int n) throws Exception {
    Host host = hosts.host(n);
    for (String network : List.of("blue", "red")) {
      for (String target :
          List.of(
              address(3 - n, network, 4),
              address(3 - n, network, 6),
              "192.0.2.254",
              "[2001:db8::254]")) {
        until(network + " reaches " + target, () -> reaches(host, network, target));
      }
    }
    until("the service responds", () -> reaches(host, "blue", "10.81.255.200"));
  }

  private static String address(int n, String network, int version) {
    String address =
        hosts
            .host(n)
            .sh(
                "ip -n %s -%d -o address | grep -Eo ' (10\\.8|fd8)[^/ ]*/' | tr -d /"
                    .formatted(network, version));
    assertThat(address).hasLineCount(1);
    return version == 6 ? "[" + address + "]" : address;
  }

  private static boolean reaches(Host host, String netns, String target) {
    return host.succeeds(in(netns) + fetch(target));
  }

  private static String fetch(String target) {
    return "curl -sgf -m 2 'http://" + target + "/hosts'";
  }
}
