package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A departed host stays out (INV-SEC-8), and one command gives its place to another. */
@Tag("ci")
final class HostReplacementTest {
  private static final String UP = "weft up 192.0.2.1 --token ";
  private static final String SVID = "test -e /run/weft/identities/db/svid.pem";

  @Test
  void aNewMachineTakesOverFromAFailedWorker() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("replace", 3)) {
      Host admin = hosts.host(1);
      Host old = hosts.host(2);
      Host next = hosts.host(3);
      next.sh("sed -i s/h3/h2/ /etc/weft/weft.yaml");
      admin.sh("weft up");
      String forWorkers = admin.sh("weft token create --role worker --uses 9");
      old.sh(UP + forWorkers);
      String oldId = old.client().status().node().substring(0, 12);
      String manifest =
          "echo 'identities: [{name: db, network: weft, select: {app: db}, hosts: [h2], files: \"999\", lifetime: 24h}]' | weft apply -f -";
      admin.sh(manifest + "; weft node approve h2 --route weft=192.168.77.0/24");
      eventually(() -> old.sh(SVID + " && weft route advertise weft 192.168.77.0/24 --metric 7"));
      eventually(() -> assertThat(admin.sh("weft route ls")).contains("192.168.77.0/24"));

      String replace = UP + admin.sh("weft token create") + " --replace";
      assertRefused(next, replace, oldId, "is alive");
      old.sh("weft down");
      eventually(() -> assertThat(admin.sh("weft members")).containsPattern(oldId + ".*failed"));
      assertRefused(next, UP + forWorkers + " --replace", "admin's consent");

      assertThat(next.sh(UP + forWorkers + " 2>&1")).contains(oldId, "--replace");
      assertRefused(admin, "weft node promote h2", oldId + " (failed", "(alive, at 192.0.2.3");
      next.sh("ip netns add db; weft attach weft --netns db --name db --label app=db");
      eventually(() -> assertThat(next.run("weft status").out()).contains("no certificate for db"));

      assertThat(next.sh(replace + " 2>&1")).contains("replaced host " + oldId);
      next.sh(replace);
      eventually(() -> next.sh(SVID));
      assertThat(next.run("weft status").out()).doesNotContain("no certificate");
      assertThat(next.client().status().role()).isEqualTo("worker");
      eventually(() ->
          assertThat(admin.sh("weft route ls")).containsPattern("192.168.77.0/24 .*h2 .* 7 "));

      old.spawn("agent", "weft agent");
      eventually(() ->
          assertThat(old.run("weft status").out())
              .contains("was removed", "weft up ADDRESS --token TOKEN"));
      assertRefused(old, UP + forWorkers, "was removed", "token was revoked");
      old.sh("weft leave");
    }
  }

  @Test
  @Tag("slow")
  void anAdminThatWasRemovedByMistakeReturnsOnlyWithANewToken() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("readmit", 2)) {
      Host first = hosts.host(1);
      Host second = hosts.host(2);
      String join = first.sh("weft up").lines().toList().getLast();
      second.sh("sed -i /^name/d /etc/weft/weft.yaml; " + join + " --set name=second");
      first.sh("weft identity create db --network weft --select app=db --host second --files 999");

      eventually(() -> assertThat(first.client().status().quorum().caKeyHolders()).hasSize(2));
      String ca = first.client().keys().ca().fingerprint();

      second.partition();
      eventually(() -> assertThat(first.sh("weft node remove second")).contains("rotated the CA"));
      second.heal();
      eventually(
          Duration.ofMinutes(2),
          () ->
              // If the removal itself reached the agent, that has exited, and 'weft up' tells why.
              assertThat(second.run("weft status || weft up 2>&1").out())
                  .contains("was removed", "weft up ADDRESS --token TOKEN --replace"));
      assertThat(second.succeeds("weft network create again")).isFalse();

      second.sh(UP + first.sh("weft token create") + " --replace");
      assertThat(second.client().status().name()).isEqualTo("second");
      eventually(() -> second.sh(SVID + " && weft network create again"));

      eventually(() -> assertThat(first.client().status().quorum().caKeyHolders()).hasSize(2));
      String later = first.client().keys().ca().fingerprint();
      second.sh("weft leave");
      second.sh(UP + first.sh("weft token create"));
      assertThat(List.of(ca, later, first.client().keys().ca().fingerprint()))
          .doesNotHaveDuplicates();
    }
  }
}
