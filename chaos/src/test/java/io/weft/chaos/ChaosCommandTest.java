package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the command says without any agent. */
class ChaosCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir Path dir;

  private int weft(String... line) {
    return WeftMain.run(new PrintWriter(out), new PrintWriter(err), line);
  }

  @Test
  void theListHasAllWorkloadsAndNemeses() {
    assertThat(weft("chaos", "list")).isZero();
    assertThat(out.toString()).contains("names", "addresses", "kill", "pause", "partition", "none");
  }

  @Test
  void theListSaysWhatANemesisNeeds() {
    assertThat(weft("chaos", "list")).isZero();
    assertThat(listed("powercut")).endsWith("needs --backend lab, root, loop devices, e2fsprogs");
    assertThat(listed("clock")).endsWith("needs --backend lab, libfaketime");
    assertThat(listed("sas"))
        .endsWith("needs --backend lab, a kernel with ESP, a workload with endpoints");
    assertThat(listed("firewall")).contains("needs --backend lab, iptables, br_netfilter");
    assertThat(listed("upgrade")).endsWith("needs --backend lab, another build");
    assertThat(listed("evict")).endsWith("needs --backend lab");
    assertThat(listed("netem")).endsWith("needs iproute2, a kernel with netem");
    assertThat(listed("delay")).contains("needs iptables, xt_NFQUEUE");
    assertThat(listed("kill")).doesNotContain("needs");
  }

  /** An entry's first line, and those that are indented below it. */
  private String listed(String name) {
    return Stream.of(out.toString().split("\n  (?=\\S)", -1))
        .filter(entry -> entry.startsWith(name + " "))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void usageErrorIsOneLineAndCreatesNoDirectory() {
    String run = dir.resolve("run").toString();

    assertThat(weft("chaos", "run", "--dir", run, "--workload", "x")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--dir", run, "--nemesis", "kill,flood")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--dir", run, "--nemesis", "kill+sabotage")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--dir", run, "--nemesis", "kill:nobody")).isEqualTo(2);
    assertThat(weft("chaos", "matrix", "--dir", run, "--nemesis", "kill+pause")).isEqualTo(2);
    assertThat(weft("chaos", "matrix", "--dir", "pom.xml")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--dir", run, "--nodes", "2")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--dir", run, "--rate", "0")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--dir", dir.toString())).isEqualTo(2);
    assertThat(weft("chaos", "run", "--resume", run)).isEqualTo(2);
    assertThat(weft("chaos", "report", run)).isEqualTo(2);
    assertThat(err.toString().lines())
        .hasSize(11)
        .allSatisfy(line -> assertThat(line).startsWith("weft: "))
        .anySatisfy(line ->
            assertThat(line).contains("'x': use one of names, addresses, members, traffic, watch"))
        .anySatisfy(line -> assertThat(line).contains("'sabotage' needs endpoints"))
        .anySatisfy(line ->
            assertThat(line).contains("cannot target 'nobody'; its targets are one, leader"))
        .anySatisfy(line -> assertThat(line).contains("'flood': use kill, stop, storm, "));
    assertThat(dir).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "--nemesis=kill, may only lose one agent at a time",
    "--nemesis=stop, may only lose one agent at a time",
    "'--nemesis=none,stop:all', may only lose one agent at a time",
    "--nemesis=stop:one+stop:one, may only lose one agent at a time",
    "--nemesis=roll, 'requires --stop-with'",
    "--workload=traffic, needs a lab",
    "--stop-with=true, must be used together",
    "--subnet=10.0.0.0/8, must be an IPv4 /16",
    "--nodes=3, cannot be combined with --backend or --nodes",
    "--resume=run, accepts only"
  })
  void unsupportedFaultsOnALiveClusterAreRejectedBeforeConnecting(String option, String why) {
    assertThat(weft("chaos", "run", "--socket=a", "--socket=b", "--socket=c", option)).isEqualTo(2);
    assertThat(err.toString()).contains(why).hasLineCount(1);
  }

  @Test
  void aCountOfRoundsThatCannotBeLeavesThePlanAlone() throws IOException {
    RunPlan plan = new RunPlan("lab", "names", "kill", 3, 9, 40, 7, Hold.SHORT, 0);
    RunDirectory run = RunDirectory.create(dir.resolve("run"), plan);

    assertThat(weft("chaos", "run", "--resume=" + run.path(), "--rounds=-1")).isEqualTo(2);
    assertThat(weft("chaos", "matrix", "--dir=" + dir.resolve("all"), "--rounds=2000000"))
        .isEqualTo(2);
    assertThat(run.plan()).isEqualTo(plan);
  }

  @Test
  void aHoldIsATimeOrARangeWithTheShorterFirst() {
    assertThat(weft("chaos", "run", "--hold", "9s..2s")).isEqualTo(2);
    assertThat(weft("chaos", "run", "--hold", "1s..")).isEqualTo(2);
    assertThat(err.toString()).contains("put the shorter time first", "is not a duration");
  }

  @Test
  void aMatrixIsSummedUpAndNotGoneOnWithByAnotherPlan() throws IOException {
    Path run = Files.createDirectories(dir.resolve("names").resolve("kill-one"));
    Files.writeString(
        run.resolve("run.json"),
        """
        {"backend":"lab","workload":"names","nemesis":"kill:one","hosts":5,"rounds":9,"rate":40,"seed":7}
        """);

    assertThat(weft("chaos", "report", dir.toString())).isEqualTo(5);
    assertThat(out.toString()).contains("kill:one", "0/9", "nothing done yet; 9 left");

    String matrix = dir.toString();
    assertThat(
            weft(
                "chaos", "matrix", "--dir", matrix, "--workload", "names", "--nemesis", "kill:one"))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains(
            "was started with --backend lab --nodes 5 --rate 40.0 --hold 0s..1500ms --calm 0s"
                + " --rounds 9 and a different --seed");
  }

  /** The others run this build, and not the one that the upgrade begins with. */
  @Test
  @Tag("slow")
  void aCombinationWhoseLabDidNotComeUpIsKeptAsAnError() {
    Needs.netns();
    String matrix = dir.resolve("matrix").toString();
    assertThat(
            weft(
                "chaos",
                "matrix",
                "--dir",
                matrix,
                "--workload=names",
                "--nodes=3",
                "--rounds=1",
                "--hold=0s",
                "--nemesis=none,upgrade:/bin/false"))
        .isEqualTo(5);
    assertThat(out.toString()).containsPattern("none\\S* +1 of 1 rounds held");
    out.getBuffer().setLength(0);

    assertThat(weft("chaos", "report", matrix, "--check")).isEqualTo(5);
    assertThat(out.toString()).contains("upgrade", "not checked: ");
  }

  /** A network that was made, acknowledged, and is gone after the heal, in the second part. */
  @Test
  void aHistoryInWhichAnAcknowledgedNetworkIsLostDoesNotHold() throws IOException {
    Files.writeString(
        dir.resolve("run.json"),
        """
        {"backend":"lab","workload":"names","nemesis":"kill","hosts":3,"rounds":9,"rate":40,"seed":7}
        """);
    String made =
        """
        {"index":0,"time":1,"process":"a","type":"invoke","f":"create-network","value":["n",null],"error":null}
        {"index":1,"time":2,"process":"a","type":"ok","f":"create-network","value":["n","net-1"],"error":null}
        {"index":2,"time":3,"process":"a","type":"invoke","f":"read-network","value":["n",null],"error":null}
        {"index":3,"time":4,"process":"a","type":"ok","f":"read-network","value":["n",%s],"error":null}
        """;
    Files.writeString(
        Files.createDirectory(dir.resolve("part-1")).resolve("history.jsonl"),
        made.formatted("\"net-1\""));
    Files.writeString(
        Files.createDirectory(dir.resolve("part-2")).resolve("history.jsonl"),
        made.formatted("null"));

    assertThat(weft("chaos", "report", dir.toString(), "--check")).isEqualTo(1);
    assertThat(out.toString())
        .contains("part 1  linearizable   VALID")
        .contains("part 2  linearizable   INVALID")
        .contains("INV-RAFT-1: key \"n\"")
        .endsWith("\nVIOLATED\n");
  }

  @Test
  void stuckRunFailsWhenRechecked() throws IOException {
    RunDirectory run =
        RunDirectory.create(
            dir.resolve("stuck"), new RunPlan("lab", "names", "kill", 3, 9, 40, 7, Hold.SHORT, 0));
    Files.writeString(
        dir.resolve("stuck/rounds.jsonl"),
        """
        {"round":1,"part":1,"faults":"kill-one","struck":"","calls":0,"answered":0,"unknown":0,"seconds":60,"gaps":[],\
        "violations":[{"invariant":"liveness","timeNanos":1,"detail":"no write"}]}
        """);
    assertThat(run.summary().ok()).isFalse();
    assertThat(weft("chaos", "report", dir.resolve("stuck").toString(), "--check")).isEqualTo(1);
    assertThat(out.toString()).contains("liveness: no write");
  }
}
