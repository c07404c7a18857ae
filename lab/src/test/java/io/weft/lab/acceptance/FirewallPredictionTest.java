package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.config.Settings;
import io.weft.node.doctor.Check;
import io.weft.node.doctor.Doctor;
import io.weft.node.doctor.Level;
import io.weft.node.firewall.BridgeHooks;
import io.weft.node.firewall.Drop;
import io.weft.node.firewall.HostFirewall;
import io.weft.node.firewall.Packet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what doctor reads from a ruleset with what the kernel does to a connection. */
@Tag("ci")
final class FirewallPredictionTest {
  private static final String FETCH = "curl -sf -m 0.3 http://192.0.2.1/hosts";
  private static final String PRELUDE =
      """
      nft flush ruleset; iptables-legacy -F
      input() { nft "table ${3:-inet t} { $2
        chain in { type filter hook input priority 0; $1; }; }"; }
      """;
  private static DockerHosts hosts;

  @BeforeAll
  static void start() throws IOException {
    hosts = DockerHosts.create("firewall", 1);
    hosts.host(1).sh("busybox httpd -h /etc");
  }

  @AfterAll
  static void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iptables -P INPUT DROP; iptables -A INPUT -i eth+ -p tcp -m multiport --dports 22,70:90 -j ACCEPT",
        "iptables -A INPUT ! -s 192.0.2.0/24 -j DROP; iptables -A INPUT -m mark --mark 8/8 -j DROP",
        "iptables -N a; iptables -A INPUT -g a; iptables -A INPUT -j DROP",
        "iptables -A INPUT -m comment --comment '\" -j DROP' -j LOG",
        "iptables -t raw -A PREROUTING -m rpfilter --invert -j DROP",
        "input 'policy drop; ip saddr @s tcp dport 70-90 accept' 'set s { type ipv4_addr; flags interval; elements = { 192.0.2.0/24 }; }'",
        "input 'policy drop; meta l4proto . th dport vmap { tcp . 80 : accept, udp . 80 : drop }'",
        "input 'udp dport != 53 drop; ip6 saddr != ::1 drop; fib daddr type != local drop'",
        "input 'policy drop' 'flags dormant;'"
      })
  void passes(String rules) throws Exception {
    assertThat(predict(rules)).isEmpty();
    until("the kernel agrees", () -> hosts.router().succeeds(FETCH));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iptables -A INPUT -j ACCEPT; iptables-legacy -A INPUT -p tcp --dport 80 -j REJECT",
        "iptables -N a; iptables -A a -j RETURN; iptables -A a -j ACCEPT; iptables -A INPUT -j a; iptables -P INPUT DROP",
        "iptables -t raw -A PREROUTING -m comment --comment -j -j DROP",
        "iptables -A INPUT -j ACCEPT; input 'policy drop' '' 'ip filter'",
        "iptables -A INPUT -j ACCEPT; nft 'add chain ip filter FW { type filter hook input priority 1; policy drop; }'",
        "input 'policy drop' '' 'inet nat'",
        "input 'policy drop; iif lo accept; ct state established,related accept'",
        "input 'ct state vmap { established : accept, new : jump a }' 'chain a { iifname \"eth*\" reject; }'"
      })
  void drops(String rules) {
    assertThat(predict(rules)).anyMatch(Drop::certain);
    assertThat(hosts.router().succeeds(FETCH)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iptables -A INPUT -m ttl --ttl-gt 1 -j DROP",
        "iptables -t mangle -A PREROUTING -j MARK --set-mark 8; input 'meta mark 8 drop'",
        "input 'policy drop; ip ttl 1 accept'"
      })
  void whatIsNotUnderstoodIsNeverOk(String rules) {
    assertThat(predict(rules)).isNotEmpty().noneMatch(Drop::certain);
    assertThat(hosts.router().succeeds(FETCH)).isFalse();
  }

  @Test
  void aRuleThatWouldBeginToDropBridgedTrafficIsFound() {
    hosts
        .host(1)
        .sh(
            PRELUDE
                + """
                ip link add wfb7 type bridge
                sysctl -ew net.bridge.bridge-nf-call-iptables=0
                iptables -P FORWARD DROP
                """);
    assertThat(bridgedDrop()).as("the agent overrides iptables").isEmpty();
    hosts
        .host(1)
        .sh(
            "nft 'table inet own { chain f { type filter hook forward priority 0; policy drop; }; }'");
    assertThat(bridgedDrop().orElseThrow().rule()).contains("inet own");
    hosts.host(1).sh("nft add rule inet own f iifname wfb7 oifname wfb7 accept");
    assertThat(bridgedDrop()).isEmpty();
  }

  @Test
  void doctorsCommandOpensThePortsAheadOfAStockRejectRule() throws Exception {
    hosts
        .host(1)
        .sh(
            PRELUDE
                + """
                iptables -A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT
                iptables -A INPUT -j REJECT --reject-with icmp-host-prohibited
                """);
    String hint = portsCheck().hint();
    assertThat(hint).startsWith("iptables");
    hosts.host(1).sh(hint.substring(0, hint.indexOf(';')));
    assertThat(portsCheck().level()).isEqualTo(Level.OK);
  }

  private static Check portsCheck() throws Exception {
    var config = Settings.effective(null, new TreeMap<>(Map.of("advertise", "192.0.2.1"))).config();
    try (NetworkNamespace host = NetworkNamespace.open(hosts.host(1).path("/proc/1/ns/net"))) {
      return host.call(() -> Doctor.examine(config, false)).checks().stream()
          .filter(check -> check.name().equals("firewall"))
          .findFirst()
          .orElseThrow();
    }
  }

  private static Optional<Drop> bridgedDrop() {
    try (NetworkNamespace host = NetworkNamespace.open(hosts.host(1).path("/proc/1/ns/net"))) {
      return host.call(() -> BridgeHooks.dropOnceEnabled(Map.of(IpPrefix.parse("10.7.0.0/16"), 7)));
    }
  }

  private static List<Drop> predict(String rules) {
    hosts.host(1).sh(PRELUDE + rules);
    try (NetworkNamespace host = NetworkNamespace.open(hosts.host(1).path("/proc/1/ns/net"))) {
      HostFirewall firewall = host.call(HostFirewall::read);
      assertThat(firewall.unreadable()).isEmpty();
      return firewall.drops(
          Packet.opening(
              "eth0", "", IpAddress.parse("192.0.2.254"), IpAddress.parse("192.0.2.1"), "tcp", 80));
    }
  }
}
