package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.SharedHosts.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.FlowsView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.testing.Programs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the egress guide on one host, and then a job whose names are harder to attribute. */
@Tag("slow")
final class EgressGuideTest {
  private static final String JOB =
      """
      ip netns exec build curl -sS --fail-early -m 20 https://example.com https://www.example.org \\
        https://six.example.com https://git.example.com:8443 http://203.0.113.7
      """;

  private Host host;
  private Internet internet;

  @Test
  void theSuggestionKeepsAJobWorkingAndBlocksOtherSites() throws Exception {
    Programs.require("dig");
    try (DockerHosts hosts = DockerHosts.create("egress-guide", 1)) {
      host = hosts.host(1);
      internet =
          new Internet(
              hosts,
              "host-record=example.com,cdn.example.net,198.51.100.1",
              "cname=www.example.org,cdn.example.net",
              "host-record=example.net,198.51.100.2",
              "host-record=six.example.com,2001:db8:100::6",
              "host-record=git.example.com,10.200.0.1",
              "address=/any.example/203.0.113.7");
      internet.connect(host);
      host.startDocker();
      Internet.importCurl(host, "curlimages/curl");
      ManualPage page = new ManualPage("guides/flows.md");
      page.saveFiles(host);
      page.run(Map.of("h1", host));
      observeNamespace();
      enforceAndFlood();
    }
  }

  private void observeNamespace() throws Exception {
    SharedHosts.createNetwork(host, "builds", "10.51.0.0/16", "fd51::/64");
    host.sh(
        """
        ip netns add build
        install -D /dev/stdin /etc/netns/build/resolv.conf <<<'nameserver 127.0.0.11'
        weft attach builds --netns build --name build --label app=build --default-route --dns
        """);
    until(
        "a literal wildcard resolves",
        () ->
            host.run(in("build") + "dig +short @127.0.0.11 '*.any.example'")
                .out()
                .contains("203.0.113.7"));
    until("the job works", () -> host.succeeds(JOB));
    until("its flows are listed", () -> flows(true).contains("203.0.113.7 tcp/80 allowed"));
    assertThat(flows(true))
        .containsExactly(
            "203.0.113.7 tcp/80 allowed",
            "?.any.example dns allowed",
            "example.com tcp/443 allowed",
            "git.example.com (10.200.0.1) tcp/8443 allowed",
            "six.example.com tcp/443 allowed",
            "www.example.org tcp/443 allowed");
    assertThat(flows(false)).hasSize(4).noneMatch(flow -> flow.contains("example"));
    assertThat(host.sh("weft flows -o json")).contains("198.51.100.1").doesNotContain("example");
  }

  private void enforceAndFlood() throws Exception {
    assertThat(host.succeeds("weft policy suggest builds --domains >/run/p.yaml"))
        .as("the suggestion is complete, although the literal wildcard gets no rule")
        .isFalse();
    assertThat(host.sh("weft policy apply /run/p.yaml; cat /run/p.yaml"))
        .contains("not a host name", "203.0.113.7/32", "10.200.0.1/32")
        .doesNotContain("*");
    until(
        "another address is denied",
        () ->
            !host.succeeds(in("build") + "curl -s -m 1 http://198.51.100.2")
                && flows(true).contains("198.51.100.2 tcp/80 denied"));
    host.sh(JOB);
    assertThat(
            host.sh(
                in("build")
                    + "curl -sS -m 20 --resolve example.net:443:198.51.100.1 https://example.net"))
        .as("another site on a permitted address, as the guide warns")
        .isEqualTo("hello from example.net");

    host.sh(in("build") + "dig @127.0.0.11 '*.<b>.example'");
    host.sh("seq -f leak%g.example.net 200 | " + in("build") + "dig @127.0.0.11 -f -");
    assertThat(flows(true))
        .contains(
            "?.?b?.example dns denied",
            "leak1.example.net dns denied",
            "example.com tcp/443 allowed");
    assertThat(internet.queries()).noneMatch(name -> name.startsWith("leak"));
    assertThat(host.client().get("/v1/flows?denied=true&domains=true", FlowsView.class).flows())
        .map(FlowView::to)
        .contains("198.51.100.2", "leak1.example.net");
    until(
        "the dashboard has names and refusals",
        () -> {
          String state = host.sh(DockerChecks.DASHBOARD);
          return state.contains("\"to\":\"six.example.com\"")
              && state.contains(".example.net\",\"port\":\"dns\",\"verdict\":\"denied\"");
        });
    assertThat(host.client().events(0).events())
        .noneMatch(event -> event.type().equals("port-scan"));
  }

  private List<String> flows(boolean domains) {
    return host
        .client()
        .get("/v1/workload-flows?network=builds&domains=" + domains, WorkloadFlowsView.class)
        .flows()
        .stream()
        .map(f -> String.join(" ", f.to().name(), f.port(), f.verdict()))
        .toList();
  }
}
