package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.QuickListing;
import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
@ExtendWith(SharedLab.class)
final class QuickListingTest {
  private static AcceptanceLab lab;

  @BeforeAll
  static void useLab(AcceptanceLab shared) throws Exception {
    lab = shared;
    lab.untilAllAlive();
  }

  private static String[] onHost1(String line) {
    return (line + " --socket " + lab.lab().socket(1)).split(" ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"status", "members", "tunnels", "endpoints", "-o json members", "status -o json"})
  void printsWhatTheFullCommandPrints(String line) throws Exception {
    // Round trips and counters can change between the two calls.
    AcceptanceLab.until(
        "the outputs agree",
        () -> {
          var full = new StringWriter();
          assertThat(WeftMain.run(new PrintWriter(full), new PrintWriter(full), onHost1(line)))
              .isZero();
          return QuickListing.run(onHost1(line)).equals(Optional.of(full.toString()));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"members -q", "members -o yaml", "members status", "networks", "-o json"})
  void leavesOtherArgumentsToTheFullCommand(String line) {
    assertThat(QuickListing.run(onHost1(line))).isEmpty();
  }

  @Test
  void leavesErrorsToTheFullCommand() {
    assertThat(QuickListing.run("members", "--socket", lab.lab().socket(1) + ".missing")).isEmpty();
  }
}
