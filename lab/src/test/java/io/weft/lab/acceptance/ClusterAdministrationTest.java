package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.registry.state.FeatureLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator's commands, through the launcher. Host 1 is the only voter. */
@Tag("ci")
final class ClusterAdministrationTest {
  @Test
  void anAdminThatDoesNotVoteFinishesAnUpgradeAndRevokesAWorker() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("administration", 3)) {
      Host voter = hosts.host(1);
      Host admin = hosts.host(2);
      Host worker = hosts.host(3);
      String up =
          voter
              .sh("weft up --set maxFeatureLevel=%d 2>/run/up.notes".formatted(FeatureLevel.OLDEST))
              .strip();
      assertThat(up.lines().filter(line -> line.contains("weft up")))
          .containsExactly(up.lines().toList().getLast());
      admin.sh(up.lines().toList().getLast());
      worker.sh(voter.sh("grep WEFT_TOKEN= /run/up.notes"));
      voter.sh("weft token revoke " + up.substring(up.lastIndexOf(' ') + 1));
      assertThat(voter.client().tokens().tokens())
          .hasSize(2)
          .allMatch(token -> token.state().equals("revoked"));
      assertThat(admin.client().status().role()).isEqualTo("admin");
      assertThat(worker.client().status().role()).isEqualTo("worker");

      assertThat(admin.sh("weft status")).contains("will rise to level");

      String held = "held at level " + FeatureLevel.OLDEST;
      assertThat(admin.sh("weft restart --hold-level")).contains(held);
      assertThat(voter.sh("weft restart --release-level")).contains("will rise to level");
      until("only the hold is left", () -> voter.sh("weft status").contains("to upgrade: h2)"));
      assertThat(admin.sh("weft status")).contains(held);
      admin.sh("weft restart --release-level");
      until(
          "the level rises",
          () -> admin.client().status().featureLevel() == FeatureLevel.SUPPORTED);

      assertThat(worker.run("weft node revoke h2").code())
          .isEqualTo(ErrorKind.NOT_PERMITTED.exitCode());
      admin.sh("weft voters auto");
      String rotation = admin.sh("weft ca rotate -o json");
      until("the new CA signs", () -> rotation.contains(voter.client().keys().ca().fingerprint()));
      assertThat(admin.sh("weft node revoke h3")).contains("revoked");
      voter.sh("grep RevokeHost /var/lib/weft/audit.log | grep -w h2");
    }
  }
}
