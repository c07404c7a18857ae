package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.filter.PortFilters;
import io.weft.lab.Families;
import io.weft.lab.Lab;
import io.weft.lab.LabNetwork;
import io.weft.lab.PingLoop;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.node.testing.Netns;
import io.weft.node.testing.Requests;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.testing.Prerequisite;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Upgrades a cluster of 0.1.0, whose launcher WEFT_FIRST_RELEASE names, host by host. */
@Tag("netns")
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ReleasedUpgradeTest {
  private static final String LAUNCHER = System.getenv().getOrDefault("WEFT_FIRST_RELEASE", "");
  private static final List<Attached> ENDPOINTS = new ArrayList<>();

  private static AcceptanceLab lab;
  private static Lab releasedLab;
  private static Attached guarded;
  private static PingLoop intruder;

  @BeforeAll
  static void startReleasedCluster() throws Exception {
    new Prerequisite("released")
        .require(!LAUNCHER.isEmpty(), "set WEFT_FIRST_RELEASE to the launcher of 0.1.0");
    AgentProgram program = AgentProgram.ofLauncher(Path.of(LAUNCHER));
    lab = AcceptanceLab.up(3, Families.DUAL, program);
    releasedLab = lab.lab().running(program);
    lab.untilVoters(3);
    lab.createNetwork(1, "blue", "10.32.0.0/16");
    for (int host = 1; host <= 3; host++) {
      ENDPOINTS.add(lab.attach(host, "blue", "e" + host));
    }
    lab.client(1)
        .applyPolicy(
            Requests.policy(
                "db",
                "blue",
                new TreeMap<>(Map.of("app", "db")),
                List.of(new PolicyRuleView(null, ENDPOINTS.get(1).view().ip() + "/32", null))));
    guarded = lab.attach(1, "blue", "db", Map.of("app", "db"));
    try (NetworkNamespace from = NetworkNamespace.open(ENDPOINTS.getFirst().netns())) {
      intruder = new PingLoop(from, guarded.address());
    }
    lab.untilAllPing(ENDPOINTS);
    succeeds(released(3, "registry", "backup", backup(), "--socket=" + lab.lab().socket(3)));
  }

  @AfterAll
  static void remove() throws Exception {
    if (intruder != null) {
      intruder.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  @Order(1)
  void hostsUpgradeAndRollBackUnderTraffic() throws Exception {
    List<Integer> devices = vxlanDevices(1);

    restart(1, lab.lab());
    lab.createNetwork(1, "mixed", "10.33.0.0/16");
    ENDPOINTS.add(lab.attach(1, "mixed", "m1"));
    ENDPOINTS.add(lab.attach(2, "mixed", "m2"));
    lab.untilAllPing(ENDPOINTS);

    restart(1, releasedLab);
    assertThat(vxlanDevices(1)).as("kept by both handovers").containsAll(devices);
    assertThat(log(1)).doesNotContain("registry-copy-damaged");
    assertThat(networks(1)).containsExactly("blue", "mixed");

    restart(1, lab.lab());
    restart(2, lab.lab());
  }

  @Test
  @Order(2)
  void newFeaturesNameTheHostToUpgrade() throws Exception {
    Outcome gated = lab.weft(1, "network", "create", "back", "--internal");
    assertThat(gated.code()).isEqualTo(5);
    assertThat(gated.err()).contains("requires feature level 2", "on host3");
    assertThat(lab.weft(1, "status").out())
        .contains("1 (this host supports %d; to upgrade: host3)".formatted(FeatureLevel.SUPPORTED));
    assertThat(lab.weft(1, "explain", "e3", "e3").out()).contains("fix: upgrade host3");
  }

  @Test
  @Order(3)
  void aReleasedHostThatReturnsIsRefusedUntilItIsUpgraded() throws Exception {
    lab.lab().terminate(3);
    lab.untilState(1, 3, "failed");
    try (PingLoop pings = pingsAvoiding(3)) {
      succeeds(lab.weft(1, "node", "remove", "host3"));
      awaitLevel3(1, 2);
      assertThat(pings.end().lost()).as("lost while the level rose").isZero();
    }
    succeeds(lab.weft(1, "network", "create", "back", "--internal"));

    releasedLab.start(3);
    until(
        "host 3 is refused",
        () ->
            lab.eventsAbout(1, 3).contains("host-outdated")
                && lab.eventsAbout(2, 3).contains("host-outdated"));
    assertThat(networks(3)).containsExactly("blue", "mixed");

    restart(3, lab.lab());
    awaitLevel3(3);
    assertThat(lab.client(3).networks().networks())
        .extracting(NetworkView::kind)
        .containsExactly("internal", "overlay", "overlay");
  }

  @Test
  @Order(4)
  void theReleasedBuildCanNeitherJoinNorOpenAnUpgradedDataDirectory() throws Exception {
    try (BareHost joiner = new BareHost(lab, 4)) {
      joiner.configure("bare4", "lab-" + lab.name(), LabNetwork.address(4).getHostAddress(), "");
      String token = lab.client(1).createToken(new TokenRequest(600_000, 1, null, null)).token();
      Outcome join =
          WeftProcess.runCommand(
              joiner.namespace(),
              lab.folder(),
              List.of(
                  LAUNCHER,
                  "join",
                  lab.client(1).status().address(),
                  "--token",
                  token,
                  "--config=" + joiner.config()));
      assertThat(join.code()).isEqualTo(5);
      assertThat(join.err()).contains("feature level " + FeatureLevel.SUPPORTED, "upgrade Weft");
    }

    lab.lab().terminate(1);
    byte[] registry = Files.readAllBytes(lab.data(1).resolve("registry"));
    Outcome downgrade = released(1, "agent", "--config=" + lab.config(1));
    assertThat(downgrade.code()).isEqualTo(5);
    assertThat(downgrade.err()).contains("generation holds no number");
    assertThat(lab.data(1).resolve("registry")).hasBinaryContent(registry);
  }

  @Test
  @Order(5)
  void aReleasedBackupIsRestoredAndTheLevelRisesAgain() throws Exception {
    lab.lab().terminate(1);
    succeeds(
        WeftProcess.run(
            null,
            lab.folder(),
            List.of("registry", "restore", backup(), "--yes", "--config=" + lab.config(1))));
    lab.lab().start(1);
    for (int host : List.of(1, 2, 3)) {
      until("host " + host + " has the backup", () -> networks(host).equals(List.of("blue")));
      awaitLevel3(host);
      assertThat(log(host)).doesNotContain("registry-diverged");
    }
    lab.untilAllPing(ENDPOINTS.subList(0, 3));
  }

  @Test
  @Order(6)
  void aReleasedPolicyMovedToTheHostAndWasNeverOpen() throws Exception {
    until("the host denies", () -> lab.client(1).policies().denied().getOrDefault("db", 0L) > 0);
    intruder.close();
    try (NetworkNamespace inside = NetworkNamespace.open(guarded.netns());
        Kernel kernel = LinuxKernel.open(inside)) {
      assertThat(Netns.receivedEchoes(inside)).isZero();
      assertThat(PortFilters.revision(kernel, new LocalPort(guarded.view().id()))).isNegative();
    }
    lab.untilAllPing(List.of(ENDPOINTS.get(1), guarded));
  }

  @Test
  @Order(7)
  @Tag("slow")
  void upgradingTheLastHostRaisesTheLevel() throws Exception {
    lab.close();
    ENDPOINTS.clear();
    startReleasedCluster();
    restart(1, lab.lab());
    restart(2, lab.lab());
    assertThat(lab.client(1).status().featureLevel()).isEqualTo(1);
    try (PingLoop pings = pingsAvoiding(3)) {
      restart(3, lab.lab());
      awaitLevel3(1, 2, 3);
      assertThat(pings.end().lost()).as("lost while the level rose").isZero();
    }
  }

  /**
   * Pings between the other two hosts: an encryptor drops packets while another build takes over.
   */
  private static PingLoop pingsAvoiding(int host) {
    try (NetworkNamespace from = NetworkNamespace.open(ENDPOINTS.get(host % 3).netns())) {
      return new PingLoop(from, ENDPOINTS.get((host + 1) % 3).address());
    }
  }

  private static void restart(int host, Lab build) throws Exception {
    try (PingLoop pings = pingsAvoiding(host)) {
      build.terminate(host);
      build.start(host);
      lab.untilAllAlive();
      lab.untilVoters(3);
      lab.untilAllPing(ENDPOINTS);
      assertThat(pings.end().lost()).as("lost while host %d restarted", host).isZero();
    }
  }

  /** Their indexes, which change if an encryptor is replaced without a handover. */
  private static List<Integer> vxlanDevices(int host) {
    try (NetworkNamespace namespace = lab.hostNamespace(host);
        Kernel kernel = LinuxKernel.open(namespace)) {
      return kernel.links().stream()
          .filter(link -> link.vxlan() != null)
          .map(LinkState::index)
          .toList();
    }
  }

  private static void awaitLevel3(int... hosts) throws Exception {
    for (int host : hosts) {
      until(
          "host " + host + " is at the current level",
          () -> lab.client(host).status().featureLevel() == FeatureLevel.SUPPORTED);
    }
  }

  private static Outcome released(int host, String... args) throws Exception {
    List<String> command = new ArrayList<>(List.of(args));
    command.addFirst(LAUNCHER);
    try (NetworkNamespace namespace = lab.hostNamespace(host)) {
      return WeftProcess.runCommand(namespace, lab.folder(), command);
    }
  }

  private static void succeeds(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
  }

  private static List<String> networks(int host) {
    return lab.client(host).networks().networks().stream().map(NetworkView::name).toList();
  }

  private static String log(int host) {
    return String.join("\n", lab.lab().lastLines(host, Integer.MAX_VALUE));
  }

  private static String backup() {
    return lab.folder().resolve("released.backup").toString();
  }
}
