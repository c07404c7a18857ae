package io.weft.lab.acceptance;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.node.api.ApiClient;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Two hosts for a real dockerd and a real agent each, built by {@code testing/docker/hosts}. Host N
 * is {@code hN} at 192.0.2.N, and host 1 is the voter. Logs stay in {@code target/docker-hosts}.
 */
final class DockerHosts implements AutoCloseable {
  /** On every engine. Its default command sleeps. */
  static final String IMAGE = "busybox";

  private static final Path SCRIPT = Path.of("../testing/docker/hosts").toAbsolutePath();
  private static final int ROUTER = 254;
  private static final int TIMEOUT_SECONDS = 240;

  private final Path directory;
  private final Path logs;
  private final int count;

  private DockerHosts(String name, int count) throws IOException {
    this.count = count;
    // Not under target: the path of a Unix socket is limited to 108 bytes.
    directory = Files.createTempDirectory("weft-hosts");
    Path parent = Files.createDirectories(Path.of("target", "docker-hosts").toAbsolutePath());
    logs = Files.createTempDirectory(parent, name + "-");
  }

  /** Hosts with both engines running and both agents in one cluster. */
  static DockerHosts start(String name) throws IOException {
    return create(name)
        .prepare(hosts ->
            CompletableFuture.allOf(
                    inBackground(hosts.host(1)::startDocker),
                    inBackground(hosts.host(2)::startDocker),
                    inBackground(hosts::startCluster))
                .join());
  }

  /**
   * Hosts on which nothing runs yet. Skips the test if this machine cannot have them, or fails it
   * if {@code WEFT_REQUIRE} names {@code docker}.
   */
  static DockerHosts create(String name) throws IOException {
    return create(name, 2);
  }

  static DockerHosts create(String name, int count) throws IOException {
    DockerHosts hosts = new DockerHosts(name, count);
    Outcome check = hosts.script(List.of("check"));
    if (check.code() != 0) {
      Files.delete(hosts.directory);
      throw new Prerequisite("docker").missing(check.err().strip());
    }
    hosts.writeLauncher();
    hosts.require(List.of("up", Integer.toString(count)));
    return hosts;
  }

  /** Runs a step of the set-up, and removes the hosts if it fails. */
  DockerHosts prepare(Consumer<DockerHosts> step) {
    try {
      step.accept(this);
      return this;
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  /** Creates the cluster and starts both agents. */
  void startCluster() {
    require(List.of("cluster"));
  }

  /** Engines that start from now on come from this directory of {@code testing/docker/fetch}. */
  void useEngine(String root) {
    require(List.of("engine", root));
  }

  Path directory() {
    return directory;
  }

  /** Host 1 or 2. */
  Host host(int number) {
    return new Host(number);
  }

  /** Every host but the router. */
  List<Host> all() {
    return IntStream.rangeClosed(1, count).mapToObj(this::host).toList();
  }

  /** The hosts' default router, 192.0.2.254 and 2001:db8::254: a neighbour outside the cluster. */
  Host router() {
    return new Host(ROUTER);
  }

  /** Drops all of host 2's traffic; its link stays up. */
  void partition() {
    host(2).partition();
  }

  void heal() {
    host(2).heal();
  }

  @Override
  public void close() {
    require(List.of("down"));
  }

  /** One host. Starting a daemon waits for its API; stopping one waits for its exit. */
  final class Host {
    private final int number;

    private Host(int number) {
      this.number = number;
    }

    /** Runs a Bash script, which stops at its first failing command. */
    Outcome run(String script) {
      return script(List.of("run", Integer.toString(number), "bash", "-ec", script));
    }

    /** Runs a Bash script that must succeed, and returns its stripped standard output. */
    String sh(String script) {
      return control("run", "bash", "-ec", script);
    }

    boolean succeeds(String script) {
      return run(script).code() == 0;
    }

    /** Starts one command in the background. */
    void spawn(String name, String command) {
      control("spawn", name, "bash", "-c", "exec " + command);
    }

    ApiClient client() {
      return new ApiClient(path("/run/weft/weft.sock"));
    }

    /** Where the test finds an absolute path of this host. */
    Path path(String absolute) {
      return directory.resolve(number + "/root" + absolute);
    }

    /** The output so far of {@code agent}, {@code dockerd} or a spawned command. */
    String log(String name) throws IOException {
      return Files.readString(logs.resolve("h" + number + "-" + name + ".log"));
    }

    void startAgent(String... flags) {
      control("agent", flags);
    }

    void stopAgent() {
      control("stop", "agent");
    }

    void killAgent() {
      kill("agent");
    }

    /** Kills a spawned command. */
    void kill(String name) {
      control("stop", name, "KILL");
    }

    void startDocker(String... flags) {
      control("dockerd", flags);
    }

    /** The running engine's major version. */
    int dockerVersion() {
      return Integer.parseInt(sh("docker version -f '{{.Server.Version}}' | cut -d. -f1"));
    }

    void stopDocker() {
      control("stop", "dockerd");
    }

    void killDocker() {
      control("stop", "dockerd", "KILL");
    }

    /** Drops all of this host's traffic; its link stays up. */
    void partition() {
      control("partition");
    }

    void heal() {
      control("heal");
    }

    /** Mounts the network namespace of another host, N, at {@code /run/hN.net}. */
    void mountNetworkOf(Host other) {
      control("share", Integer.toString(other.number));
    }

    /** Loses all processes and kernel state, keeps /etc and /var/lib, and starts nothing. */
    void reboot() {
      control("reboot");
    }

    private String control(String command, String... arguments) {
      List<String> all = new ArrayList<>(List.of(command, Integer.toString(number)));
      all.addAll(List.of(arguments));
      return require(all);
    }
  }

  private static CompletableFuture<Void> inBackground(Runnable task) {
    return CompletableFuture.runAsync(task, Thread::startVirtualThread);
  }

  private void writeLauncher() throws IOException {
    String script =
        """
        #!/bin/sh
        for word; do
          case $word in %s) exec %s "$@" ;; esac
        done
        exec %s "$@"
        """
            .formatted(
                String.join("|", WeftProcess.AGENT_COMMANDS),
                quoted(WeftProcess.PROGRAM.shortPrefix()),
                quoted(WeftProcess.CLIENT));
    Path file = Files.writeString(logs.resolve("weft"), script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static String quoted(List<String> words) {
    return words.stream().map(word -> "'" + word.replace("'", "'\\''") + "'").collect(joining(" "));
  }

  private String require(List<String> arguments) {
    Outcome outcome = script(arguments);
    assertThat(outcome.code())
        .as("%s%n%s%slogs: %s", arguments, outcome.out(), outcome.err(), logs)
        .isZero();
    return outcome.out().strip();
  }

  private Outcome script(List<String> arguments) {
    ProcessBuilder builder = Programs.command(SCRIPT.toString(), directory.toString());
    builder.command().addAll(arguments);
    builder.environment().put("HOSTS_WEFT", logs.resolve("weft").toString());
    builder.environment().put("HOSTS_LOGS", logs.toString());
    builder.environment().put("HOSTS_OWNER", Long.toString(ProcessHandle.current().pid()));
    try {
      // Files, because a background process would hold a pipe open.
      Path out = Files.createTempFile(logs, "command", ".out");
      Path err = Files.createTempFile(logs, "command", ".err");
      builder.redirectOutput(out.toFile()).redirectError(err.toFile());
      Process process = builder.redirectInput(new File("/dev/null")).start();
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        throw new AssertionError(arguments + " timed out; see " + err);
      }
      Outcome outcome =
          new Outcome(process.exitValue(), Files.readString(out), Files.readString(err));
      Files.delete(out);
      Files.delete(err);
      return outcome;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
