package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabNetwork;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Requests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data directories of real agents are copied, moved and restored (INV-IPAM-1). */
@Tag("netns")
final class CopiedHostTest {
  private AcceptanceLab lab;
  private BareHost spare;
  private Attached first;
  private Attached second;

  @BeforeEach
  void build() throws Exception {
    lab = AcceptanceLab.up(2);
    spare = new BareHost(lab, 3);
    spare.configure(
        "host2", lab.client(1).status().cluster(), LabNetwork.address(3).getHostAddress(), "");
    lab.createNetwork(1, "blue", "10.32.0.0/16");
    first = lab.attach(1, "blue", "first");
    second = lab.attach(2, "blue", "second");
    lab.untilAllPing(List.of(first, second));
  }

  @AfterEach
  void remove() throws Exception {
    if (spare != null) {
      spare.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  private void copy(Path from, Path to) throws Exception {
    List<String> command =
        List.of("sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", from.toString(), to.toString());
    // A running agent may rename a file during the copy.
    AcceptanceLab.until(
        "the copy succeeds", () -> WeftProcess.runCommand(null, lab.folder(), command).code() == 0);
  }

  private static void assertRefused(Outcome start, String... words) {
    assertThat(start.code()).as(start.err()).isEqualTo(5);
    assertThat(start.errorLines()).singleElement().asString().contains(words);
  }

  private Attached attachOnSpare() throws Exception {
    Path netns = lab.lab().newEndpointNamespace();
    return new Attached(
        3,
        spare
            .client()
            .attach(Requests.attach("blue", netns.toString(), null, "moved", new TreeMap<>())),
        netns);
  }

  @Test
  @Tag("ci")
  void aCopyIsRefusedWhileTheOriginalRunsIsPartitionedOrIsDown() throws Exception {
    copy(lab.data(2), spare.data());
    assertRefused(spare.weft("agent"), "weft join", "weft node adopt");
    assertThat(lab.eventsAbout(2, 2)).contains("identity-check");
    lab.untilAllPing(List.of(first, second));

    lab.lab().loss(2, 100);
    assertRefused(spare.weft("agent"), "may still be running");
    lab.lab().loss(2, 0);
    lab.lab().terminate(2);
    assertRefused(spare.weft("agent"), "may still be running");
    lab.untilAllPing(List.of(first, second));
  }

  @Test
  @Tag("slow")
  void theOnlyVoterMovesAndItsOldMachineIsFenced() throws Exception {
    lab.lab().terminate(1);
    copy(lab.data(1), spare.data());
    spare.startAgent();
    Attached moved = attachOnSpare();
    lab.untilAllPing(List.of(moved, second));

    assertRefused(lab.offline(1, "agent"), "has moved to another machine");
    lab.untilAllPing(List.of(moved, second));
    lab.createNetwork(2, "green", "10.33.0.0/16");
  }

  @Test
  @Tag("slow")
  void theDiskOfACrashedHostIsAdopted() throws Exception {
    lab.lab().kill(2);
    copy(lab.data(2), spare.data());
    assertThat(spare.weft("node", "adopt").code()).isZero();
    spare.startAgent();
    lab.untilAllPing(List.of(first, attachOnSpare()));
  }

  @Test
  @Tag("slow")
  void aRestoredHostCatchesUpAndARestoredOnlyVoterAsksForRecovery() throws Exception {
    copy(lab.data(1), lab.folder().resolve("snapshot1"));
    copy(lab.data(2), lab.folder().resolve("snapshot2"));
    lab.createNetwork(1, "green", "10.33.0.0/16");
    Attached forgotten = lab.attach(2, "blue", "forgotten");
    lab.lab().terminate(2);
    copy(lab.folder().resolve("snapshot2"), lab.data(2));
    lab.lab().start(2);
    try (NetworkNamespace namespace = NetworkNamespace.open(forgotten.netns())) {
      assertThat(namespace.call(() -> Files.readString(Path.of("/proc/thread-self/net/dev"))))
          .doesNotContain("weft0");
    }
    lab.untilAllPing(List.of(first, second, lab.attach(2, "blue", "later")));

    lab.lab().terminate(1);
    copy(lab.folder().resolve("snapshot1"), lab.data(1));
    assertRefused(lab.offline(1, "agent"), "weft registry recover");
    assertThat(lab.offline(1, "registry", "recover", "--yes").code()).isZero();
    lab.lab().start(1);
    AcceptanceLab.until("host 2 follows", () -> lab.client(2).networks().networks().size() == 1);
    lab.untilAllPing(List.of(second, lab.attach(1, "blue", "recovered")));
  }
}
