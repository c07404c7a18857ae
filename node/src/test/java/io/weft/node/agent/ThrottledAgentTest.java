package io.weft.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.config.Settings;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.LoadController;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Like a hypervisor, SIGSTOP takes time from a running thread without any run-queue delay. */
@Tag("netns")
@Tag("ci")
class ThrottledAgentTest {
  private static final String BUSY = "the control loop is busy";
  private static final String STARVED = "the agent reports starvation";

  @Test
  void aBusyAgentThatIsStoppedAndContinuedReportsStarvation(@TempDir Path directory)
      throws Exception {
    Prerequisite.requireNetworkSetup();
    Path log = directory.resolve("log");
    Process agent =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                BusyAgent.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      var throttle =
          Programs.command(
              "sh", "-c", "kill -STOP $0; sleep 0.5; kill -CONT $0", Long.toString(agent.pid()));
      long deadline = System.nanoTime() + Duration.ofMinutes(3).toNanos();
      for (String output = ""; !output.contains(STARVED); output = Files.readString(log)) {
        assertThat(agent.isAlive() && System.nanoTime() < deadline).as("%s", output).isTrue();
        if (output.contains(BUSY)) {
          assertThat(throttle.start().waitFor()).isZero();
        }
        Thread.sleep(15);
      }
    } finally {
      agent.destroyForcibly().waitFor();
    }
  }

  /** An agent in its own network namespace, whose control thread always has work queued. */
  static final class BusyAgent implements AgentExtension {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.98.0.1");
    private static final int CLIENTS = 8;

    public static void main(String[] args) throws Exception {
      var settings = new TreeMap<String, String>();
      settings.put("dataDir", args[0] + "/data");
      settings.put("socket", args[0] + "/weft.sock");
      settings.put("name", "busy");
      settings.put("advertise", ADDRESS.getHostAddress());
      settings.put("driver", "clear");
      try (var host = NetworkNamespace.createPrivate();
          var kernel = LinuxKernel.open(host)) {
        kernel.change(new KernelChange.PutAddress("lo", new IpPrefix(ADDRESS, 32)));
        kernel.change(new KernelChange.SetUp("lo", true));
        new HostBootstrap().init(null, settings);
        try (var _ =
            host.call(() ->
                AgentProcess.start(Settings.effective(null, settings), List.of(new BusyAgent())))) {
          System.out.println(BUSY);
          System.in.readAllBytes(); // returns if the test's JVM dies
        }
      }
    }

    @Override
    public AutoCloseable start(Agent agent) {
      for (int i = 0; i < CLIENTS; i++) {
        Thread.ofPlatform().daemon(true).start(() -> keepBusy(agent.calls()));
      }
      return () -> {};
    }

    private static void keepBusy(CoreClient calls) {
      while (!calls.read(BusyAgent::spinAndCheck)) {
        calls.put(new HostInput.Timer());
      }
      System.out.println(STARVED);
    }

    private static boolean spinAndCheck(HostQueries core) {
      long endNanos = System.nanoTime() + 2_000_000;
      while (System.nanoTime() < endNanos) {
        Thread.onSpinWait();
      }
      return core.problems().stream().anyMatch(p -> p.code().equals(LoadController.STARVED));
    }
  }
}
