package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.VerifyRig.failures;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Ping;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.VerifyRig.Run;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.Json;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.VerifyView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code weft verify} on three real agents, beside a workload. No test may leave anything. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@SuppressWarnings("NullAway.Init")
final class VerifyTest {
  private static final String SMALL_PACKETS = "udp dport 8001";

  private final List<List<String>> before = new ArrayList<>();
  private AcceptanceLab lab;
  private VerifyRig rig;
  private List<Attached> workload;

  @BeforeAll
  void start() throws Exception {
    lab = AcceptanceLab.up(3);
    rig = new VerifyRig(lab);
    lab.untilVoters(3);
    lab.createNetwork(1, "blue", "198.18.0.0/16");
    workload = List.of(lab.attach(1, "blue", "web"), lab.attach(2, "blue", "db"));
    lab.untilAllPing(workload);
    until("host 3 knows the workload", () -> lab.client(3).endpoints().endpoints().size() == 2);
    until("host 3 knows its leases", () -> lab.client(3).leases().leases().size() >= 2);
    for (int host = 1; host <= 3; host++) {
      before.add(rig.state(host));
    }
    // Also warms the agents up, for the tests with short timeouts.
    assertThat(rig.weft(0, "verify"))
        .startsWith("testing 3 of 3 hosts: host1, host2, host3\n")
        .containsSubsequence(
            "full-size-packet  9 passed",
            "policy-deny       9 passed",
            "policy-hairpin    3 passed",
            "\nok: ");
    nothingIsLeft();
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    for (int host = 1; host <= 3; host++) {
      rig.assertNothingLeft(host, before.get(host - 1));
    }
  }

  @AfterAll
  void stop() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  @Tag("slow")
  void concurrentRunsPassAndAWorkloadLosesNoPacket() throws Exception {
    lab.untilAllPing(workload);
    ValidatingClient api = new ValidatingClient(lab.client(2));
    Run sampled =
        new Run(lab.client(2), api.call("startVerification", "{'sample':2}").path("id").asString());
    Run named = Run.start(lab.client(3), 60, "host1", "host2");
    try (NetworkNamespace web = NetworkNamespace.open(workload.getFirst().netns());
        Ping ping = new Ping(web)) {
      while (Stream.of(sampled.poll(0).done(), named.poll(0).done()).anyMatch(done -> !done)) {
        assertThat(ping.once(workload.getLast().address(), 56, 20_000)).isPresent();
        Thread.sleep(10);
      }
    }
    assertThat(failures(sampled.result())).isEmpty();
    assertThat(failures(named.result())).isEmpty();
    assertThat(sampled.result().hosts()).hasSize(2).contains("host2");
    assertThat(named.result().hosts()).containsExactly("host1", "host2");
    assertThat(api.call("getVerification", sampled.id()).path("ok").asBoolean()).isTrue();
  }

  @Test
  @Tag("slow")
  void badInputGetsOneLine() {
    for (String line :
        List.of(
            "verify --sample 0",
            "verify --sample 33",
            "verify host1 --sample 2",
            "verify --timeout 0",
            "verify --timeout 1d",
            "network create weft-verify-0123456789ab-01234567")) {
      assertThat(rig.weft(2, line)).hasLineCount(1);
    }
    assertThat(rig.weft(1, "verify host9")).hasLineCount(1).contains("no host 'host9'");
  }

  @Test
  @Tag("slow")
  void aFirewallRuleIsNamedAndTheDenialIsNotCounted() throws Exception {
    try (var _ = rig.drop(1, "bridge", "tcp dport 8002")) {
      assertThat(rig.weft(1, "verify host1 --timeout 5"))
          .containsSubsequence(
              "FAIL  tcp",
              "host1 -> host1",
              "dropped by 'nft table bridge broken",
              "fix: remove that rule",
              "skip  policy-deny",
              "FAILED: ");
    }
  }

  @Test
  @Tag("slow")
  void lostLargePacketsServicesAndHairpinsAreToldApart() throws Exception {
    try (var _ = rig.drop(1, "ip", "ct status snat");
        var _ = rig.drop(2, "ip", "ct status dnat oifname \"wfb*\"");
        var _ = rig.drop(3, "bridge", "meta length > 1300")) {
      String json = rig.weft(1, "verify --timeout 8 -o json");
      Map<String, String> failed =
          failures(Json.answer(json.getBytes(StandardCharsets.UTF_8), VerifyView.class));
      assertThat(failed)
          .containsOnlyKeys(
              "hairpin host1 host1",
              "service host2 host1",
              "service host2 host2",
              "full-size-packet host1 host3",
              "full-size-packet host2 host3",
              "full-size-packet host3 host1",
              "full-size-packet host3 host2",
              "full-size-packet host3 host3");
      assertThat(failed.get("full-size-packet host1 host3")).contains("MTU");
      assertThat(failed.get("service host2 host1")).contains("DNAT");
    }
  }

  @Test
  @Tag("slow")
  void aDenialFailsIfTheConnectionPassesOrThePathBreaks() throws Exception {
    Run run;
    try (var _ = rig.drop(1, "bridge", SMALL_PACKETS)) {
      run = Run.start(lab.client(1), 10, "host1", "host2");
      run.untilRunning("small-packet");
      new ValidatingClient(lab.client(1))
          .call(
              "applyPolicy",
              "{'name':'leak','network':'%s','select':{},'allow':[{}]}"
                  .formatted(testClient().network()));
    }
    run.untilRunning("policy-deny");
    try (var _ = rig.drop(2, "bridge", "ip protocol tcp")) {
      run.untilRunning("policy-allow");
    }
    Map<String, String> failed = failures(run.result());
    assertThat(failed).hasSize(4);
    assertThat(failed.get("policy-deny host1 host1")).contains("which the policy denies");
    assertThat(failed.get("policy-deny host1 host2")).contains("no connection to", ":8001");
  }

  @Test
  @Tag("slow")
  void aSilentResolverFails() throws Exception {
    Run run;
    try (var _ = rig.drop(1, "bridge", SMALL_PACKETS)) {
      run = Run.start(lab.client(1), 8, "host1");
      run.untilRunning("small-packet");
      lab.sh(
          1,
          """
          for ns in $(find %s/fd -lname 'net:*'); do
            if nsenter --net=$ns ip address | grep -qF ' %s/'; then
              nsenter --net=$ns nft 'table ip t { chain c { type filter hook input priority 0; ip daddr 127.0.0.11 drop; }; }'
            fi
          done
          """
              .formatted(rig.agent(1), testClient().ip()));
    }
    assertThat(failures(run.result())).containsOnlyKeys("dns host1 host1");
  }

  @Test
  @Tag("slow")
  void anAdvertisedSubnetIsAvoided() throws Exception {
    rig.weft(0, "route advertise blue 198.19.0.0/16");
    try {
      assertThat(rig.weft(0, "verify host1 -o json")).doesNotContain("198.18.", "198.19.");
    } finally {
      rig.weft(0, "route withdraw blue 198.19.0.0/16");
    }
  }

  @Test
  @Tag("slow")
  void aKilledCliLeavesNothingEvenWhileACheckHangs(@TempDir Path directory) throws Exception {
    try (var _ = rig.drop(2, "ip", "ct status dnat")) {
      Path out = directory.resolve("out");
      Process cli =
          WeftProcess.start(
              null,
              lab.folder(),
              List.of(),
              List.of("verify", "--timeout", "10m", "--socket", lab.lab().socket(1).toString()),
              out,
              directory.resolve("err"));
      try {
        until("it shows progress", () -> Files.readString(out).contains("...   service "));
        assertThat(lab.client(1).endpoints().endpoints()).hasSize(8);
      } finally {
        cli.destroyForcibly().waitFor();
      }
      nothingIsLeft();
    }
  }

  @Test
  @Tag("slow")
  void aKilledCoordinatorLeavesNothingAndIsThenReportedDown() throws Exception {
    try (var _ = rig.drop(2, "ip", "ct status dnat")) {
      Run.start(lab.client(3), 600).untilRunning("service");
      until("host 3 balances", () -> lab.sh(3, "nft list tables").contains("weft-services"));
      lab.lab().kill(3);
    }
    try {
      until("its endpoints are gone", () -> !lab.sh(3, "ip link").contains("wfe"));
      rig.assertNothingLeft(1, before.get(0));
      rig.assertNothingLeft(2, before.get(1));
      assertThat(rig.weft(1, "verify --sample 2"))
          .contains("host3 is down or unreachable", "policy-deny       4 passed", ", 1 failed\n");
    } finally {
      restart(3);
    }
  }

  @Test
  @Tag("slow")
  void aPeerThatIsKilledDuringTheRunIsNamed() throws Exception {
    Run run;
    try (var _ = rig.drop(2, "ip", "ct status dnat")) {
      run = Run.start(lab.client(1), 60);
      run.untilRunning("service");
      lab.lab().kill(2);
    }
    try {
      assertThat(failures(run.result()).values())
          .isNotEmpty()
          .allMatch(text -> text.contains("host2 is down"));
    } finally {
      restart(2);
    }
  }

  @Test
  @Tag("slow")
  void aPeerThatStallsUntilItIsDeclaredFailedStillPasses() throws Exception {
    Run run;
    try (var _ = rig.drop(2, "ip", "ct status dnat")) {
      run = Run.start(lab.client(1), 120);
      run.untilRunning("service");
      lab.lab().stop(2);
      try {
        until(
            "host 2 is declared failed",
            () -> !run.poll(0).done() && lab.weft(1, "members").out().contains("failed"));
        Thread.sleep(2_000);
      } finally {
        lab.lab().cont(2);
      }
    }
    assertThat(failures(run.result())).isEmpty();
  }

  private void restart(int host) throws Exception {
    lab.lab().start(host);
    lab.untilAllAlive();
    nothingIsLeft();
    rig.weft(0, "verify");
  }

  private EndpointView testClient() {
    return lab.client(1).endpoints().endpoints().stream()
        .filter(e -> e.name().endsWith("-client"))
        .findFirst()
        .orElseThrow();
  }
}
