package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Declares identities and connection limits on a real cluster. */
@Tag("ci")
@Tag("netns")
@SharedLab.Use
final class IdentityCommandTest {
  @Test
  void anIdentityIsCountedExplainedExportedAndAudited(AcceptanceLab lab) throws Exception {
    lab.createNetwork(1, "spiffe", "10.193.0.0/20");
    lab.untilAllPing(
        List.of(
            lab.attach(1, "spiffe", "named", Map.of("app", "ledger")),
            lab.attach(2, "spiffe", "stray", Map.of("app", "ledger"))));
    AcceptanceLab.until(
        "host3 knows both endpoints",
        () -> weft(lab, 0, "endpoints -q -f network=spiffe").lines().count() == 2);

    String create = "identity create ledger --network spiffe --select app=ledger --host ";
    assertThat(weft(lab, 2, create + "nobody")).hasLineCount(1).contains("no host 'nobody'");
    assertThat(weft(lab, 2, create + "host1 --lifetime 1s")).hasLineCount(1).contains("10s");
    assertThat(weft(lab, 2, create + "host1 --files postgres")).hasLineCount(1).contains("UID");
    assertThat(weft(lab, 0, create + "host1"))
        .containsPattern("spiffe://\\S+/ledger")
        .contains("matches 2 endpoints", "stray on host2 gets no certificate");
    assertThat(weft(lab, 5, create + "host2")).hasLineCount(1).contains("--replace");
    assertThat(weft(lab, 0, "explain named stray"))
        .containsPattern("on host1\\), identity spiffe://\\S+/ledger")
        .contains("not identity ledger, which does not name host host2");

    assertThat(weft(lab, 0, create + "host1,host2 --lifetime 1h --replace"))
        .doesNotContain("no certificate");
    assertThat(weft(lab, 0, "identities -q -f network=spiffe")).isEqualTo("ledger\n");
    assertThat(weft(lab, 0, "identity inspect ledger"))
        .contains("lifetimeMillis: 3600000", lab.client(2).status().node());
    assertThat(lab.client(3).get("/v1/registry/changes", JsonNode.class).findValues("identity"))
        .anyMatch(identity -> identity.path("name").asString().equals("ledger"));
    assertThat(weft(lab, 0, "export"))
        .containsSubsequence("identities:", "name: ledger", "hosts: [host1, host2]", "lifetime: ");

    Path manifest = lab.folder().resolve("identities.yaml");
    Files.writeString(
        manifest,
        "identities: [{name: ledger, network: spiffe, select: {app: ledger}, hosts: host2}]");
    assertThat(weft(lab, 1, "diff -f " + manifest)).contains("named on host1 gets no certificate");
    assertThat(weft(lab, 0, "apply -f " + manifest)).contains("identity ledger updated");

    assertThat(weft(lab, 0, "identity rm ledger")).contains("is removed");
    assertThat(weft(lab, 1, "identity rm ledger")).hasLineCount(1).contains("no identity");
    Path audit = lab.data(2).resolve("audit.log");
    AcceptanceLab.until(
        "the removal is audited",
        () -> Files.readString(audit).contains("workload-identity-removed"));
    assertThat(audit).content().contains("workload-identity-declared", "app=ledger");
  }

  @Test
  void aConnectionLimitSurvivesOtherUpdatesUntilItIsReset(AcceptanceLab lab) throws Exception {
    lab.createNetwork(3, "capped", "10.193.16.0/20");
    String create = "service create capped --network capped --select app=capped --port 80";
    assertThat(weft(lab, 2, create + " --max-connections 65536")).contains("from 0 to 65535");
    weft(lab, 0, create + " --max-connections 7");
    weft(lab, 0, "service update capped --max-fails 3");
    assertThat(weft(lab, 0, "service inspect capped")).contains("maxConnections: 7");
    assertThat(weft(lab, 0, "export")).contains("max-connections: 7");
    weft(lab, 0, "service update capped --max-connections 0");
    assertThat(weft(lab, 0, "service inspect capped")).doesNotContain("maxConnections");
    weft(lab, 0, "service rm capped");
  }

  private static String weft(AcceptanceLab lab, int code, String line) throws Exception {
    var outcome = lab.weft(3, line.split(" ", -1));
    assertThat(outcome.code()).as("%s: %s%s", line, outcome.out(), outcome.err()).isEqualTo(code);
    return outcome.out() + outcome.err();
  }
}
