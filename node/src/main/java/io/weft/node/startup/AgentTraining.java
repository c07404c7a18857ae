package io.weft.node.startup;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.TableHolder;
import io.weft.node.agent.AgentMain;
import io.weft.node.api.ApiClient;
import io.weft.node.api.Json;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.cli.WeftMain;
import io.weft.node.config.Settings;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Does what an agent does, so that the JVM can cache its classes. A failure only caches fewer. */
public final class AgentTraining {
  private static final String DEVICE = "training";
  private static final String ADDRESS = "192.0.2.1";
  private static final long TOKEN_TTL_MILLIS = 600_000;

  private AgentTraining() {}

  /** Entry point. The argument says that this process has a network namespace to itself. */
  public static void main(String[] args) throws Exception {
    Path directory = Files.createTempDirectory("weft-training-");
    WeftMain.prepareProcess();
    try {
      CliTraining.run("agent", "--version");
      boolean isolated = args.length > 0;
      if (isolated) {
        change(new KernelChange.SetUp("lo", true));
      }
      AgentWarmUp.run(config(directory, "parts"));
      if (isolated) {
        wholeAgent(config(directory, "whole"), config(directory, "joiner"));
      }
    } catch (IOException | RuntimeException e) {
      System.err.println("training is incomplete: " + e);
    } finally {
      HostFiles.deleteTree(directory);
    }
    System.exit(0);
  }

  private static Path config(Path directory, String name) throws IOException {
    Path base = directory.resolve(name);
    return Files.writeString(
        directory.resolve(name + ".yaml"),
        Json.line(
            Map.of(
                "name",
                name,
                "advertise",
                ADDRESS,
                "dataDir",
                base.toString(),
                "socket",
                base + ".sock",
                "docker",
                Map.of("enabled", false))));
  }

  private static void wholeAgent(Path config, Path joiner) throws Exception {
    change(
        new KernelChange.CreateBridge(DEVICE, 1500),
        new KernelChange.PutAddress(DEVICE, IpPrefix.host(InetAddress.ofLiteral(ADDRESS))),
        new KernelChange.SetUp(DEVICE, true));
    CliTraining.run("init", "--config", config.toString());
    EffectiveConfig settings = Settings.effective(config, new TreeMap<>());
    try (var _ = AgentMain.open(settings)) {
      ApiClient client = new ApiClient(settings.config().socket());
      var _ = client.status();
      var _ = client.members();
      String token = client.createToken(new TokenRequest(TOKEN_TTL_MILLIS, 1, null, null)).token();
      CliTraining.run("join", ADDRESS, "--token", token, "--config", joiner.toString());
    } finally {
      TableHolder.stopAll(); // it would outlive the training, and keep its namespace alive
    }
  }

  private static void change(KernelChange... changes) {
    try (LinuxKernel kernel = LinuxKernel.open()) {
      List.of(changes).forEach(kernel::change);
    }
  }
}
