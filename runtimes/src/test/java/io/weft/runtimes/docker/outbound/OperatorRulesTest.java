package io.weft.runtimes.docker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.firewall.FirewallWatch;
import io.weft.overlay.registry.Network;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real rules in a scratch namespace, next to those that Docker and Weft would write. */
@Tag("ci")
class OperatorRulesTest {

  private static final Network NETWORK =
      new Network(
          "blue",
          "id",
          7,
          IpPrefix.parseSubnet("10.32.0.0/16"),
          IpPrefix.parseSubnet("fd00:32::/64"),
          1400,
          24,
          80,
          null);

  private static final String FUNCTIONS =
      """
      user() { iptables -A DOCKER-USER "$@"; }
      own() { nft "table inet mine { $3
        chain c { type filter hook $1 priority 0; $2; }; }"; }
      """;
  private static final String HOST =
      """
      ip link add docker_gwbridge type bridge; ip address add 172.18.0.1/16 dev docker_gwbridge
      ip rule add iif wfb7 lookup 7940 priority 7940 protocol kernel
      iptables-restore <<END
      *filter
      :FORWARD DROP
      :DOCKER -
      :DOCKER-USER -
      :DOCKER-ISOLATION-STAGE-2 -
      -A FORWARD -i wfb+ -o wfb+ -m comment --comment weft-bridged -j ACCEPT
      -A FORWARD -j DOCKER-USER
      -A FORWARD -o docker_gwbridge -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
      -A FORWARD -o docker_gwbridge -j DOCKER
      -A FORWARD -i docker_gwbridge ! -o docker_gwbridge -j ACCEPT
      -A FORWARD -i docker_gwbridge -o docker_gwbridge -j DROP
      -A FORWARD -i wfb+ -m comment --comment weft-routed-out -j ACCEPT
      -A DOCKER ! -i docker_gwbridge -o docker_gwbridge -j DROP
      -A DOCKER-ISOLATION-STAGE-2 -o docker_gwbridge -j DROP
      COMMIT
      *nat
      :DOCKER -
      -A POSTROUTING -s 10.32.0.0/16 ! -o wfb+ -m comment --comment weft-routed-nat -j CONNMARK --set-xmark 0x0/0x800000
      -A POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE
      COMMIT
      *raw
      -A PREROUTING -d 172.18.0.9/32 ! -i docker_gwbridge -j DROP
      COMMIT
      END
      """;

  private NetworkNamespace host;

  @BeforeEach
  void create() {
    Prerequisite.requireNetworkSetup();
    try {
      host = NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      throw Prerequisite.NETNS.missing(e.getMessage());
    }
    sh(HOST);
  }

  @AfterEach
  void close() {
    if (host != null) {
      host.close();
    }
  }

  private void sh(String script) {
    host.call(() -> {
      Process process =
          Programs.command("sh", "-ec", FUNCTIONS + script).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return assertThat(process.waitFor()).as(output).isZero();
    });
  }

  private OperatorRules.Match match(String script, boolean engineMasquerades) {
    sh(script);
    return host.call(() -> {
      try (OperatorRules rules = new OperatorRules()) {
        OperatorRules.Match match = rules.naming(NETWORK, engineMasquerades);
        assertThat(rules.unreadable()).isEmpty();
        return match;
      }
    });
  }

  @Test
  void withIptablesOffTheOperatorsMasqueradeDecides() {
    String masquerade = "iptables -t nat -F; iptables -t nat -A POSTROUTING -j MASQUERADE -s ";
    assertThat(match(masquerade + "172.16.0.0/12", false).weft()).isEmpty();
    assertThat(match(masquerade + "10.32.0.0/16", false).weft()).isPresent();
  }

  @Test
  void aDropForDockersBridgeOutranksAnyOtherKindOfRule() {
    assertThat(match("ip rule add from 10.32.0.0/16 lookup 100", true).docker().isPresent())
        .isFalse();
    assertThat(match("user -i docker_gwbridge -d 192.0.2.9 -j DROP", true).docker().isPresent())
        .isTrue();
    assertThat(match("user -i wfb+ -p udp -j DROP", true).docker().isPresent()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "user -i wfb+ -d 192.0.2.9 -j DROP",
        "user -s 10.32.1.0/24 -j DROP",
        "user -i wfb7 -j LOG",
        "user -i wfb+ -d 172.16.0.0/12 -j DROP",
        "own forward 'iifname \"wfb*\" ip daddr { 10.0.0.0/8, 172.16.0.0/12 } drop'",
        "iptables -I FORWARD -i wfb+ ! -o wfb+ -j DROP",
        "user -i wfb+ -p tcp -j RETURN; user -d 192.0.2.9 -j DROP",
        "iptables -A FORWARD -i wfb+ -j DROP; iptables -A FORWARD -i docker_gwbridge -j DROP",
        "iptables -P INPUT DROP; iptables -A INPUT -i wfb+ -p tcp --dport 5432 -j ACCEPT",
        "iptables -A INPUT ! -s 10.0.0.0/8 -p tcp --dport 22 -j DROP",
        "iptables -N DOCKER-JAIL; iptables -A DOCKER-JAIL -p udp -j DROP; user -i wfb+ -j DOCKER-JAIL",
        "iptables-legacy -A FORWARD -s 10.32.0.0/16 -j DROP",
        "ip6tables -A FORWARD -s fd00:32::/64 -j DROP",
        "iptables -t nat -A POSTROUTING -s 10.32.0.0/16 -j SNAT --to-source 192.0.2.101",
        "own forward 'policy drop; iifname \"wfb*\" accept; oifname \"wfb*\" accept'",
        "own forward 'ip saddr @s tcp dport 25 counter log prefix \"a b\" drop' 'set s { type ipv4_addr; flags interval; elements = { 10.32.0.0/16, 192.0.2.1 }; }'",
        "own forward 'iifname vmap { eth0 : accept, wfb7 : jump j }' 'chain j { udp dport 53 reject; }'",
        "own input 'iifname . tcp dport { wfb7 . 22, eth0 . 23 } drop'",
        "own prerouting 'ip saddr 10.32.0.0/16 meta mark set 8'",
        "ip rule add from 10.32.0.0/16 lookup 100",
        "iptables -t nat -A POSTROUTING -s 10.32.0.0/16 ! -d 10.32.0.0/16 -j SNAT --to 192.0.2.101",
        "ip rule add iif wfb7 blackhole"
      })
  void theBridgeBypassesARuleForTheNetworkAlone(String rules) {
    assertThat(match(rules, true).weft()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "user ! -s 192.0.2.0/24 -i eth0 -j DROP; user -o docker0 -j DROP; user -i wfb77 -j DROP",
        "for n in 10.0.0.0/8 172.16.0.0/12; do user -d $n -j DROP; iptables -A INPUT -s $n -j ACCEPT; done",
        "for d in docker_gwbridge wfb+; do user -i $d -p tcp --dport 25 -j DROP; user -p tcp --dport 23 -j ACCEPT; done",
        "iptables -t nat -I POSTROUTING -s 172.16.0.0/12 -d 192.0.2.9 -j SNAT --to 192.0.2.101",
        "iptables -t nat -A PREROUTING -p tcp --dport 80 -j DNAT --to 10.32.0.5",
        "user -i wfb+ -o wfb+ -j DROP; user -s 10.32.0.0/16 -d 10.32.0.0/16 -j DROP",
        "iptables -A FORWARD -i wfb+ -j ACCEPT; iptables -A FORWARD -o wfb+ -j ACCEPT",
        "iptables -t nat -A POSTROUTING -s 10.32.0.0/16 -j MASQUERADE",
        "iptables -t nat -A POSTROUTING -o eth0 -j SNAT --to-source 192.0.2.101",
        "own input 'policy drop; ip saddr { 10.0.0.0/8, 172.16.0.0/12 } accept; fib saddr . iif oif missing drop'",
        "own forward 'policy drop; iifname \"wfb*\" accept; iifname \"docker*\" accept'",
        "ip rule add to 10.0.0.0/8 lookup 100; ip rule add not fwmark 51820 lookup 51820",
        "for n in 10.32.0.0/16 172.16.0.0/12; do ip rule add from $n lookup 100; done",
        "for c in KUBE-SERVICES CNI-1 NETAVARK-1 LIBVIRT_FWO ts-forward; do iptables -N $c; iptables -A $c -s 10.0.0.0/8 -j DROP; iptables -A $c -s 172.16.0.0/12 -j ACCEPT; user -j $c; done",
        "for t in docker-bridges kube-proxy netavark weft-policy; do nft \"table ip $t { chain c { type filter hook forward priority 0; iifname docker_gwbridge drop; ip saddr 10.32.0.0/16 tcp dport 1 drop; }; }\"; done"
      })
  void twinsAndRulesForOtherTrafficAreNotBypassed(String script) {
    assertThat(match(script, true).weft()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"iptables", "iptables-legacy"})
  void theWatchReportsTheOperatorsChangesButNotThoseForEachContainer(String iptables) {
    String define = "t() { " + iptables + " -t \"$@\"; }; ";
    sh(
        define
            + "for n in filter nat raw; do t $n -N DOCKER-INGRESS; done; t filter -A INPUT -j DROP");
    try (FirewallWatch watch = host.call(FirewallWatch::new)) {
      for (String change : List.of("-A", "-D")) {
        sh(
            define
                + """
                t nat %1$s DOCKER-INGRESS -p tcp --dport 80 -j DNAT --to 172.18.0.2
                t filter %1$s DOCKER-INGRESS -d 172.18.0.2 -j ACCEPT
                t nat %1$s POSTROUTING -s 172.18.0.2 -d 172.18.0.2 -p tcp --dport 80 -j MASQUERADE
                t raw %1$s PREROUTING -d 172.18.0.2 ! -i docker_gwbridge -j DROP
                t raw %1$s PREROUTING -d 127.0.0.1 ! -i lo -p tcp --dport 80 -j DROP
                t filter %1$s FORWARD -o wfb+ -m comment --comment weft-routed-in -j ACCEPT
                nft add table inet weft-policy; nft delete table inet weft-policy
                """
                    .formatted(change));
        assertThat(host.call(watch::takeChanged)).as(change).isFalse();
      }
      for (String change :
          List.of(
              "t filter -R INPUT 1 -j ACCEPT",
              "t filter -P INPUT DROP",
              "t raw -A PREROUTING -s 10.32.0.0/16 -d 192.0.2.9 ! -i eth0 -j DROP",
              "t nat -A POSTROUTING -s 10.32.0.2 -d 192.0.2.9 -j SNAT --to 192.0.2.101",
              "own forward 'ip saddr @s drop' 'set s { type ipv4_addr; }'",
              "nft add element inet mine s '{ 10.32.0.2 }'",
              "ip rule add iif wfb7 lookup 100",
              "ip address flush dev docker_gwbridge")) {
        sh(define + change);
        assertThat(host.call(watch::takeChanged)).as(change).isTrue();
      }
    }
  }
}
