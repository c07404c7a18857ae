package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.HostInput;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A silent host is detected in a steady time on a moderately busy machine (INV-MEM-1). */
@Tag("ci")
final class SilentHostTest {
  private static final int HOSTS = 8;
  private static final long STEP_MILLIS = 50;
  private static final long SAMPLE_MILLIS = 500;

  /** Two intervals until the first probe, then a probe, its confirmation and time to refute. */
  private static final long WORST_MILLIS = 5_100;

  /** Each agent runs for 1% of the time and waits for 15%, which gives a stretch of 3. */
  private static final HostInput BUSY = new HostInput.CpuUsage(5_000_000, 75_000_000);

  private HostWorld world;
  private long millis;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(7, directory).grown(HOSTS);
    world.run(70_000);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void shortWaitsForACpuDoNotDelayDetection() {
    List<Long> times = new ArrayList<>();
    for (int round = 0; round < HOSTS; round++) {
      run(20_000 + 350 * round);
      times.add(millisToDetect(1 + round));
      world.network.heal();
    }
    assertThat(times.stream().mapToLong(time -> time).average().orElseThrow()).isLessThan(4_000);
    assertThat(times).allSatisfy(time -> assertThat(time).isBetween(3_000L, WORST_MILLIS));
  }

  @Test
  void aRestartedHostGivesNoStartupTimeToAnOlderPeer() {
    world.network.cutLeavesPortsOpen = true;
    world.get(4).generation += 70_000; // an agent takes it from the clock
    world.get(4).restart();
    run(3_000);
    assertThat(millisToDetect(5)).isLessThan(WORST_MILLIS + 2_000);
  }

  @Test
  void afterAllHostsRestartASilentPortEndsTheStartupTime() {
    world.live().forEach(SimHost::restart);
    run(5_000);
    assertThat(millisToDetect(5)).isLessThan(WORST_MILLIS + 2_000);
  }

  /** Cuts the host off, and returns the time until all others have declared it failed. */
  private long millisToDetect(int number) {
    SimHost victim = world.get(number);
    assertThat(othersSee(victim, MemberState.ALIVE)).isTrue();
    world.network.cut(number);
    long start = millis;
    while (!othersSee(victim, MemberState.FAILED) && millis - start < 90_000) {
      run(STEP_MILLIS);
    }
    return millis - start;
  }

  private boolean othersSee(SimHost victim, MemberState state) {
    return world.live().stream()
        .filter(host -> host != victim)
        .allMatch(host ->
            host.core().members().stream()
                .anyMatch(member -> member.id().equals(victim.id) && member.state() == state));
  }

  private void run(long duration) {
    for (long end = millis + duration; millis < end; millis += STEP_MILLIS) {
      if (millis % SAMPLE_MILLIS == 0) {
        world.live().forEach(host -> host.put(BUSY));
      }
      world.run(STEP_MILLIS);
    }
  }
}
