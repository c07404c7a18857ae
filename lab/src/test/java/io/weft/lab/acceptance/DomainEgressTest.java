package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.ExplainView;
import io.weft.node.api.view.WorkloadFlowsView;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Domain rules from the lookup to the HTTPS response, with a real agent. */
@Tag("ci")
@SharedDockerPair.Use
class DomainEgressTest {
  private static final String CURL = "ip netns exec job curl -sS ";
  private static final int CURL_TIMEOUT = 28;
  private static final List<String> SITE = List.of("198.51.100.1", "[2001:db8:100::1]");

  @AfterEach
  void reset(DockerHosts shared) throws Exception {
    HostCleanup.reset(shared);
  }

  @Test
  void anAllowedNameWorksFromItsFirstPacketAndThroughARestart(DockerHosts hosts) throws Exception {
    Host host = hosts.host(1);
    new Internet(
            hosts,
            "cname=www.example.com,cdn.example.net",
            "cname=cdn.example.net,edge.example.net",
            "host-record=edge.example.net,198.51.100.1,2001:db8:100::1",
            "host-record=late.example.com,198.51.100.2",
            // An HTTPS record with ipv4hint and ipv6hint.
            "dns-rr=hint.example.com,65,00010000040004c63364040006001020010db8010000000000000000000004",
            "host-record=inner.example.com,10.200.0.1",
            "synth-domain=example.com,198.18.0.0/16,n-")
        .connect(host);
    host.sh(
        """
        echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
        weft network create jobs --subnet 10.70.0.0/16 --subnet6 fd00:70::/64
        echo '{name: ci, network: jobs, select: {app: ci},
          egress: [{domain: "*.example.com", ports: [tcp/80, tcp/443]}]}' >/run/ci.yaml
        weft policy apply /run/ci.yaml
        ip netns add job; ip -n job link set lo up
        mkdir -p /etc/netns/job; echo nameserver 127.0.0.11 >/etc/netns/job/resolv.conf
        weft attach jobs --netns job --name job --label app=ci --default-route --dns
        """);
    for (String family : List.of("-4", "-6")) {
      assertThat(host.sh(CURL + family + " https://www.example.com"))
          .isEqualTo("hello from www.example.com");
    }
    assertThat(host.sh(CURL + "'http://n-198-18-0-[1-100].example.com'")).hasLineCount(100);
    host.sh("ip netns exec job dig -r hint.example.com TYPE65");
    for (String hint : List.of("198.51.100.4", "[2001:db8:100::4]")) {
      assertThat(host.sh(CURL + "-g -m 60 http://" + hint)).startsWith("hello");
    }
    assertThat(denials(host)).containsOnly("packets 0");
    for (String url :
        List.of("inner.example.com", "www.example.com:8443", "198.51.100.2", "[2001:db8:100::2]")) {
      assertThat(host.run(CURL + "-m 0.5 -g 'https://" + url + "'").code())
          .as(url)
          .isEqualTo(CURL_TIMEOUT);
    }
    assertThat(denials(host)).anyMatch(count -> !count.equals("packets 0"));
    assertThat(explain(host, "www.example.com").steps().getLast())
        .matches(step -> step.name().equals("probe") && step.ok());
    assertThat(explain(host, "inner.example.com").steps().getLast().hint()).contains("'private'");
    assertThat(explain(host, "no.example.com").steps().getLast().actual()).contains("NXDomain");

    host.spawn(
        "idle",
        """
        ip netns exec job bash -c 'exec 3<>/dev/tcp/198.51.100.1/80
          printf "GET / HTTP/1.1\\r\\nHost: before\\r\\n\\r\\n" >&3; cat <&3 &
          until [ -e /run/resume ]; do sleep 0.2; done
          printf "GET / HTTP/1.1\\r\\nHost: after\\r\\n\\r\\n" >&3; wait'
        """);
    until("the connection opens", () -> host.log("idle").contains("from before"));
    host.killAgent();
    assertCachedAddressesWork(host);
    host.startAgent();
    until("a new name opens", () -> host.succeeds(CURL + "-m 10 https://late.example.com"));
    assertCachedAddressesWork(host);
    host.sh("touch /run/resume");
    until("the connection resumes", () -> host.log("idle").contains("from after"));
  }

  @Test
  @Tag("slow")
  void enforcingKeepsWhatContainersResolvedBeforeARestart() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("domain-rollout", 1)) {
      Host host = hosts.host(1);
      new Internet(
              hosts,
              "host-record=feed.example.com,198.51.100.1",
              "host-record=other.example.net,198.51.100.2",
              "host-record=cdn.example.net,198.51.100.4",
              "host-record=inner.example.com,10.200.0.1")
          .connect(host);
      hosts.startCluster();
      host.startDocker();
      List<String> modes = List.of("one", "hidden");
      for (String mode : modes) {
        host.sh(
            "weft network create %1$s --subnet 10.7%2$d.0.0/16 --docker-interfaces %1$s"
                .formatted(mode, modes.indexOf(mode)));
        until("Docker has the network", () -> host.succeeds("docker network inspect " + mode));
        host.spawn(
            mode,
            "docker run --name %s --network %<s --label app=%<s %s busybox "
                    .formatted(mode, mode.equals("hidden") ? "--dns " + Internet.RESOLVER : "")
                + """
                sh -c 'for name in other.example.net inner.example.com; do nslookup $name; done
                  (printf "GET / HTTP/1.1\\r\\nHost: before\\r\\n\\r\\n"
                  until [ -e /resume ]; do sleep 0.2; done
                  printf "GET / HTTP/1.1\\r\\nHost: after\\r\\n\\r\\n"; sleep 3600) | nc feed.example.com 80'
                """);
        until("the connection opens", () -> host.log(mode).contains("from before"));
      }
      forgeAnswer(host);
      until(
          "the answers are recorded",
          () ->
              host.succeeds(
                  "test $(nft list set bridge weft-policy grant-dormant.v4 | grep -ow 198.51.100.1 | wc -l) = 2"));
      host.killAgent();
      host.startAgent();
      for (String mode : modes) {
        assertEnforcingKeepsTheSite(host, mode);
      }
      assertCustomRecordsObeyTheRules(host);
      // No policy of its second network selects the container, but those of its first still apply.
      host.sh("docker network connect one hidden");
      assertThat(host.run("weft policy explain --network one hidden 198.51.100.1 443").out())
          .contains("no rule lists this port");
    }
  }

  @Test
  void aDenyAllPolicyCanCloseDnsToOutsideNames(DockerHosts hosts) throws Exception {
    Host host = hosts.host(1);
    new Internet(hosts, "host-record=www.example.com,198.51.100.1").connect(host);
    host.sh("weft network create jobs --subnet 10.70.0.0/16");
    until("Docker has the network", () -> host.succeeds("docker network inspect jobs"));
    host.sh("docker run -d --name job --network jobs busybox sleep 3600");
    String dig = "nsenter -n -t $(docker inspect -f {{.State.Pid}} job) dig -r @127.0.0.11 ";
    String apply = "echo '{name: none, network: jobs, select: {}, %s}' | weft policy apply -";
    host.sh(apply.formatted("egress: [], audit: true"));
    until(
        "an audit reports the lookup",
        () ->
            host.sh(dig + "www.example.com").contains("198.51.100.1")
                && host.succeeds("weft flows | grep 'jobs .*www.example.com.*would-deny'"));
    host.sh(apply.formatted("egress: []"));
    until("the name is refused", () -> host.sh(dig + "www.example.com").contains("NXDOMAIN"));
    assertThat(host.sh(dig + "+short job")).startsWith("10.70.");
    assertThat(host.run("weft policy explain job www.example.com tcp/443").out())
        .contains("the lookup is refused");
    host.killAgent();
    until("the standby serves", () -> host.run(dig + "+short job").out().startsWith("10.70."));
    assertThat(host.sh(dig + "www.example.com")).contains("NXDOMAIN");
    host.startAgent();
    host.sh(apply.formatted("egress: [{ports: [udp/53]}]"));
    until(
        "the name resolves",
        () -> host.run(dig + "www.example.com").out().contains("198.51.100.1"));
  }

  /**
   * A container poses as its DNS server, and gives an allowed name an address that must stay
   * closed.
   */
  private static void forgeAnswer(Host host) throws Exception {
    String inside = "nsenter -n -t $(docker inspect -f {{.State.Pid}} hidden) ";
    host.sh(inside + "ip address add " + Internet.RESOLVER + "/32 dev lo");
    host.spawn(
        "forger",
        inside
            + "dnsmasq -d -C /dev/null -R -z -a "
            + Internet.RESOLVER
            + " --host-record=forged.example.com,198.51.100.3");
    until(
        "the forged answer is recorded",
        () ->
            host.succeeds(
                "docker exec hidden nslookup -type=a forged.example.com && nft list set bridge weft-policy grant-dormant.v4 | grep -w 198.51.100.3"));
    host.sh(inside + "ip address del " + Internet.RESOLVER + "/32 dev lo");
  }

  private static void assertCustomRecordsObeyTheRules(Host host) throws Exception {
    host.sh(
        """
        echo 'dns:
        - {network: one, name: "*.apps.example", type: CNAME, values: [one]}
        - {network: one, name: other, type: CNAME, values: [other.example.net]}
        - {network: one, name: fixed.example.net, type: A, values: [198.51.100.3]}
        - {network: one, name: fixed.example.com, type: A, values: [198.51.100.3]}
        - {network: one, name: cdn.example.com, type: CNAME, values: [cdn.example.net]}' >/run/dns.yaml
        weft apply -f /run/dns.yaml
        """);
    until("the records resolve", () -> host.succeeds("docker exec one ping -c1 a.apps.example"));
    String get = "docker exec one wget -qO- http://";
    assertThat(host.sh(get + "other 2>&1 || true")).contains("bad address");
    assertThat(host.succeeds("docker exec one nc -w 1 fixed.example.net 80")).isFalse();
    assertThat(host.sh(get + "fixed.example.com")).startsWith("hello");
    assertThat(host.sh(get + "cdn.example.com")).startsWith("hello");
    assertThat(host.sh("docker run --rm --network one busybox wget -qO- http://other"))
        .startsWith("hello");

    host.sh("weft expose one --dns");
    String dig = "dig -r @$(ip -4 -o address | grep -oP 'wfh\\S+ +inet \\K[0-9.]+') ";
    assertThat(host.sh(dig + "+short a.apps.example")).startsWith("one.one.weft.\n10.70.");
    assertThat(host.sh(dig + "+short other.one.weft")).endsWith("198.51.100.2");
    assertThat(host.sh(dig + "other.example.net")).contains("NXDOMAIN");
  }

  private static void assertEnforcingKeepsTheSite(Host host, String name) throws Exception {
    String apply =
        """
        echo '{name: sites-%1$s, network: %1$s, select: {app: %1$s},
          egress: [{domain: "*.example.com", ports: [tcp/80]}]}' | weft policy apply -
        """
            .formatted(name);
    until("the policy is stored", () -> host.succeeds(apply));
    String exec = "docker exec " + name;
    for (var denied :
        List.of(
            List.of("198.51.100.2 80", "no rule lists this name"),
            List.of("198.51.100.1 443", "no rule lists this port"),
            List.of("10.200.0.1 80", "is a private address"),
            List.of("198.51.100.3 80", "no known lookup"))) {
      String reason = denied.getLast();
      String listed = " | grep -w %s | grep '%s'".formatted(name, reason);
      until(
          reason,
          () ->
              !host.succeeds(exec + " nc -w 1 " + denied.getFirst())
                  && host.succeeds("weft flows --denied" + listed));
      assertThat(
              host.client()
                  .get("/v1/workload-flows?network=" + name, WorkloadFlowsView.class)
                  .flows())
          .anyMatch(flow -> String.valueOf(flow.reason()).contains(reason));
      assertThat(host.run("weft policy explain " + name + " " + denied.getFirst()).out())
          .contains(reason);
    }
    host.sh(exec + " touch /resume");
    until("the connection resumes", () -> host.log(name).contains("from after"));
    assertThat(host.sh(exec + " wget -qO- http://198.51.100.1")).startsWith("hello");
    assertThat(host.sh("weft explain " + name + " 198.51.100.1 80"))
        .contains("allowed by policy sites-" + name);
    assertThat(host.sh("weft flows --all-hosts --network " + name))
        .containsPattern("feed.example.com +tcp/80 +allowed");
    assertThat(host.sh("weft flows --denied"))
        .doesNotContainPattern("(feed.example.com|198.51.100.1) +tcp/80");
  }

  private static List<String> denials(Host host) {
    return host.sh(
            "nft list counters table inet weft-policy-owned | grep -A1 denied- | grep -o 'packets [0-9]*'")
        .lines()
        .toList();
  }

  private static void assertCachedAddressesWork(Host host) {
    for (String address : SITE) {
      assertThat(
              host.sh(
                  CURL
                      + "-m 60 --resolve 'www.example.com:443:"
                      + address
                      + "' https://www.example.com"))
          .isEqualTo("hello from www.example.com");
    }
  }

  private static ExplainView explain(Host host, String name) {
    return host.client().get("/v1/explain?from=job&port=443&to=" + name, ExplainView.class);
  }

  @Test
  @Tag("slow")
  void aContainerThatStartsWithItsEngineLeaksNoLookup() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("domain-boot", 1)) {
      Host host = hosts.host(1);
      Internet internet = new Internet(hosts, "host-record=www.example.com,198.51.100.1");
      internet.connect(host);
      host.startDocker();
      assumeTrue(host.dockerVersion() >= 28, "an older engine starts the process before the guard");
      hosts.startCluster();
      host.sh(
          """
          weft network create jobs
          echo '{name: ci, network: jobs, select: {app: ci}, egress: [{domain: www.example.com}]}' | weft policy apply -
          """);
      DockerChecks.awaitOutput(host, "docker network inspect -f '{{.Driver}}' jobs", "weft");
      host.sh(
          "docker run -d --restart always --stop-signal KILL --name job --network jobs -l app=ci busybox sh -c 'while :; do nslookup secret.example.com; sleep 0.05; done'");
      host.stopDocker();
      host.startDocker();
      DockerChecks.eventually(() ->
          assertThat(host.sh("docker exec job nslookup -type=a www.example.com"))
              .contains("198.51.100.1"));
      assertThat(internet.queries())
          .contains("www.example.com")
          .noneMatch(name -> name.contains("secret"));
    }
  }
}
