package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.TokenRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Two of three voters are lost; the third goes on, with new hosts and with an old one. */
@Tag("netns")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
final class RegistryRecoveryTest {
  private static AcceptanceLab lab;
  private static Attached kept;

  @BeforeAll
  static void build() throws Exception {
    lab = AcceptanceLab.up(3);
    lab.untilVoters(3);
    lab.createNetwork(1, "blue", "10.32.0.0/16");
    lab.attach(1, "blue", "lost");
    kept = lab.attach(3, "blue", "kept");
  }

  @AfterAll
  static void remove() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  private static Outcome registry(int host, String... args) throws Exception {
    List<String> all = new ArrayList<>(List.of("registry"));
    all.addAll(List.of(args));
    all.addAll(List.of("--config", lab.config(host).toString()));
    return WeftProcess.run(null, lab.folder(), all);
  }

  private static List<String> networks(int host) {
    return lab.client(host).networks().networks().stream().map(NetworkView::name).toList();
  }

  private static Path backup() {
    return lab.folder().resolve("registry.backup");
  }

  @Test
  @Order(1)
  void aBackupIsWrittenOnceForItsOwnerOnlyAndCanBeChecked() throws Exception {
    String file = backup().toString();
    assertThat(lab.weft(2, "registry", "backup", file).code()).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup())))
        .isEqualTo("rw-------");
    Outcome again = lab.weft(2, "registry", "backup", file);
    assertThat(again.code()).isEqualTo(5);
    assertThat(again.errorLines()).singleElement().asString().contains("already exists");

    Outcome shown = WeftProcess.run(null, lab.folder(), List.of("registry", "show", file));
    assertThat(shown.code()).isZero();
    assertThat(shown.out()).contains("lab-" + lab.name()).contains("host1, host2, host3");

    byte[] bytes = Files.readAllBytes(backup());
    bytes[bytes.length / 2] ^= 1;
    Path damaged = Files.write(lab.folder().resolve("damaged.backup"), bytes);
    Outcome refused =
        WeftProcess.run(null, lab.folder(), List.of("registry", "show", damaged.toString()));
    assertThat(refused.code()).isEqualTo(5);
    assertThat(refused.errorLines()).singleElement().asString().contains("is damaged");
  }

  @Test
  @Order(2)
  void aMinorityShowsWhatItKnewAndRefusesWritesAtOnce() throws Exception {
    lab.lab().kill(1);
    lab.lab().kill(2);
    AcceptanceLab.until("host 3 says so", () -> lab.client(3).networks().ageSeconds() > 5);
    assertThat(lab.client(3).networks().stale()).isTrue();
    assertThat(lab.client(3).status().stale()).isTrue();
    Outcome shown = lab.weft(3, "leases");
    assertThat(shown.out()).contains("10.32.");
    assertThat(shown.errorLines())
        .singleElement()
        .asString()
        .contains("this host's last known state");

    Outcome refused = lab.weft(3, "network", "create", "red");
    assertThat(refused.code()).isEqualTo(5);
    assertThat(refused.errorLines())
        .singleElement()
        .asString()
        .as("the immediate refusal; a request that timed out has another message")
        .contains("nothing was changed: the registry has had no quorum for")
        .contains("host1, host2");
  }

  @Test
  @Order(3)
  void aRestoreNeedsAStoppedAgentAndARecoveryNeedsConfirmation() throws Exception {
    Outcome running = registry(3, "restore", backup().toString(), "--yes");
    assertThat(running.code()).isEqualTo(5);
    assertThat(running.errorLines()).singleElement().asString().contains("stop it first");
    lab.lab().kill(3);
    Outcome explained = registry(3, "recover");
    assertThat(explained.code()).isEqualTo(2);
    assertThat(explained.err()).contains("LOST").contains("host1, host2").contains("pass --yes");

    Outcome done = registry(3, "recover", "--yes");
    assertThat(done.err()).doesNotContain("CA KEY IS NOT");
    assertThat(done.code()).as(done.err()).isZero();
    try (var files = Files.list(lab.data(3))) {
      assertThat(files.map(Path::toString)).anyMatch(name -> name.endsWith(".backup"));
    }
    lab.lab().start(3);
    AcceptanceLab.until("host 3 leads", () -> lab.client(3).status().raftRole().equals("leader"));
    lab.createNetwork(3, "red", "10.40.0.0/16");
    assertThat(networks(3)).containsExactly("blue", "red");
    assertThat(lab.client(3).networks().stale()).isFalse();
    assertThat(lab.client(3).endpoints().endpoints())
        .extracting(EndpointView::ip)
        .contains(kept.view().ip());
  }

  @Test
  @Order(4)
  void newHostsTakeThePlaceOfTheLostOnes() throws Exception {
    String address = lab.client(3).status().address();
    for (int host = 1; host <= 2; host++) {
      Files.move(lab.data(host), lab.hostFolder(host).resolve("old"));
      String token = lab.client(3).createToken(new TokenRequest(600_000, 1, null, null)).token();
      try (var namespace = lab.hostNamespace(3)) {
        Outcome joined =
            WeftProcess.run(
                namespace,
                lab.folder(),
                List.of(
                    "join", address, "--token", token, "--config", lab.config(host).toString()));
        assertThat(joined.code()).as(joined.err()).isZero();
      }
      lab.lab().start(host);
    }
    lab.untilVoters(3);
    assertThat(networks(1)).containsExactly("blue", "red");
    Outcome early =
        lab.weft(1, "attach", "red", "--netns", lab.lab().newEndpointNamespace().toString());
    assertThat(early.errorLines())
        .as("a block that seems free may be in use on a host that was lost")
        .singleElement()
        .asString()
        .contains("recovered a short time ago");
  }

  @Test
  @Order(5)
  void anOldVoterThatComesBackWithItsOldDataFollowsTheNewRegistryINVRAFT1() throws Exception {
    lab.lab().kill(2);
    Files.move(lab.data(2), lab.hostFolder(2).resolve("new"));
    Files.move(lab.hostFolder(2).resolve("old"), lab.data(2));
    lab.lab().start(2);
    AcceptanceLab.until("it knows the new registry", () -> networks(2).contains("red"));
    AcceptanceLab.until(
        "it is one of the hosts again",
        () -> {
          try {
            lab.createNetwork(2, "green", "10.41.0.0/16");
          } catch (ApiException e) {
            return String.valueOf(e.getMessage()).contains("already exists");
          }
          return true;
        });
    for (int host = 1; host <= 3; host++) {
      int asked = host;
      AcceptanceLab.until(
          "host " + host + " has them all",
          () -> networks(asked).equals(List.of("blue", "green", "red")));
    }
    assertThat(lab.client(3).endpoints().endpoints())
        .extracting(EndpointView::ip)
        .contains(kept.view().ip());
  }

  @Test
  @Order(6)
  void aBackupBringsAllHostsBackToWhatItHolds() throws Exception {
    lab.lab().kill(3);
    Outcome done = registry(3, "restore", backup().toString(), "--yes");
    assertThat(done.code()).as(done.err()).isZero();
    lab.lab().start(3);
    for (int host = 1; host <= 3; host++) {
      int asked = host;
      AcceptanceLab.until(
          "host " + host + " has the network of the backup only",
          () -> networks(asked).equals(List.of("blue")));
    }
    lab.createNetwork(1, "after", "10.42.0.0/16");
    AcceptanceLab.until("host 3 hears of it", () -> networks(3).contains("after"));
  }
}
