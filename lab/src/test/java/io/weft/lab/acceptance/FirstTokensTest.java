package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.TokenStatusView;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tokens that the first host's {@code weft up} creates. */
@Tag("ci")
final class FirstTokensTest {
  /** Runs {@code weft up} as systemd does, with a variable that names its output. */
  private static final String INTO_JOURNAL =
      "touch /run/journal; JOURNAL_STREAM=$(stat -c %d:%i /run/journal) weft up &>/run/journal; cat /run/journal";

  @Test
  void theAdminTokenMakesThreeVotersAndReachesNoLog() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("first-tokens", 4)) {
      Host first = hosts.host(1);
      first.spawn("up", "weft up --foreground");
      until("the cluster exists", () -> first.log("up").contains("Weft is up"));
      String token = first.sh("cat /var/lib/weft/join-token");
      assertThat(List.of(first.log("up"), first.sh(INTO_JOURNAL)))
          .allSatisfy(log ->
              assertThat(log)
                  .contains("/var/lib/weft/join-token")
                  .doesNotContain(token, "WEFT_TOKEN"));

      String admin = first.sh("weft up").lines().toList().getLast();
      assertThat(admin).endsWith(token);
      hosts.host(2).sh(admin);
      hosts.host(3).sh(admin);
      assertThat(hosts.host(4).run(admin).err()).contains("used up", "weft token create");

      String repeated = first.sh("weft up 2>&1");
      assertThat(repeated).doesNotContain("--token");
      hosts.host(4).sh(repeated.lines().toList().getLast());
      assertThat(hosts.host(4).client().status().role()).isEqualTo("worker");
      assertThat(first.client().tokens().tokens())
          .extracting(TokenStatusView::role)
          .containsExactlyInAnyOrder("admin", "worker");
      until("three hosts vote", () -> first.sh("weft status").contains("3 of 3 voters"));
    }
  }
}
