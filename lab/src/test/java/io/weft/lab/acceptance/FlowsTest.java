package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static io.weft.lab.acceptance.SharedHosts.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.testing.Requests;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Observes a three-tier stack on two hosts, and audits and enforces the suggested policy. */
@Tag("slow")
final class FlowsTest {
  private static final String ROUTER = "192.0.2.254";
  private static final String DB = "10.83.255.3";
  private static final String API_SERVICE = "10.83.255.100";
  private static final String WEB = "docker exec web ";

  private Host one;
  private Host two;
  private Host router;

  @Test
  void theSuggestionKeepsTheStackWorkingAndDeniesTheRest() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("flows")) {
      one = hosts.host(1);
      two = hosts.host(2);
      router = hosts.router();
      one.startDocker();
      hosts.startCluster();
      deploy();
      observe();
      audit();
      enforce();
      reportGaps();
    }
  }

  private void deploy() throws Exception {
    router.sh("busybox httpd -h /etc; busybox httpd -h /etc -p 81");
    one.sh("weft network create shop --subnet 10.83.0.0/16 --reserve 10.83.255.0/24");
    until("Docker has the network", () -> one.succeeds("docker network inspect shop"));
    one.sh(
        """
        docker run -d --name web --network shop --label app=web busybox httpd -f -h /etc
        ip netns add db; weft attach shop --netns db --name db --label app=db --ip 10.83.255.3
        for port in 5432 22; do nsenter --net=/run/netns/db busybox httpd -h /etc -p $port; done
        weft service create web --network shop --select app=web --port 80 --publish 8000
        weft service create api --network shop --select app=api --port 80:8080 --ip 10.83.255.100
        """);
    two.sh(
        """
        ip netns add api; weft attach shop --netns api --name api --label app=api --default-route
        nsenter --net=/run/netns/api busybox httpd -h /etc -p 8080
        """);
  }

  private void observe() throws Exception {
    until(
        "a local gateway's flow is seen",
        () ->
            reaches(router, "", "192.0.2.1:8000")
                && flows("").contains("(outside) web tcp/80 allowed"));
    awaitStack();
    two.sh(in("api") + "bash -c 'echo >/dev/udp/" + DB + "/8125'");
    until("UDP is seen", () -> flows("").contains("api db udp/8125 allowed"));
    assertThat(flows(""))
        .containsExactly(
            "(outside) web tcp/80 allowed",
            "api 192.0.2.254 tcp/80 allowed",
            "api db tcp/5432 allowed",
            "api db udp/8125 allowed",
            "web 192.0.2.254 tcp/80 allowed",
            "web api tcp/8080 allowed");
    until(
        "the dashboard has the other host's flows",
        () -> two.sh(DockerChecks.DASHBOARD).contains("\"from\":\"web\",\"to\":\"192.0.2.254\""));
  }

  private void audit() throws Exception {
    String listRules = "nft --terse --stateless list table bridge weft-policy";
    String rules = one.sh(listRules);
    one.sh(
        "weft policy suggest shop --egress >/run/policy.yaml; weft policy apply --audit /run/policy.yaml");
    assertThat(flows("")).allMatch(flow -> flow.endsWith("allowed"));
    assertThat(strays()).containsOnly(true);
    until(
        "all are reported",
        () -> flows("").stream().filter(flow -> flow.endsWith("would-deny")).count() == 4);
    assertThat(one.sh("weft flows --audit"))
        .containsPattern("web +db +tcp/5432 +would-deny +shop-db,shop-default-deny")
        .doesNotContain("allowed");
    assertThat(one.sh(listRules)).isEqualTo(rules);
  }

  private void enforce() throws Exception {
    one.sh("weft policy apply /run/policy.yaml");
    assertThat(one.run("weft policy apply --audit /run/policy.yaml").err())
        .contains("audit mode would lift it");
    one.client()
        .applyPolicy(
            Requests.policy(
                    "open",
                    "shop",
                    new TreeMap<>(),
                    List.of(new PolicyRuleView(null, null, null, null)))
                .withAudit(true));
    until("other connections are denied", () -> !strays().contains(true));
    awaitStack();
    one.client().removePolicy("open");
    one.sh("weft policy suggest shop --egress | diff - /run/policy.yaml");
    one.client().removePolicy("shop-tests"); // or its tests would keep the others
    one.client().policies().policies().forEach(policy -> one.client().removePolicy(policy.name()));
    until("the network is open", () -> !strays().contains(false));
  }

  private void reportGaps() throws Exception {
    two.killAgent();
    var partial = one.run("weft policy suggest shop");
    assertThat(partial.code()).isEqualTo(1);
    assertThat(partial.out()).startsWith("# Incomplete: h2: no report");

    // No agent samples this connection's first packet.
    two.spawn("pool", in("api") + "bash -c 'exec 3<>/dev/tcp/" + ROUTER + "/81; sleep 600'");
    one.spawn("pool", WEB + "sh -c 'sleep 600 | nc " + DB + " 22'");
    two.startAgent();
    until(
        "open connections are listed",
        () ->
            flows("?since=1")
                .equals(List.of("api 192.0.2.254 tcp/81 allowed", "web db tcp/22 allowed")));
    assertThat(flows("")).as("saved before the crash").contains("api 192.0.2.254 tcp/80 allowed");
    assertThat(report("").gaps()).as("after a brief restart").isEmpty();

    two.sh("nft delete table bridge weft-policy");
    until(
        "the flush is reported",
        () -> report("").gaps().toString().contains("h2: flows were not sampled"));

    until(
        "the sampling limit is reported",
        () -> {
          two.sh(
              in("api")
                  + "bash -c 'for port in {1..3000}; do echo >/dev/udp/"
                  + ROUTER
                  + "/$port; done'");
          return report("").gaps().toString().contains("h2: new flows exceeded the sampling rate");
        });
  }

  private void awaitStack() throws Exception {
    until(
        "both hosts publish web",
        () -> reaches(router, "", "192.0.2.1:8000") && reaches(router, "", "192.0.2.2:8000"));
    until("web reaches api", () -> reaches(one, WEB, API_SERVICE));
    until("api reaches db", () -> reaches(two, in("api"), DB + ":5432"));
    until(
        "both reach the outside",
        () -> reaches(one, WEB, ROUTER) && reaches(two, in("api"), ROUTER));
  }

  private List<Boolean> strays() {
    return List.of(
        reaches(one, WEB, DB + ":5432"),
        reaches(one, WEB, ROUTER + ":81"),
        reaches(one, in("db"), API_SERVICE),
        reaches(two, in("api"), DB + ":22"));
  }

  private static boolean reaches(Host host, String prefix, String server) {
    return host.succeeds(
        prefix + "busybox timeout 3 busybox wget -Y off -qO- http://" + server + "/hosts");
  }

  private WorkloadFlowsView report(String query) {
    return one.client().get("/v1/workload-flows" + query, WorkloadFlowsView.class);
  }

  private List<String> flows(String query) {
    return report(query).flows().stream()
        .map(f -> String.join(" ", f.from().name(), f.to().name(), f.port(), f.verdict()))
        .toList();
  }
}
