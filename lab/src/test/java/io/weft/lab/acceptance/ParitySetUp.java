package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.ParityProbe.NO_RESPONSE;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A way in which operators configure a Docker host, and the table of all of them. The scripts run
 * on host 1, with the commands of {@code testing/parity/world.sh}.
 *
 * @param boot runs once, before dockerd and the agent start
 * @param rules runs before the first container starts, and again whenever Docker has added networks
 * @param onBridge replaces {@link ParityProbe#onBridge} by probe, and so proves that the set-up
 *     works
 */
record ParitySetUp(String name, String boot, String rules, Map<String, String> onBridge) {
  static final ParitySetUp NAT =
      new ParitySetUp(
          "nat",
          "ip address add 192.0.2.101/24 dev eth0",
          """
          rule nat POSTROUTING -s 172.16.0.0/12 -d 203.0.113.10 -j SNAT --to-source 192.0.2.101
          rule nat PREROUTING -s 172.16.0.0/12 -d 203.0.113.14 -p tcp -j DNAT --to-destination 10.0.3.2
          """,
          Map.of("partner", "outside saw 192.0.2.101", "proxied", "lxc saw 10.0.3.1"));

  static final ParitySetUp ROUTING =
      new ParitySetUp(
          "routing",
          """
          ip link add vpn0 up type veth peer vpn0 netns /run/h254.net
          ip address add 198.51.100.1/30 dev vpn0
          outside sh -c 'ip address add 198.51.100.2/30 dev vpn0; ip link set vpn0 up'
          ip route add default via 198.51.100.2 table 100
          ip rule add from 172.16.0.0/12 to 203.0.113.12 lookup 100
          ip rule add from 172.16.0.0/12 to 203.0.113.13 prohibit
          ip rule add fwmark 0x1/0x1 lookup 100
          sysctl -w net.ipv4.conf.default.rp_filter=1 net.ipv4.conf.eth0.rp_filter=1 net.ipv4.conf.vpn0.rp_filter=2
          """,
          "rule mangle PREROUTING -s 172.16.0.0/12 -d 203.0.113.15 -j MARK --set-mark 0x1/0x1",
          Map.of(
              "vpn", "outside saw 198.51.100.1",
              "marked", "outside saw 198.51.100.1",
              "forbidden", NO_RESPONSE));

  static final List<ParitySetUp> ALL =
      List.of(
          new ParitySetUp("none", "", "", Map.of()),
          new ParitySetUp(
              "ufw",
              """
              host_software install bookworm
              ufw allow 7940; ufw allow 7942/udp
              ufw deny 8099; ufw deny 8140:8149/tcp; ufw allow from 172.16.0.0/12
              ufw --force enable
              """,
              "rule filter DOCKER-USER -s 172.16.0.0/12 -d 203.0.113.13 -j DROP",
              Map.of(
                  "forbidden", NO_RESPONSE,
                  "host-guarded-port", NO_RESPONSE,
                  "published-ipv6", NO_RESPONSE)),
          new ParitySetUp(
              "firewalld",
              """
              host_software install trixie
              firewall-offline-cmd --add-service=weft
              firewall-offline-cmd --zone=trusted --add-interface=lxcbr0
              host_software start firewalld
              """,
              // dockerd creates the zone "docker".
              """
              if [ ! -e /etc/firewalld/policies/fence.xml ]; then
                echo '<policy target="CONTINUE" priority="-100"><ingress-zone name="docker"/><egress-zone name="ANY"/>
                  <rule family="ipv4"><destination address="203.0.113.13"/><reject/></rule>
                  </policy>' >/etc/firewalld/policies/fence.xml
                firewall-cmd --reload
              fi
              """,
              Map.of("forbidden", NO_RESPONSE, "published-ipv6", NO_RESPONSE)),
          new ParitySetUp(
              "iptables-off",
              """
              echo '{"iptables": false, "ip6tables": false}' >/etc/docker/daemon.json
              iptables -A INPUT -i eth0 -p tcp --dport 8140:8149 -j DROP
              iptables -t nat -A POSTROUTING -s 172.16.0.0/12 ! -d 172.16.0.0/12 -j MASQUERADE
              iptables -P FORWARD DROP
              iptables -A FORWARD -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
              iptables -A FORWARD -s 172.16.0.0/12 -o eth0 -j ACCEPT
              """,
              """
              for id in $(docker network ls -qf driver=bridge); do
                rule filter FORWARD -i br-$id -o br-$id -j ACCEPT
                if $(docker network inspect -f '{{.Internal}}' $id); then
                  rule filter FORWARD -i br-$id -o eth0 -j DROP
                fi
              done
              """,
              Map.ofEntries(
                  Map.entry("published", "web saw <a bridge>"),
                  Map.entry("published-bound-server", "web saw <a bridge>"),
                  Map.entry("published-dual-stack", "dual saw <a bridge>"),
                  Map.entry("published-dynamic", "web saw <a bridge>"),
                  Map.entry("published-to-host", "web saw <a bridge>"),
                  Map.entry("published-udp", "saw <a bridge>"),
                  Map.entry("published-guarded", NO_RESPONSE),
                  Map.entry("after-restart", "fresh saw <a bridge>; outside saw 192.0.2.1"),
                  Map.entry("after-reconnect", "fresh saw <a bridge>; outside saw 192.0.2.1"),
                  Map.entry("after-flush", "flushed saw <a bridge>; outside saw 192.0.2.1"),
                  Map.entry("own-firewall-inbound", "web saw <a bridge>"),
                  Map.entry("own-nat", "web saw <a bridge>"))),
          new ParitySetUp(
              "no-userland-proxy",
              "echo '{\"userland-proxy\": false}' >/etc/docker/daemon.json",
              "",
              Map.of(
                  "published-ipv6",
                  NO_RESPONSE,
                  "published-to-host",
                  "web saw <a bridge>",
                  "hairpin",
                  "web saw <app>",
                  "hairpin-by-host-gateway",
                  "web saw <app>",
                  "hairpin-from-other-bridge",
                  "no response|web saw <a bridge>")),
          new ParitySetUp(
              "userns-remap",
              """
              echo nobody:200000:65536 | tee /etc/subuid >/etc/subgid
              echo nogroup:200000:65536 >>/etc/subgid
              echo '{"userns-remap": "nobody:nogroup"}' >/etc/docker/daemon.json
              """,
              "",
              Map.of("container-root", "200000")),
          NAT,
          ROUTING,
          new ParitySetUp(
              "small-mtu",
              """
              ip link set eth0 mtu 1400
              host2 ip link set eth0 mtu 1400
              outside sh -c 'ip link set port1 mtu 1400; ip link set port2 mtu 1400'
              """,
              "",
              Map.of("ping-full-size", NO_RESPONSE)));

  /** Both set-ups on one host. They must not change the same probe. */
  ParitySetUp and(ParitySetUp other) {
    Map<String, String> both = new HashMap<>(onBridge);
    both.putAll(other.onBridge);
    return new ParitySetUp(
        name + "+" + other.name, boot + "\n" + other.boot, rules + "\n" + other.rules, both);
  }

  boolean isPlain() {
    return onBridge.isEmpty();
  }

  String onBridge(ParityProbe probe) {
    return onBridge.getOrDefault(probe.name(), probe.onBridge());
  }

  @Override
  public String toString() {
    return name;
  }
}
