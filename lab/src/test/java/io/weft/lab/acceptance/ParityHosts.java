package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.eventually;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.TokenRequest;
import io.weft.overlay.registry.state.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The parity suite's hosts, which go from a release to this build. Host 1 has the set-up and runs
 * the probes. Host 2 is an ordinary peer.
 */
final class ParityHosts implements AutoCloseable {
  /** A copy of {@code testing/parity/compose.yaml}. Its index makes its ports unique. */
  enum Stack {
    BRIDGE("bridge", 0),
    /** Created by the release. After the upgrade, Compose replaces its networks. */
    OLD("old", 1),
    /** Created by the release. After the upgrade, Compose replaces only its containers. */
    KEPT("kept", 2),
    /** Created by this build. */
    NEW("new", 3);

    private final String project;
    private final int index;

    Stack(String project, int index) {
      this.project = project;
      this.index = index;
    }
  }

  private static final Path SCRIPTS = Path.of("../testing/parity").toAbsolutePath().normalize();

  private final DockerHosts hosts;
  private final ParitySetUp setUp;
  private final Host one;
  private final Host two;
  private final Path work;

  ParityHosts(ParitySetUp setUp) throws IOException {
    this.setUp = setUp;
    hosts = DockerHosts.create("parity");
    one = hosts.host(1);
    two = hosts.host(2);
    work = hosts.directory().resolve("parity");
  }

  /** Applies the set-up and starts the engines. */
  void startEngines() {
    sh(hosts.router(), "prepare_router");
    one.mountNetworkOf(hosts.router());
    one.mountNetworkOf(two);
    sh(one, "prepare_host\n" + setUp.boot());
    together(one::startDocker, two::startDocker);
    applyRules();
    sh(one, "prepare_engine");
  }

  void startRelease(String launcher) {
    one.sh(launcher + " init");
    startAgent(one, launcher);
    String token = one.client().createToken(new TokenRequest(600_000, 1, null, null)).token();
    two.sh(launcher + " join 192.0.2.1 --token " + token);
    startAgent(two, launcher);
  }

  void upgrade() {
    for (Host host : List.of(two, one)) {
      host.stopAgent();
      startAgent(host, "weft");
    }
    for (Host host : List.of(one, two)) {
      eventually(
          Duration.ofMinutes(3),
          () ->
              assertThat(host.client().status().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
    }
  }

  void up(Stack stack) {
    sh(one, variables(stack) + "compose up -d --pull never");
    sh(two, variables(stack) + "docker compose -p $STACK -f $PARITY/peer.yaml up -d --pull never");
  }

  void downAndUp(Stack stack) {
    String down = stack == Stack.KEPT ? "compose rm -fs" : "compose down";
    sh(one, variables(stack) + down + "; compose up -d --pull never");
  }

  void applyRules() {
    sh(one, setUp.rules());
  }

  /** Runs the probes at the same time, and returns their observations by name. */
  Map<String, String> observe(Stack stack, List<ParityProbe> probes, int timeoutSeconds) {
    try {
      Path directory = Files.createTempDirectory(work, "probes");
      for (ParityProbe probe : probes) {
        Files.writeString(directory.resolve(probe.name() + ".sh"), probe.script());
      }
      sh(
          one,
          variables(stack)
              + "TIMEOUT=%d; . $PARITY/probes.sh; run_probes %s"
                  .formatted(timeoutSeconds, directory));
      Map<String, String> observations = new TreeMap<>();
      for (ParityProbe probe : probes) {
        String output = Files.readString(directory.resolve(probe.name() + ".txt"));
        observations.put(probe.name(), output.lines().map(String::strip).collect(joining("; ")));
      }
      return observations;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    hosts.close();
  }

  /** Returns when all tasks have ended, even if one fails. */
  static void together(Runnable... tasks) {
    CompletableFuture.allOf(
            Stream.of(tasks)
                .map(task -> CompletableFuture.runAsync(task, Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private static void startAgent(Host host, String launcher) {
    host.spawn("agent", launcher + " agent");
    host.sh(
        """
        until curl -sf --unix-socket /run/weft/weft.sock localhost/v1/status | grep -q '"state" *: *"alive"' &&
          [ -S /run/docker/plugins/weft.sock ]; do sleep 0.3; done
        """);
  }

  private static String variables(Stack stack) {
    return "export STACK=%s INDEX=%d %s; "
        .formatted(
            stack.project,
            stack.index,
            stack == Stack.BRIDGE ? "DRIVER=bridge IPAM=default" : "DRIVER=weft IPAM=weft");
  }

  private void sh(Host host, String script) {
    host.sh("export WORK=%s; . %s/world.sh\n%s".formatted(work, SCRIPTS, script));
  }
}
