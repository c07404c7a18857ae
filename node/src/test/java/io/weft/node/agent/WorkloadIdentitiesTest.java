package io.weft.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.config.Settings;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real agents in their own JVMs, since the point is which classes they load. */
@Tag("netns")
@Tag("ci")
class WorkloadIdentitiesTest {
  @TempDir Path directory;

  @Test
  void anAgentWithoutIdentitiesLoadsNoneOfTheirClasses() throws Exception {
    Files.createDirectories(directory.resolve("identities/removed"));
    assertThat(classesOfAgent())
        .contains(WorkloadIdentities.class.getName())
        .noneMatch(name -> name.startsWith("io.weft.identity."))
        .noneMatch(name -> name.startsWith("io.netty.handler.codec.http2."));
  }

  @Test
  void anAgentDeletesTheFilesOfAnIdentityThatWasRemovedWhileItWasDown() throws Exception {
    Path web = Files.createDirectories(directory.resolve("identities/web"));
    Files.createSymbolicLink(web.resolve("svid.pem"), Path.of("..data/svid.pem"));
    assertThat(classesOfAgent()).contains("io.weft.identity.core.IdentityController");
    assertThat(web).isEmptyDirectory();
  }

  private List<String> classesOfAgent() throws Exception {
    Prerequisite.requireNetworkSetup();
    Path log = directory.resolve("log");
    Path classes = directory.resolve("classes");
    Process agent =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Xlog:class+load:file=" + classes + ":none",
                "-cp",
                System.getProperty("java.class.path"),
                Agent.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean succeeded = agent.waitFor(2, TimeUnit.MINUTES) && agent.exitValue() == 0;
      assertThat(succeeded).as("%s", Files.readString(log)).isTrue();
    } finally {
      agent.destroyForcibly().waitFor();
    }
    return Files.readAllLines(classes).stream().map(line -> line.split(" ", 2)[0]).toList();
  }

  /** Runs in its own network namespace until it has responded, and no leftover file remains. */
  static final class Agent {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.98.0.1");

    private Agent() {}

    public static void main(String[] args) throws Exception {
      Path socket = Path.of(args[0], "weft.sock");
      var settings = new TreeMap<String, String>();
      settings.put("dataDir", args[0] + "/data");
      settings.put("socket", socket.toString());
      settings.put("name", "a");
      settings.put("advertise", ADDRESS.getHostAddress());
      settings.put("driver", "clear");
      settings.put("docker.enabled", "false");
      try (var host = NetworkNamespace.createPrivate();
          var kernel = LinuxKernel.open(host)) {
        kernel.change(new KernelChange.PutAddress("lo", new IpPrefix(ADDRESS, 32)));
        kernel.change(new KernelChange.SetUp("lo", true));
        new HostBootstrap().init(null, settings);
        try (var _ = host.call(() -> AgentMain.open(Settings.effective(null, settings)))) {
          var _ = new ApiClient(socket).status();
          while (Files.isSymbolicLink(Path.of(args[0], "identities/web/svid.pem"))) {
            Thread.sleep(20);
          }
        }
      }
      System.exit(0);
    }
  }
}
