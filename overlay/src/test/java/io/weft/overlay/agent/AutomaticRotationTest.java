package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.identity.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expiry and revocation replace certificates and keys without an operator. */
class AutomaticRotationTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(61, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void afterDays(int days) {
    world.hosts.values().forEach(host -> host.clockAhead = Duration.ofDays(days));
    world.run(20_000);
  }

  private boolean caReplaced() {
    return world.live().stream().noneMatch(h -> h.identity.believes(Keys.CA.fingerprint()));
  }

  private void revoke(int host) {
    world.get(host).crash();
    world.submit(1, new HostCommands.RevokeHost(world.get(host).id));
  }

  private void untilRotated() {
    world.until(
        "nothing is pending",
        () -> world.live().stream().noneMatch(h -> h.problems().contains("rotation-pending")));
    world.run(2_000);
    assertThat(world.live()).noneMatch(h -> h.savedKeys.has(1));
  }

  @Test
  void aCertificateIsRenewedEarlyOrElseWarnedAbout() {
    SimHost host = world.grown(2).get(2);
    afterDays(1_200);
    assertThat(world.live()).noneMatch(h -> h.saw("certificate-renewed"));
    world.network.cut(2);
    afterDays(1_700);
    assertThat(world.get(1).saw("certificate-renewed")).isTrue();
    assertThat(host.problems()).contains("certificate-expiring");
    world.network.heal();
    world.until("it renews", () -> host.saw("certificate-renewed"));
    assertThat(host.problems()).doesNotContain("certificate-expiring");
  }

  @Test
  void theCaIsWarnedAboutAndThenRotated() {
    world.grown(2);
    afterDays(3_400);
    assertThat(world.live()).allMatch(h -> h.problems().contains("ca-expiring"));
    assertThat(caReplaced()).isFalse();
    afterDays(3_600);
    assertThat(caReplaced()).isTrue();
    assertThat(world.live()).noneMatch(h -> h.problems().contains("ca-expiring"));
    assertThat(world.get(2).identity.certificate().getNotBefore())
        .isEqualTo(Keys.CA.certificate().getNotBefore());
  }

  @Test
  void revokingANonVoterKeepsTheCa() {
    world.grown(3).joined(4, 1);
    revoke(4);
    untilRotated();
    assertThat(caReplaced()).isFalse();
  }

  @Test
  void anUpgradeWarnsOfARevocationThatLevel1DidNotTrack() {
    SimHost voter = world.foundedAt(1).get(1);
    NodeId former = Keys.identity(2).id();
    world.commit(1, new HostCommands.RegisterHost(former, "host-2"));
    world.commit(1, new HostCommands.RevokeHost(former));
    voter.featureLevel = FeatureLevel.SUPPORTED;
    voter.restart();
    world.until("the level is raised", () -> voter.registry().featureLevel() == voter.featureLevel);
    world.run(20_000);
    assertThat(voter.problems()).contains("rotation-pending");
  }

  @Test
  void revokingAVoterRotatesTheCaOnceAllHostsAreBack() {
    world.grown(4).run(5_000);
    world.get(4).crash();
    world.run(15_000);
    revoke(3);
    world.until("the gossip key is replaced", () -> !world.get(1).savedKeys.has(1));
    assertThat(world.get(1).problems()).contains("rotation-pending");
    world.get(4).restart();
    untilRotated();
    assertThat(caReplaced()).isTrue();
    assertThat(world.live()).noneMatch(h -> h.savedKeys.has(2));
  }
}
