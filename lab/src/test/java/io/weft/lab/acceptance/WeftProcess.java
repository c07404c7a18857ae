package io.weft.lab.acceptance;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs {@code weft} as a process of its own, as a user's shell would. */
final class WeftProcess {
  /** The build under test. */
  static final AgentProgram PROGRAM = LauncherBuild.program();

  /** The commands for which the launcher loads the agent's AOT cache. */
  static final List<String> AGENT_COMMANDS =
      List.of(
          "agent", "up", "down", "restart", "init", "join", "lab", "demo", "doctor", "registry");

  /**
   * Starts any other command as the launcher does: with the small cache, and no search of the jars.
   */
  static final List<String> CLIENT = client();

  private static final int TIMEOUT_SECONDS = 60;
  private static final int STILL_RUNNING = -1;

  /**
   * How a command ended.
   *
   * @param code its exit code, -1 when it had to be killed because it went on
   */
  record Outcome(int code, String out, String err) {
    /** The lines on standard error that are for the user. */
    List<String> errorLines() {
      return err.lines().filter(line -> line.startsWith("weft: ")).toList();
    }
  }

  private WeftProcess() {}

  private static List<String> client() {
    List<String> command = new ArrayList<>(PROGRAM.shortPrefix());
    command.replaceAll(word -> word.replace("/agent.aot", "/cli.aot"));
    command.addAll(
        1,
        List.of(
            "-XX:-UsePerfData",
            "-Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider"));
    return List.copyOf(command);
  }

  /** Runs a command to its end in a namespace; a folder of a lab's makes it that lab's to kill. */
  static Outcome run(@Nullable NetworkNamespace namespace, Path labFolder, List<String> args)
      throws IOException, InterruptedException {
    return run(namespace, labFolder, List.of(), args);
  }

  /** As above, with a program in front of it, such as one that takes privileges away. */
  static Outcome run(
      @Nullable NetworkNamespace namespace, Path labFolder, List<String> wrapper, List<String> args)
      throws IOException, InterruptedException {
    return runCommand(namespace, labFolder, command(wrapper, args));
  }

  /** Runs a complete command line, such as one of another build. */
  static Outcome runCommand(
      @Nullable NetworkNamespace namespace, Path labFolder, List<String> command)
      throws IOException, InterruptedException {
    Path out = Files.createTempFile("weft-acc", ".out");
    Path err = Files.createTempFile("weft-acc", ".err");
    try {
      Process process = spawn(namespace, labFolder, command, out, err);
      boolean ended = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (!ended) {
        process.destroyForcibly().waitFor();
      }
      return new Outcome(
          ended ? process.exitValue() : STILL_RUNNING,
          Files.readString(out, StandardCharsets.UTF_8),
          Files.readString(err, StandardCharsets.UTF_8));
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }

  /** Starts a command and does not wait. */
  static Process start(
      @Nullable NetworkNamespace namespace,
      Path labFolder,
      List<String> wrapper,
      List<String> args,
      Path out,
      Path err)
      throws IOException {
    return spawn(namespace, labFolder, command(wrapper, args), out, err);
  }

  static List<String> command(List<String> wrapper, List<String> args) {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(Collections.disjoint(args, AGENT_COMMANDS) ? CLIENT : PROGRAM.shortPrefix());
    command.addAll(args);
    return command;
  }

  private static Process spawn(
      @Nullable NetworkNamespace namespace,
      Path labFolder,
      List<String> command,
      Path out,
      Path err)
      throws IOException {
    ProcessBuilder builder = Programs.command(command);
    builder.environment().put("WEFT_LAB", labFolder.toString());
    builder.directory(Path.of("/").toFile());
    builder.redirectInput(Path.of("/dev/null").toFile());
    builder.redirectOutput(out.toFile()).redirectError(err.toFile());
    return namespace == null ? builder.start() : namespace.call(builder::start);
  }
}
