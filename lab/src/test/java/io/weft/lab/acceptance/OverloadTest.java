package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabView;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real agents with default settings recover from CPU starvation and a restart of all of them. */
@Tag("netns")
final class OverloadTest {
  /** Less than a new, idle host uses. */
  private static final double CORES_PER_HOST = 0.01;

  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(5);

  private AcceptanceLab lab;
  private long phaseNanos = System.nanoTime();

  @Test
  @Tag("slow")
  void sixHosts() throws Exception {
    run(6, Duration.ofSeconds(20));
  }

  @Test
  @Tag("slow")
  void aFullMeshOf24() throws Exception {
    run(24, Duration.ofMinutes(1));
  }

  @Test
  @Tag("slow")
  void aSparseMeshOf40() throws Exception {
    run(40, Duration.ofMinutes(1));
  }

  private void run(int hosts, Duration starvation) throws Exception {
    CpuQuota.require();
    try (AcceptanceLab started = AcceptanceLab.up(hosts)) {
      lab = started;
      settle("formed");
      lab.createNetwork(1, "blue", "10.32.0.0/16");
      Attached client = lab.attach(2, "blue", "client");
      Attached server = lab.attach(hosts, "blue", "server");
      lab.untilAllPing(List.of(client, server));
      try (NetworkNamespace near = NetworkNamespace.open(client.netns());
          NetworkNamespace far = NetworkNamespace.open(server.netns());
          ServerSocket listener = far.call(() -> new ServerSocket(0, 1, server.address()));
          Socket out = near.call(() -> new Socket(server.address(), listener.getLocalPort()));
          Socket in = listener.accept()) {
        starve(starvation, out, in);
        settle("recovered from starvation");
        assertCarries(out, in);

        int[] all = IntStream.rangeClosed(1, hosts).toArray();
        lab.lab().kill(all);
        lab.lab().start(all);
        assertCarries(out, in);
        settle("restarted");
        assertCarries(out, in);
      }
      new VerifyRig(lab).weft(0, "verify");
      report("verified");
    }
  }

  private void starve(Duration duration, Socket out, Socket in) throws Exception {
    try (var _ = new CpuQuota(lab, CORES_PER_HOST * lab.hosts())) {
      Thread.sleep(duration);
      long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
      for (List<String> seen = trouble();
          seen.stream().noneMatch(warning -> warning.contains("cpu-starved"));
          seen = trouble()) {
        assertThat(deadline - System.nanoTime())
            .as("status names the cause: %s", seen)
            .isPositive();
        Thread.sleep(2_000);
      }
      assertCarries(out, in);
    }
    report("starved");
  }

  private static void assertCarries(Socket out, Socket in) throws IOException {
    in.setSoTimeout((int) SETTLE_TIMEOUT.toMillis());
    out.getOutputStream().write(7);
    assertThat(in.getInputStream().read()).isEqualTo(7);
  }

  /** Polls rarely, because the requests compete with the recovery. */
  private void settle(String phase) throws Exception {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    for (List<String> trouble = trouble(); !trouble.isEmpty(); trouble = trouble()) {
      assertThat(deadline - System.nanoTime()).as("not %s: %s", phase, trouble).isPositive();
      Thread.sleep(2_000);
    }
    report(phase);
    reportCpu();
  }

  /** What is wrong on the first host that is not healthy. */
  private List<String> trouble() {
    List<String> found = new ArrayList<>();
    for (int host = 1; host <= lab.hosts() && found.isEmpty(); host++) {
      try {
        var status = lab.client(host).status();
        status.warnings().forEach(warning -> found.add(status.name() + ": " + warning));
        if (status.alive() < lab.hosts() || status.tunnels().up() < status.tunnels().total()) {
          found.add("%s: %d alive, %s".formatted(status.name(), status.alive(), status.tunnels()));
        }
      } catch (ApiException e) {
        found.add("host" + host + ": " + e.line());
      }
    }
    return found;
  }

  private void report(String phase) throws Exception {
    long seconds = Duration.ofNanos(System.nanoTime() - phaseNanos).toSeconds();
    long failures = 0;
    for (LabView.Host host : lab.lab().status().hosts()) {
      failures +=
          Files.readAllLines(Path.of(host.log())).stream()
              .filter(line -> line.contains("event=member-failed"))
              .count();
    }
    System.out.printf(
        "%d hosts %s in %d s; %d member-failed events so far%n",
        lab.hosts(), phase, seconds, failures);
    phaseNanos = System.nanoTime();
  }

  private void reportCpu() throws InterruptedException {
    long windowMillis = 250L * lab.hosts();
    List<ProcessHandle> agents =
        lab.lab().status().hosts().stream()
            .map(host -> ProcessHandle.of(host.pid()).orElseThrow())
            .toList();
    long before = cpuMillis(agents);
    Thread.sleep(windowMillis);
    System.out.printf(
        "the agents then use %d%% of a core%n", 100 * (cpuMillis(agents) - before) / windowMillis);
    phaseNanos = System.nanoTime();
  }

  private static long cpuMillis(List<ProcessHandle> agents) {
    return agents.stream()
        .mapToLong(agent -> agent.info().totalCpuDuration().orElseThrow().toMillis())
        .sum();
  }
}
