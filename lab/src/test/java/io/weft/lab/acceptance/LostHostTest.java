package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.RecoveryRequest;
import io.weft.node.api.view.RecoveryStatusView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.VotersRequest;
import io.weft.node.api.view.WarningView;
import io.weft.node.backup.Backup;
import io.weft.node.datadir.HostFiles;
import io.weft.node.table.StatusTable;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster outlives its only voter, with or without a copy of the CA key. */
@Tag("netns")
final class LostHostTest {
  @Test
  @Tag("ci")
  void theSecondOfTwoHostsRecoversWithOneCommandAndAdmitsAReplacement() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(2)) {
      untilHolders(lab, 2, "host1", "host2");
      assertThat(StatusTable.of(lab.client(2).status(), List.of()))
          .contains("0 host failures, or 1 with 'weft registry recover' (CA key on host1, host2)");
      lab.createNetwork(1, "blue", "10.32.0.0/16");
      Attached kept = lab.attach(2, "blue", "kept");
      String ca = lab.client(2).keys().ca().fingerprint();
      assertThatThrownBy(() -> request(lab, 2, new RecoveryRequest(false, false)))
          .hasMessageContaining("has a quorum");

      lab.lab().kill(1);
      assertThatThrownBy(() -> request(lab, 2, new RecoveryRequest(true, true)))
          .hasMessageContaining("this host has the CA key");
      succeeds(lab.weft(2, "registry", "recover", "--yes"));

      replaceFirstHost(lab);
      assertThat(lab.client(1).keys().ca().fingerprint()).isEqualTo(ca);
      untilHolders(lab, 1, "host1", "host2");
      assertThat(lab.client(2).endpoints().endpoints())
          .extracting(EndpointView::ip)
          .containsExactly(kept.view().ip());
      awaitBackup(lab, backup -> backup.state().recoveryEpoch() > 0);
    }
  }

  @Test
  @Tag("slow")
  void aClusterWithoutItsCaKeyGetsANewCaThatEachHostMustAccept() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(3)) {
      lab.untilVoters(3);
      lab.createNetwork(1, "blue", "10.32.0.0/16");
      List<Attached> endpoints = List.of(lab.attach(2, "blue", "a"), lab.attach(3, "blue", "b"));
      lab.client(1).setVoters(new VotersRequest(List.of("host1"), null, null));
      lab.untilVoters(1);
      untilHolders(lab, 2, "host1");
      assertThat(warnings(lab)).contains("ca-key-single-copy");
      assertThatThrownBy(() -> request(lab, 2, new RecoveryRequest(true, true)))
          .hasMessageContaining("a live host that has it (host1)");
      String lost = lab.client(2).keys().ca().fingerprint();
      lab.lab().kill(1);
      untilHolders(lab, 2);

      Outcome dryRun = lab.weft(2, "registry", "recover");
      assertThat(dryRun.code()).isEqualTo(2);
      assertThat(dryRun.err()).contains("--new-ca", "pass --yes");
      assertThat(lab.client(2).status().raftRole()).isEqualTo("client");
      succeeds(lab.offline(2, "registry", "recover", "--yes")); // finds the agent by --config
      assertThat(warnings(lab)).contains("ca-key-missing");

      succeeds(lab.weft(2, "registry", "recover", "--new-ca", "--yes"));
      String ca = lab.client(2).keys().ca().fingerprint();
      assertThat(ca).isNotEqualTo(lost);
      assertThat(warnings(lab)).doesNotContain("ca-key-missing");
      lab.client(2).revokeNode("host1");
      lab.createNetwork(2, "red", "10.40.0.0/16");
      assertThat(lab.client(3).networks().networks()).hasSize(1);
      assertThat(lab.client(3).keys().ca().fingerprint()).isEqualTo(lost);

      lab.lab().kill(3);
      succeeds(
          lab.offline(
              3, "join", lab.client(2).status().address(), "--renew", "--token", token(lab)));
      lab.lab().start(3);
      assertThat(lab.weft(2, "voters").out()).contains("set manually: host2");
      untilHolders(lab, 3, "host2");
      succeeds(lab.weft(2, "voters", "auto"));
      untilHolders(lab, 3, "host2", "host3");
      lab.untilAllPing(endpoints);
      replaceFirstHost(lab);
      untilHolders(lab, 1, "host1", "host2", "host3");
      AcceptanceLab.until("all is well", () -> warnings(lab).isEmpty());
      assertThat(lab.client(1).keys().ca().fingerprint()).isEqualTo(ca);

      Path automatic = awaitBackup(lab, backup -> backup.head().caFingerprint().equals(ca));
      lab.lab().kill(2);
      succeeds(lab.offline(2, "registry", "restore", automatic.toString(), "--yes"));
    }
  }

  @Test
  @Tag("slow")
  void backupsOutlastAFullDiskAndTheFirstHostOutlastsTheStandby() throws Exception {
    new Prerequisite("disks")
        .require("root".equals(System.getProperty("user.name")), "mounting a tmpfs needs root");
    try (AcceptanceLab lab = AcceptanceLab.up(2)) {
      untilHolders(lab, 1, "host1", "host2");
      lab.lab().kill(2);
      Path backups = Files.createDirectories(lab.data(2).resolve("backups"));
      lab.sh(2, "mount -t tmpfs -o size=20m tmpfs " + backups);
      try {
        lab.lab().start(2);
        Path earlier = awaitBackup(lab, _ -> true);
        Path filler = backups.resolve("filler");
        assertThatThrownBy(() -> Files.write(filler, new byte[21 << 20]))
            .isInstanceOf(IOException.class);
        untilHolders(lab, 1, "host1", "host2");
        String ca = lab.client(1).rotateCa().fingerprint();
        AcceptanceLab.until("it warns", () -> warnings(lab).contains("backup-failed"));
        assertThat(newestBackup(lab)).contains(earlier);

        Files.delete(filler);
        AcceptanceLab.until("it recovers", () -> !warnings(lab).contains("backup-failed"));
        awaitBackup(lab, backup -> backup.head().caFingerprint().equals(ca));
      } finally {
        lab.sh(2, "umount --lazy " + backups);
      }
      lab.lab().kill(2);
      Outcome revoked = lab.weft(1, "node", "revoke", "host2");
      succeeds(revoked);
      assertThat(revoked.out()).contains("rotated the CA");
    }
  }

  private static void request(AcceptanceLab lab, int host, RecoveryRequest request) {
    lab.client(host).call("POST", "/v1/registry/recovery", request, RecoveryStatusView.class);
  }

  private static void succeeds(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
  }

  private static String token(AcceptanceLab lab) {
    return lab.client(2).createToken(new TokenRequest(600_000, 1, null, null)).token();
  }

  private static void replaceFirstHost(AcceptanceLab lab) throws Exception {
    HostFiles.deleteTree(lab.data(1));
    succeeds(lab.offline(1, "join", lab.client(2).status().address(), "--token", token(lab)));
    lab.lab().start(1);
    AcceptanceLab.until(
        "it has the registry", () -> lab.client(1).status().state().equals("alive"));
  }

  private static void untilHolders(AcceptanceLab lab, int observer, String... names)
      throws Exception {
    AcceptanceLab.until(
        "the CA key is on " + List.of(names),
        () -> lab.client(observer).status().quorum().caKeyHolders().equals(List.of(names)));
  }

  private static List<String> warnings(AcceptanceLab lab) {
    return lab.client(2).status().warnings().stream().map(WarningView::code).toList();
  }

  private static Path awaitBackup(AcceptanceLab lab, Predicate<Backup> wanted) throws Exception {
    AcceptanceLab.until(
        "host 2 has written the backup",
        () -> {
          Optional<Path> newest = newestBackup(lab);
          return newest.isPresent() && wanted.test(Backup.read(newest.get()));
        });
    return newestBackup(lab).orElseThrow();
  }

  private static Optional<Path> newestBackup(AcceptanceLab lab) throws IOException {
    Path directory = lab.data(2).resolve("backups");
    if (!Files.exists(directory)) {
      return Optional.empty();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(".backup"))
          .max(Comparator.naturalOrder());
    }
  }
}
