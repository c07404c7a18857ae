package io.weft.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.Json;
import io.weft.node.api.view.ApplyRequest;
import io.weft.node.api.view.ApplyView;
import io.weft.node.api.view.ManifestFile;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.config.Settings;
import io.weft.node.control.CoreClient;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real agent, in its own JVM because its threads stay in its network namespace. */
@Tag("netns")
@Tag("ci")
class AbandonedRequestTest {
  @Test
  void anAbandonedApplyWritesAllOrNothing(@TempDir Path directory) throws Exception {
    Prerequisite.requireNetworkSetup();
    Path log = directory.resolve("log");
    Process agent =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Scenario.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean succeeded = agent.waitFor(3, TimeUnit.MINUTES) && agent.exitValue() == 0;
      assertThat(succeeded).as("%s", Files.readString(log)).isTrue();
    } finally {
      agent.destroyForcibly().waitFor();
    }
  }

  record Scenario(Path socket, CoreClient calls) {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.98.0.1");

    /** Enough for several batches. */
    private static final int RECORDS = 600;

    public static void main(String[] args) throws Exception {
      Thread.currentThread()
          .setUncaughtExceptionHandler((thread, e) -> {
            thread.getThreadGroup().uncaughtException(thread, e);
            Runtime.getRuntime().halt(1);
          });
      Path socket = Path.of(args[0], "weft.sock");
      var settings = new TreeMap<String, String>();
      settings.put("dataDir", args[0] + "/data");
      settings.put("socket", socket.toString());
      settings.put("name", "a");
      settings.put("advertise", ADDRESS.getHostAddress());
      settings.put("driver", "clear");
      settings.put("docker.enabled", "false");
      var calls = new CompletableFuture<CoreClient>();
      AgentExtension access =
          agent -> {
            calls.complete(agent.calls());
            return () -> {};
          };
      try (var host = NetworkNamespace.createPrivate();
          var kernel = LinuxKernel.open(host)) {
        kernel.change(new KernelChange.PutAddress("lo", new IpPrefix(ADDRESS, 32)));
        kernel.change(new KernelChange.SetUp("lo", true));
        new HostBootstrap().init(null, settings);
        try (var _ =
            host.call(
                () -> AgentProcess.start(Settings.effective(null, settings), List.of(access)))) {
          var scenario = new Scenario(socket, calls.join());
          while (!scenario.calls.registry(r -> r.created()) || scenario.calls.confirm().stale()) {
            Thread.sleep(20);
          }
          scenario.disconnectBeforeTheWrite();
          scenario.disconnectDuringTheWrite();
          assertThat(new ApiClient(socket).networks().networks())
              .extracting(network -> network.name())
              .containsExactly("kept");
        }
      }
      System.exit(0);
    }

    /** The control thread is held, so the request cannot finish before its client has gone. */
    private void disconnectBeforeTheWrite() throws IOException {
      var held = new CompletableFuture<Boolean>();
      var released = new CompletableFuture<Boolean>();
      Thread.ofPlatform().start(() -> calls.read(_ -> held.complete(true) && released.join()));
      held.join();
      disconnect(send("networks: [{name: dropped, subnet: 10.50.0.0/16}]"));
      released.complete(true);
      var _ =
          new ApiClient(socket)
              .call(
                  "POST",
                  "/v1/manifests",
                  request("networks: [{name: kept, subnet: 10.51.0.0/16}]"),
                  ApplyView.class);
    }

    private void disconnectDuringTheWrite() throws Exception {
      SocketChannel client =
          send(
              IntStream.range(0, RECORDS)
                  .mapToObj(
                      "- {network: kept, name: n%d.example, type: A, values: [192.0.2.1]}\n"
                          ::formatted)
                  .collect(Collectors.joining("", "dns:\n", "")));
      // Disconnects on the control thread, so that no further batch is applied meanwhile.
      boolean gone = false;
      while (!gone) {
        gone = calls.registry(registry -> !registry.dnsRecords().isEmpty() && disconnect(client));
      }
      while (calls.registry(registry -> registry.dnsRecords().size()) < RECORDS) {
        Thread.sleep(20);
      }
    }

    private static ApplyRequest request(String manifest) {
      return new ApplyRequest(
          List.of(new ManifestFile("m.yaml", manifest)), "test", false, false, null);
    }

    private SocketChannel send(String manifest) throws IOException {
      String body = Json.line(request(manifest));
      SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      client.write(
          StandardCharsets.UTF_8.encode(
              "POST /v1/manifests HTTP/1.1\r\nContent-Length: "
                  + body.length()
                  + "\r\n\r\n"
                  + body));
      return client;
    }

    /** Returns true once the agent has closed its end too. */
    private static boolean disconnect(SocketChannel client) {
      try (client) {
        client.shutdownOutput();
        ByteBuffer ignored = ByteBuffer.allocate(4096);
        while (client.read(ignored) >= 0) {
          ignored.clear();
        }
        return true;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
