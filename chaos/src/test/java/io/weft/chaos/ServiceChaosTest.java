package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LabCluster;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersView;
import io.weft.node.cli.WeftMain;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A lab stands for a cluster in service, of which a run gets only sockets and two commands. However
 * the run ends, all agents run afterwards and the networks are the operator's, no more and no less.
 */
@Tag("chaos")
@Tag("netns")
@Tag("slow")
final class ServiceChaosTest {
  private static final String NAME =
      "served-" + Integer.toString(ThreadLocalRandom.current().nextInt(1 << 24), 36);
  private static final List<String> WEFT = WeftProcess.command(WeftProcess.CLASS_PATH);

  private static LiveCluster lab;
  private static List<NetworkView> theirs = List.of();

  private final StringWriter said = new StringWriter();

  @TempDir Path dir;

  @BeforeAll
  static void build() {
    Needs.netns();
    lab = LabCluster.up(NAME, 3, ClusterSpec.PLAIN);
    // A name and addresses that a run in a lab takes for its own.
    first().createNetwork(NetworkCreation.overlay("nobody", "172.16.0.0/12", null));
    theirs = first().networks().networks();
  }

  @AfterAll
  static void remove() {
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void allVote() {
    Retry.until(
        "three hosts vote", () -> lab.hosts().stream().allMatch(ServiceChaosTest::knowsAllVoters));
  }

  private static boolean knowsAllVoters(String host) {
    VotersView view = lab.client(host).voters();
    return !view.stale()
        && view.leader() != null
        && view.voters().stream().filter(VoterView::reachable).count() == 3;
  }

  @AfterEach
  void allIsAsItWasFound() {
    assertThat(lab.alive(lab.hosts())).isEqualTo(lab.hosts());
    assertThat(first().networks().networks()).isEqualTo(theirs);
  }

  @Test
  void clientHistoriesStayValidDuringARollingRestart() {
    List<Long> before = generations();

    assertThat(run("--workload=watch", "--hold=1s", stopWith(stop()), startWith(start())))
        .as("%s", said)
        .isZero();

    assertThat(said.toString())
        .contains("1 of 1 rounds")
        .containsSubsequence("stopping the agent of host3", "host3 runs", "networks are removed");
    assertThat(generations()).zipSatisfy(before, (now, was) -> assertThat(now).isGreaterThan(was));
    assertThat(dir.resolve("run/part-1/history.jsonl"))
        .content()
        .contains("weft-chaos-7-", "198.18.");
    assertThat(weft(List.of("chaos", "report", dir.resolve("run").toString(), "--check"))).isZero();
  }

  /** In the midst of the command that stops, which the one that starts must not overtake. */
  @Test
  void aRunThatIsKilledLeavesNoAgentStoppedAndNoNetwork() throws IOException, InterruptedException {
    Path stopping = dir.resolve("stopping");
    Path killed = dir.resolve("killed");
    Path started = dir.resolve("started");
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(WEFT);
    command.addAll(
        line(
            stopWith(
                "touch %s; until [ -e %s ]; do sleep 0.1; done; sleep 1; %s && rm %1$s"
                    .formatted(stopping, killed, stop())),
            startWith(
                "%s && { [ -e %s ] || [ ! -e %s ] || touch %s; }"
                    .formatted(start(), stopping, killed, started))));
    Process run =
        Programs.command(command)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("log").toFile())
            .start();
    try {
      while (!Files.exists(stopping)) {
        assertThat(run.isAlive()).as(Files.readString(dir.resolve("log"))).isTrue();
        Pause.millis(100);
      }
      first().createNetwork(NetworkCreation.overlay("weft-chaos-7-left", "198.19.0.0/24", null));
      Programs.command("bash", "-c", "kill -KILL -- -" + run.pid()).start().waitFor();
    } finally {
      run.destroyForcibly().waitFor();
      Files.createFile(killed);
    }

    Retry.until("the agent is started after it was stopped", () -> Files.exists(started));
    Retry.until("the networks are gone", () -> first().networks().networks().equals(theirs));
  }

  @Test
  void nothingIsStoppedThatCouldNotBeStarted() {
    assertThat(run(stopWith("touch " + dir.resolve("stopped")), startWith("echo no ssh; exit 255")))
        .isEqualTo(5);

    assertThat(said.toString()).contains("--start-with exited with code 255 for host1");
    assertThat(dir.resolve("run/commands.log")).content().contains("\nno ssh\n");
    assertThat(dir.resolve("stopped")).doesNotExist();
  }

  @Test
  void aCommandThatStopsNothingIsNoPassAndIsNotTriedOnOthers() {
    assertThat(run(stopWith("echo $WEFT_HOST >>" + dir.resolve("tried")), startWith("true")))
        .as("%s", said)
        .isEqualTo(5);

    assertThat(said.toString()).contains("still responds");
    assertThat(dir.resolve("tried")).hasContent("host1");
  }

  /** As an upgrade behind the stop may. The start fails once, too, as a connection may. */
  @Test
  void aStopThatFailsHalfWayIsTheRunsErrorAndItsAgentIsStarted() {
    Path once = dir.resolve("once");
    assertThat(
            run(
                "--hold=0s",
                stopWith(
                    "%s && { [ $WEFT_HOST != host2 ] || ! touch %s; }".formatted(stop(), once)),
                startWith("! rm %s && %s".formatted(once, start()))))
        .as("%s", said)
        .isEqualTo(5);

    assertThat(said.toString()).contains("--stop-with exited with code 1 for host2");
    assertThat(dir.resolve("run/commands.log")).content().containsOnlyOnce("host3: ");
  }

  /** The way to a bystander is gone during the hold, and back when that ends. */
  @Test
  void aRollGoesNoFurtherOnceItsRoundHasFailed() throws IOException {
    Path way = Files.createSymbolicLink(dir.resolve("3.sock"), lab.socket("host3"));
    List<String> line =
        line(
            "--hold=0s",
            stopWith("%s && rm %s".formatted(stop(), way)),
            startWith("ln -sf %s %s && %s".formatted(lab.socket("host3"), way, start())));
    line.replaceAll(
        word -> word.equals("--socket=" + lab.socket("host3")) ? "--socket=" + way : word);

    assertThat(weft(line)).as("%s", said).isEqualTo(1);
    assertThat(said.toString())
        .contains("host3 stopped without an injected fault")
        .containsOnlyOnce("stopping");
  }

  @Test
  void noVoterIsHeldAwayUntilItIsReplaced() {
    assertThat(run("--hold=6m", stopWith("true"), startWith("true"))).isEqualTo(2);
    assertThat(said.toString()).contains("replaces a voter that is down for 600 s");
  }

  @Test
  void aRunDoesNotGoOnWithOtherHosts() throws IOException {
    List<String> sockets = lab.hosts().stream().map(host -> lab.socket(host).toString()).toList();
    RunDirectory.create(
        dir.resolve("run"),
        new RunPlan("service", "names", "none", 3, 1, 10, 7, Hold.SHORT, 0)
            .on(new Access(sockets, List.of("a", "b", "c"), "198.18.0.0/16", null)));

    assertThat(weft(List.of("chaos", "run", "--resume=" + dir.resolve("run")))).isEqualTo(2);
    assertThat(said.toString()).contains("different hosts than when this run started");
  }

  @Test
  void aSubnetThatIsInUseIsRefused() {
    assertThat(run("--subnet=172.20.0.0/16")).isNotZero();
    assertThat(said.toString()).contains("--subnet", "of network 'nobody'");
  }

  @Test
  void duplicateHostIsRejectedBeforeADirectoryIsCreated() {
    assertThat(run("--socket=" + lab.socket("host1"))).isEqualTo(2);
    assertThat(said.toString()).contains("both lead to host 'host1'");
    assertThat(dir).isEmptyDirectory();
  }

  private static ApiClient first() {
    return lab.client("host1");
  }

  private static List<Long> generations() {
    return lab.hosts().stream().map(host -> lab.client(host).status().generation()).toList();
  }

  private static String stop() {
    return ofLab("kill --term");
  }

  private static String start() {
    return ofLab("start");
  }

  private static String ofLab(String verb) {
    return "'%s' lab %s --name %s ${WEFT_HOST#host}"
        .formatted(String.join("' '", WEFT), verb, NAME);
  }

  private static String stopWith(String command) {
    return "--stop-with=" + command;
  }

  private static String startWith(String command) {
    return "--start-with=" + command;
  }

  private List<String> line(String... more) {
    List<String> line =
        new ArrayList<>(List.of("chaos", "run", "--seed=7", "--dir=" + dir.resolve("run")));
    lab.hosts().forEach(host -> line.add("--socket=" + lab.socket(host)));
    line.addAll(List.of(more));
    return line;
  }

  private int run(String... more) {
    return weft(line(more));
  }

  private int weft(List<String> line) {
    PrintWriter to = new PrintWriter(said, true);
    return WeftMain.run(to, to, line.toArray(String[]::new));
  }
}
