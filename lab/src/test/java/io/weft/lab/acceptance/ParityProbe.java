package io.weft.lab.acceptance;

import java.util.List;

/**
 * One observation of the parity suite, and the table of all of them.
 *
 * @param onBridge a regular expression for the observation on a bridge. It only proves that the
 *     probe works: Weft is compared with what the bridge really showed.
 * @param script Bash, with the commands of {@code testing/parity/probes.sh}. Its output is the
 *     observation, with lines joined by "; " and addresses replaced by names such as {@code <app>}.
 * @param inCi false if the probe starts a container or a large program
 */
record ParityProbe(String name, String onBridge, String script, boolean inCi) {
  static final String NO_RESPONSE = "no response";

  private static final String MASQUERADED = "outside saw 192.0.2.1";

  private static final String FIRST_SERVER = " 192.0.2.1>203.0.113.53 ";
  private static final String EDNS_OPTIONS = "+nsid +subnet=198.51.100.0/24 +ednsopt=65001:beef";

  static final List<ParityProbe> ALL =
      List.of(
          // What a container sees
          probe("interfaces", "eth0", "from app grep -o 'eth[0-9]*' /proc/self/net/dev | sort"),
          probe("addresses", "eth0 <app>", "addresses app"),
          probe("addresses-with-ports", "eth0 <web>", "addresses web"),
          probe("addresses-with-net-admin", "eth0 <admin>", "addresses admin"),
          probe("addresses-dual-stack", "eth0 <dual>; eth0 <dual, IPv6>", "addresses dual"),
          probe("container-root", "0", "awk '{print $2}' /proc/${pid[app]}/uid_map"),
          probe("own-name", "<web>", "inside web awk '$2 == \"web\" {print $1}' /etc/hosts"),
          probe(
              "resolv-conf",
              "nameserver 127.0.0.11.*",
              "inside app grep '^[a-z]' /etc/resolv.conf"),
          probe(
              "source-address",
              "src <web>",
              "from web ip route get 203.0.113.9 | grep -o 'src [^ ]*'"),
          probe("default-route", "same", "same $(next_hop app) $(network_gateway)"),
          probe(
              "address-on-default-route",
              "<web>",
              "addresses web | awk -v device=$(from web ip route show default | cut -d' ' -f5) '$1 == device {print $2}'"),
          probe("default-route-with-macvlan", "same", "same $(next_hop app) $(next_hop home)"),
          probe(
              "mtu",
              "1500",
              "from app ip link show eth0 | awk '/mtu/ {print $5 < 1500 ? \"lower\" : $5}'"),

          // Its own rules, which name eth0
          probe(
              "own-firewall-inbound",
              "web saw 192.0.2.254",
              """
              inside web httpd -h /www -p 83 2>/dev/null || true
              own_rule web filter INPUT -p tcp --dport 83 -i eth0 -d ${address[web]} -j ACCEPT
              own_rule web filter INPUT -p tcp --dport 83 -j DROP
              get outside 192.0.2.1:818$INDEX
              """),
          probe(
              "own-firewall-outbound",
              MASQUERADED,
              """
              own_rule web filter OUTPUT -d 203.0.113.16 -o eth0 -j ACCEPT
              own_rule web filter OUTPUT -d 203.0.113.16 -j DROP
              get web 203.0.113.16
              """),
          probe(
              "own-nat",
              "web saw 192.0.2.254",
              """
              own_rule web nat PREROUTING -p tcp --dport 84 -j REDIRECT --to-ports 80
              get outside 192.0.2.1:819$INDEX
              """),
          probe(
              "after-flush",
              "flushed saw 192.0.2.254; " + MASQUERADED,
              """
              TIMEOUT=60 from flushed nft flush ruleset
              get outside 192.0.2.1:820$INDEX; get flushed 203.0.113.9
              """),

          // What it reaches: other containers
          probe("peer", "web saw <app>", "get app web"),
          probe("peer-by-alias", "web saw <app>", "get app www"),
          probe("peer-by-container-name", "app saw <web>", "get web $STACK-app-1"),
          probe("peer-from-sidecar", "web saw <app>", "get sidecar web"),
          probe("other-network", NO_RESPONSE, "get app ${address[twin]}"),
          probe("other-bridge", NO_RESPONSE, "get app ${address[stranger]}"),
          probe("lxc-bridge", "lxc saw 10.0.3.1", "get app 10.0.3.2"),

          // What it reaches: the outside
          probe("outbound", MASQUERADED, "get app site.example.test"),
          probe("outbound-with-ports", MASQUERADED, "get web 203.0.113.9"),
          probe("outbound-with-net-admin", MASQUERADED, "get admin 203.0.113.9"),
          probe("outbound-from-sidecar", MASQUERADED, "get sidecar 203.0.113.9"),
          probe("outbound-from-internal", NO_RESPONSE, "get sealed 203.0.113.9"),
          probe("outbound-udp", "saw 192.0.2.1", "udp app 192.0.2.254 5151 same"),
          probe(
              "outbound-bound",
              MASQUERADED,
              "response from app curl -sS --interface ${address[app]} 203.0.113.9"),
          probe("ping", "64 bytes from 203.0.113.9", "pings app 203.0.113.9"),
          probe("ping-full-size", "1480 bytes from .*", "pings app -M do -s 1472 203.0.113.20"),
          probe("ping-fragmented", "4008 bytes from .*", "pings app -s 4000 203.0.113.21"),
          probe(
              "traceroute",
              "<a bridge>; 203.0.113.22",
              "inside app traceroute -nI -q1 -w$TIMEOUT -m4 203.0.113.22 | awk 'NR > 1 {print $2}'"),
          probe("download", "500000", "inside app wget -qO- http://203.0.113.11/big | wc -c"),
          probe(
              "upload",
              "500000",
              "response from app curl -sS -H Expect: --data-binary @$WORK/www/big 203.0.113.9/cgi-bin/upload"),
          probe(
              "nested-download",
              "500000",
              "nest admin; response from nested curl -sSo /dev/null -w '%{size_download}' 203.0.113.11/big"),
          // Host set-ups have rules for these destinations.
          probe("partner", MASQUERADED, "get app 203.0.113.10"),
          probe("vpn", MASQUERADED, "get app 203.0.113.12"),
          probe("forbidden", MASQUERADED, "get app 203.0.113.13"),
          probe("proxied", MASQUERADED, "get app 203.0.113.14"),
          probe("marked", MASQUERADED, "get app 203.0.113.15"),

          // What it reaches: its host
          probe("host-gateway", "h1", "get app host:8091 | sed 's/ saw.*//'"),
          probe("host-by-next-hop", "h1", "get app $(next_hop app):8091 | sed 's/ saw.*//'"),
          probe(
              "host-by-network-gateway",
              "h1",
              "get app $(network_gateway):8091 | sed 's/ saw.*//'"),
          probe("host-address", "h1", "get app 192.0.2.1:8091 | sed 's/ saw.*//'"),
          probe("host-allow-list", "h1", "get app host:5432 | sed 's/ saw.*//'"),
          probe("host-guarded-port", "h1", "get app host:8099 | sed 's/ saw.*//'"),
          probe("host-sees", "h1 saw <app>", "get app host:8091"),
          probe("host-udp", "saw", "udp app 172.17.0.1 5151 same | sed 's/^saw.*/saw/'"),
          probe("host-udp-new-port", "saw", "udp app 192.0.2.1 5151 port | sed 's/^saw.*/saw/'"),
          probe("host-calls-back", "saw", "udp app 192.0.2.1 5151 back | sed 's/^saw.*/saw/'"),

          // Who reaches it
          probe("published", "web saw 192.0.2.254", "get outside 192.0.2.1:810$INDEX"),
          probe("published-bound-server", "web saw 192.0.2.254", "get outside 192.0.2.1:811$INDEX"),
          probe("published-guarded", "web saw 192.0.2.254", "get outside 192.0.2.1:814$INDEX"),
          probe("published-dual-stack", "dual saw 192.0.2.254", "get outside 192.0.2.1:815$INDEX"),
          probe("published-ipv6", "web saw <a bridge>", "get outside [2001:db8::1]:810$INDEX"),
          probe(
              "published-udp",
              "saw 192.0.2.254",
              "daemon web python3 -S $PARITY/udp.py serve; udp outside 192.0.2.1 813$INDEX same"),
          probe(
              "published-dynamic",
              "web saw 192.0.2.254",
              """
              inside web httpd -h /www -p 82 2>/dev/null || true
              get outside 192.0.2.1:$(docker port $STACK-web-1 82 | sed -n '1s/.*://p')
              """),
          probe("published-to-host", "web saw 192.0.2.1", "get host 192.0.2.1:810$INDEX"),
          probe("loopback-port", "web saw <a bridge>", "get host 127.0.0.1:812$INDEX"),
          probe("loopback-port-from-outside", NO_RESPONSE, "get outside 192.0.2.1:812$INDEX"),
          probe("hairpin", "web saw <a bridge>", "get app 192.0.2.1:810$INDEX"),
          probe("hairpin-to-itself", "web saw <a bridge>", "get web 192.0.2.1:810$INDEX"),
          probe("hairpin-by-host-gateway", "web saw <a bridge>", "get app host:810$INDEX"),
          probe(
              "hairpin-from-other-bridge",
              "web saw <a bridge>",
              "get stranger 192.0.2.1:810$INDEX"),
          probe("from-host", "app saw <a bridge>", "get host ${address[app]}"),
          probe("from-other-bridge", NO_RESPONSE, "get stranger ${address[app]}"),
          probe(
              "from-routing-neighbour",
              NO_RESPONSE,
              "outside ip route replace ${address[app]} via 192.0.2.1; get outside ${address[app]}"),
          nightly(
              "after-restart",
              "fresh saw 192.0.2.254; " + MASQUERADED,
              """
              fresh -p 816$INDEX:80; docker restart $UNIQUE >/dev/null; refresh
              settle saw get outside 192.0.2.1:816$INDEX; get fresh 203.0.113.9
              """),
          nightly(
              "after-reconnect",
              "fresh saw 192.0.2.254; " + MASQUERADED,
              """
              fresh -p 817$INDEX:80
              docker network disconnect ${STACK}_default $UNIQUE; docker network connect ${STACK}_default $UNIQUE
              settle saw get outside 192.0.2.1:817$INDEX; get fresh 203.0.113.9
              """),

          // What Docker's API reports
          probe("ps-exposed", "80/tcp", "docker ps -f name=$STACK-app --format '{{.Ports}}'"),
          probe(
              "ps-published",
              "0.0.0.0:810x->80/tcp",
              "docker ps -f name=$STACK-web --format '{{.Ports}}' | grep -o \"0.0.0.0:810$INDEX[^,]*\""),
          probe(
              "inspect-ports",
              ".\"80/tcp\":null.",
              "inspect app '{{json .NetworkSettings.Ports}}'"),
          probe(
              "inspect-networks",
              "STACK_default <web>",
              "inspect web '{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{.IPAddress}} {{end}}'"),
          probe(
              "inspect-gateway",
              "same",
              "same $(next_hop app) \"$(inspect app '{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}')\""),
          probe(
              "inspect-mac",
              "eth0",
              """
              mac=$(inspect app '{{range .NetworkSettings.Networks}}{{.MacAddress}}{{end}}')
              from app ip -br link | grep -F " $mac " | cut -d@ -f1
              """),
          probe(
              "network-members",
              "STACK-admin-1; STACK-app-1; STACK-home-1; STACK-web-1",
              "docker network inspect -f '{{range .Containers}}{{println .Name}}{{end}}' ${STACK}_default | grep $STACK | sort"),
          probe(
              "stats",
              "counted",
              """
              inside web wget -qO /dev/null http://203.0.113.9/big
              curl -sS --unix-socket /run/docker.sock "localhost/containers/$STACK-web-1/stats?stream=0&one-shot=1" |
                grep -oP '"rx_bytes":\\K\\d+' | awk '{n += $1} END {print (n > 500000 ? "counted" : "missed")}'
              """),
          nightly(
              "traefik",
              "app saw <web>",
              """
              daemon web traefik --global.checknewversion=false --entrypoints.web.address=:8000 \\
                --providers.docker.constraints='Label(`com.docker.compose.project`,`'$STACK'`)' \\
                --providers.docker.exposedbydefault=false
              settle saw from web curl -sS -H 'Host: app' 127.0.0.1:8000
              """),
          nightly(
              "prometheus",
              "<app>:80",
              """
              echo 'scrape_configs: [{job_name: docker, scrape_interval: 1h, docker_sd_configs:
                [{host: "unix:///run/docker.sock", port: 1, refresh_interval: 1s}]}]' >/run/$UNIQUE.yaml
              daemon web prometheus --config.file=/run/$UNIQUE.yaml --storage.tsdb.path=/run/$UNIQUE
              settle ${address[app]}: from web curl -s 127.0.0.1:9090/api/v1/targets |
                grep -oP "http://\\K${address[app]}:\\d+" | sort -u
              """),

          // Names, and what the upstream DNS server receives
          probe("name-over-tcp", "<web>", "lookup app +tcp web | values"),
          probe("name-ipv6", "<dual, IPv6>", "lookup dual dual AAAA | values"),
          probe("name-with-network", "<web>", "lookup app web.${STACK}_default | values"),
          probe(
              "name-in-weft-zone",
              "0",
              "lookup app web.${STACK}_default.weft | values | grep -cxF ${address[web]} || true"),
          probe("name-of-other-network", "0", "lookup app twin | wc -l"),
          probe("name-on-two-hosts", "A", "lookup twin $STACK-twin-1 | awk '{print $4}'"),
          probe("name-ttl", "600", "lookup app web | awk '{print $2}'"),
          probe(
              "reverse-name",
              "STACK-web-1.STACK_default.",
              "lookup app +noedns -x ${address[web]} | awk 'END {print $NF}'"),
          probe(
              "reverse-names",
              "STACK-web-1.STACK_default.",
              "lookup app -x ${address[web]} | values"),
          probe(
              "outside-name-over-tcp", "203.0.113.9", "lookup app +tcp tcp.example.test | values"),
          probe(
              "upstream-queries",
              "203.0.113.9; 1",
              "lookup app $UNIQUE.example.test | values; upstream $UNIQUE.example.test | wc -l"),
          probe(
              "upstream-queries-for-unknown-name",
              "1",
              "lookup app $UNIQUE; upstream $UNIQUE | wc -l"),
          probe(
              "upstream-client",
              "192.0.2.1",
              "lookup app $UNIQUE.example.test >/dev/null; upstream $UNIQUE.example.test | values | uniq"),
          probe(
              "upstream-letter-case",
              "NOERROR; flags: qr rd ra; EDNS; MiXed; MiXed udp" + FIRST_SERVER + "rd edns=\\d+",
              "exchange MiXed"),
          probe(
              "upstream-without-edns",
              "NOERROR; flags: qr rd ra; old; old udp" + FIRST_SERVER + "rd",
              "exchange old +noedns"),
          probe(
              "upstream-dnssec-flags",
              "NOERROR; flags: qr rd ra ad cd; EDNS do; a; a udp"
                  + FIRST_SERVER
                  + "rd ad cd edns=\\d+ do",
              "exchange a +dnssec +adflag +cdflag"),
          probe(
              "upstream-without-recursion",
              "NOERROR; flags: qr ra; EDNS; a; a udp" + FIRST_SERVER + "edns=\\d+",
              "exchange a +norecurse"),
          probe(
              "upstream-options",
              "NOERROR; .*NSID.*CLIENT-SUBNET.*OPT=65001.*; a udp"
                  + FIRST_SERVER
                  + "rd edns=\\d+ 3: 8:00011800c63364 65001:beef",
              "exchange a " + EDNS_OPTIONS),
          probe(
              "upstream-over-tcp",
              "NOERROR; .*NSID.*; MiXed; MiXed tcp"
                  + FIRST_SERVER
                  + "rd ad cd edns=\\d+ do 3: [^;]*",
              "exchange MiXed +tcp +dnssec +adflag +cdflag " + EDNS_OPTIONS),
          probe(
              "upstream-hop-by-hop-options",
              "10; 11",
              "exchange a +tcp +cookie +keepalive | awk '/^a tcp/ {for (i = 6; i <= NF; i++) print $i + 0; if (NF < 6) print \"none\"; exit}'"),
          probe(
              "upstream-refuses",
              "(REFUSED|SERVFAIL); .*; refused udp"
                  + FIRST_SERVER
                  + "[^;]*; refused udp 192.0.2.1>203.0.113.54 [^;]*",
              "exchange refused"),
          probe(
              "upstream-drops-duplicates",
              "NOERROR; flags: qr rd ra; EDNS; once; once udp" + FIRST_SERVER + "rd edns=\\d+",
              "exchange once"),
          probe(
              "upstream-queries-for-peer",
              "<admin>; 0",
              "lookup app $STACK-admin-1 | values; upstream $STACK-admin-1 | wc -l"));

  private static ParityProbe probe(String name, String onBridge, String script) {
    return new ParityProbe(name, onBridge, script, true);
  }

  private static ParityProbe nightly(String name, String onBridge, String script) {
    return new ParityProbe(name, onBridge, script, false);
  }
}
