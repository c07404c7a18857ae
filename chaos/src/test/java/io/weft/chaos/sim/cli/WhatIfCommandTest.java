package io.weft.chaos.sim.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.testing.Browser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

final class WhatIfCommandTest {
  private static final String SHOP =
      """
      # Warning: assuming random ports for the NATs of <shop1>
      hosts:
        - {name: hub, labels: {zone: "<i>a"}}
        - {name: shop1}
        - {name: shop2}
      nats: [{hosts: [shop1], ports: random}, {hosts: [shop2], ports: random}]
      workload:
        - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
        - {at: 3s, attach: {network: blue, hosts: [hub, shop1], labels: {app: web}}}
        - {at: 3s, attach: {network: blue, hosts: [shop2], labels: {app: db}}}
        - {at: 4s, createService: {name: web, network: blue, select: {app: web}}}
        - {at: 4s, createService: {name: db, network: blue, select: {app: db}}}
      """;

  @TempDir Path directory;

  private String whatIf(int exitCode, String scenario, String... flags) throws IOException {
    Path file = Files.writeString(directory.resolve("shop.yaml"), scenario);
    StringWriter printed = new StringWriter();
    int code =
        WeftMain.run(
            new PrintWriter(printed),
            new PrintWriter(printed),
            Stream.concat(
                    Stream.of("sim", "what-if", file.toString(), "--jobs=1"), Stream.of(flags))
                .toArray(String[]::new));
    assertThat(code).as(printed.toString()).isEqualTo(exitCode);
    return printed.toString();
  }

  @Test
  @Tag("ci")
  void theWorstLossComesFirstAndIsExplained() throws IOException {
    Path report = directory.resolve("report.html");
    assertThat(whatIf(1, SHOP, "--check", "--report=" + report).replaceAll(" +", " "))
        .containsSubsequence(
            "weft: assuming random ports for the NATs of <shop1>",
            "relay hub 1 outage LOST LOST for 1 of 1 db LOST on 1 host, web LOST on 1 host",
            "host shop2 1 outage",
            "host shop1 1 recovers",
            "2 of 3 voters left, but they cannot reach each other",
            "No path: shop1 <-> shop2.",
            "Cut off from db: shop1.",
            "No backend left: db.")
        .containsPattern("host shop1 1 recovers .* web [0-9.]+ s");
    assertThat(report)
        .content()
        .contains("zone &lt;i&gt;a", "No backend left: db.", "NATs of &lt;shop1&gt;")
        .doesNotContain("<i>a");
  }

  @Test
  @Tag("ci")
  void aVoterThatIsAlreadyDownCountsAgainstTheQuorum() throws IOException {
    JsonNode json =
        new ObjectMapper()
            .readTree(
                whatIf(
                    0,
                    """
                    hosts: [a, b, c, d]
                    workload: [{at: 2s, voters: {hosts: [a, c, d]}}]
                    faults: [{at: 30s, crash: {hosts: [d]}}]
                    """,
                    "--only=b,c",
                    "-ojson"));
    assertThat(json.at("/baseline/notes").toString()).contains("Already down: d.");
    assertThat(json.findValuesAsString("verdict")).containsExactly("outage", "unaffected");
    assertThat(json.at("/predictions/0/loss/name").asString()).isEqualTo("c");
    assertThat(json.at("/predictions/0/impact/quorum/permanent").asBoolean()).isTrue();
    assertThat(json.at("/predictions/0/impact/pairs").toString()).isEqualTo("[]");
  }

  @Test
  void badInputAndUnfinishedWorkAreNeverASuccess() throws IOException {
    assertThat(whatIf(2, "hosts: 1", "--only=zone")).contains("matches nothing", "host:h1");
    assertThat(whatIf(2, "hosts: 1", "--minutes=0")).contains("above 0");
    assertThat(whatIf(2, "hosts: x")).contains("shop.yaml:1");
    assertThat(whatIf(5, "hosts: 1", "--minutes=1e-12", "--check")).contains("out of time");
    assertThat(whatIf(1, "hosts: 1", "--check")).contains("No host is left.");
    assertThat(whatIf(5, "hosts: 2\nworkload: [{at: 2s, voters: {hosts: [1, 2]}}]"))
        .contains("1, 3, 5 or 7");
  }

  @Test
  @Tag("slow")
  void aLargeClusterIsSampledAndGrouped() throws IOException {
    assertThat(whatIf(5, "hosts: 34", "--minutes=1e-12"))
        .contains("(or 28 similar)", "are sampled", "6 to go")
        .doesNotContain("Already");
  }

  @Test
  @Tag("slow")
  void theReportOpensOnTheWorstLoss() throws IOException {
    Browser.require();
    Path report = directory.resolve("report.html");
    whatIf(0, SHOP, "--report=" + report);
    try (Browser browser = new Browser()) {
      browser.open(report.toUri().toString());
      browser.await("details[open] .loss", "zone <i>a");
      browser.await(".warning", "^Warning: assuming random ports for the NATs of <shop1>$");
      browser.click(".losses details:last-child summary");
      browser.await(".losses details:last-child h2", "Clients of web");
      browser.screenshot("what-if");
      assertThat(browser.errors()).isEmpty();
    }
  }
}
