package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.RemoteListing;
import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
@SharedLab.Use
final class RemoteListingTest {
  private static AcceptanceLab lab;

  @BeforeAll
  static void useLab(AcceptanceLab shared) throws Exception {
    lab = shared;
    lab.untilAllAlive();
  }

  private static String[] onHost1(String line) {
    return (line + " --socket " + lab.lab().socket(1)).split(" ");
  }

  private static Optional<String> inAgent(String... args) {
    var out = new StringWriter();
    var err = new StringWriter();
    return RemoteListing.run(new PrintWriter(out), new PrintWriter(err), args)
        ? Optional.of(out + "stderr: " + err)
        : Optional.empty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status",
        "members",
        "peers",
        "voters",
        "tunnels",
        "endpoints",
        "leases --local",
        "network ls",
        "service list",
        "policies",
        "route ls",
        "dns ls",
        "identity ls",
        "token ls",
        "node ls -q",
        "-o json members",
        "status -o json",
        "networks -o yaml",
        "members -f name=host2",
        "members inspect host1",
        "leases -f network=labb"
      })
  void printsWhatTheClientWouldPrint(String line) throws Exception {
    // Round trips and counters can change between the two calls.
    AcceptanceLab.until(
        "the outputs agree",
        () -> {
          var out = new StringWriter();
          var err = new StringWriter();
          assertThat(WeftMain.run(new PrintWriter(out), new PrintWriter(err), onHost1(line)))
              .as("%s", err)
              .isZero();
          return inAgent(onHost1(line)).equals(Optional.of(out + "stderr: " + err));
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "members -qw",
        "members ls --watch",
        "members --help",
        "-V members",
        "members status",
        "networks --typo",
        "network inspect missing",
        "keys rotate --tunnels",
        "-o json"
      })
  void leavesStreamsHelpErrorsAndWritesToTheClient(String line) {
    assertThat(inAgent(onHost1(line))).isEmpty();
  }

  @Test
  void theLastSocketFlagWins() {
    String good = "--socket=" + lab.lab().socket(1);
    assertThat(inAgent(good + ".missing", "members", good)).isPresent();
    assertThat(inAgent(good, "members", good + ".missing")).isEmpty();
  }
}
