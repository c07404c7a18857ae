package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.LoadController;
import io.weft.overlay.agent.control.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What three hosts do when they measure a shortage of CPU time. */
class StarvationTest {
  private static final HostInput STARVED = new HostInput.CpuUsage(5_000_000, 995_000_000);
  private static final HostInput IDLE = new HostInput.CpuUsage(5_000_000, 0);

  private HostWorld world;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(61, directory).grown(3);
    world.run(10_000);
    world.underlay.monitor();
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void run(int seconds, HostInput usage) {
    for (int i = 0; i < seconds; i++) {
      world.live().forEach(host -> host.put(usage));
      world.run(1_000);
    }
  }

  @Test
  void lastingStarvationIsReportedInPlaceOfTheFirewall() {
    run(5, STARVED);
    assertThat(world.get(1).problems()).isEmpty();
    run(10, STARVED);
    assertThat(world.get(1).problems()).containsExactly("cpu-starved");
    List<Problem> problems = new ArrayList<>(world.get(1).core().problems());
    problems.add(Problem.fail("tunnels-down", "no traffic passes", "allow UDP"));
    LoadController.blameStarvation(problems);
    assertThat(problems.getLast().remedy()).contains("short of CPU time");
    assertThat(problems.getLast().severity()).isEqualTo(Problem.Severity.FAIL);
    run(20, IDLE);
    assertThat(world.get(1).problems()).isEmpty();
  }

  @Test
  void aStarvedHostSearchesSlowlyButStillFindsARelay() {
    run(5, STARVED);
    world.underlay.cut(1, 3);
    run(3, STARVED);
    assertThat(world.underlay.probes).isBetween(1L, 60L);
    run(120, STARVED);
    assertThat(world.underlay.walk(world.get(1), world.get(3))).containsExactly(2, 3);
  }

  @Test
  void aStarvedHostStillDetectsACrashAndRekeysAfterTheRestart() {
    run(5, STARVED);
    world.get(3).crash();
    run(150, STARVED);
    assertThat(world.get(1).saw("member-failed")).isTrue();
    world.get(3).start();
    run(90, STARVED);
    assertThat(world.underlay.walk(world.get(1), world.get(3))).containsExactly(3);
    assertThat(world.underlay.walk(world.get(3), world.get(1))).containsExactly(1);
  }

  @ParameterizedTest
  @Tag("ci")
  @CsvSource({"60, 0, true, false", "60, 0, false, true", "60, 15, true, true", "0, 0, true, true"})
  void onlyAStartingPeerGetsMoreTimeUnderMildContention(
      long waitMillis, int ageSeconds, boolean portOpen, boolean failsSoon) {
    HostInput usage = new HostInput.CpuUsage(20_000_000, waitMillis * 1_000_000);
    run(5, usage);
    world.joined(4, 1);
    run(ageSeconds, usage);
    world.network.cutLeavesPortsOpen = portOpen;
    world.network.cut(4);
    run(20, usage);
    assertThat(world.get(2).saw("member-failed")).isEqualTo(failsSoon);
    run(25, usage);
    assertThat(world.get(2).saw("member-failed")).isTrue();
  }

  @Test
  void datagramsAndRaftGoFirstButNeverAheadOfTheirLink() {
    byte[] bytes = {};
    var opened = new HostInput.Dialed(2, world.get(2).id);
    var raftOnNewLink = new HostInput.Message(2, Channel.RAFT, bytes);
    var raft = new HostInput.Message(4, Channel.RAFT, bytes);
    var datagram = new HostInput.Datagram(world.get(2).address, bytes);
    assertThat(LoadController.urgentFirst(List.of(opened, raftOnNewLink, raft, datagram)))
        .containsExactly(raft, datagram, opened, raftOnNewLink);
  }
}
