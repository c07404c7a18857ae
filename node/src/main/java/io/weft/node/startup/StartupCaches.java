package io.weft.node.startup;

import io.weft.linux.process.Subprocess;
import io.weft.vxlan.detached.EncryptorProcess;
import io.weft.vxlan.detached.EncryptorTraining;
import io.weft.vxlan.detached.JvmFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Builds the JVM's AOT caches from training runs (design/runtime.md). */
public final class StartupCaches {
  private static final long TIMEOUT_MINUTES = 10;
  private static final long PARALLEL_HEAP_BYTES = 512L << 20;

  private StartupCaches() {}

  /** Entry point: writes the caches for this class path into the directory given. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(Path.of(args[0]));
    String classPath = System.getProperty("java.class.path");
    List<String> isolate = isolation();
    Process agent = train(isolate, directory, "agent", classPath, AgentTraining.class);
    // The default heap limit is a quarter of the memory.
    if (Runtime.getRuntime().maxMemory() < PARALLEL_HEAP_BYTES) {
      await(agent);
    }
    await(train(List.of(), directory, "cli", classPath, CliTraining.class));
    await(
        train(
            isolate,
            directory,
            "encryptor",
            EncryptorProcess.classPath(),
            EncryptorTraining.class));
    await(agent);
  }

  /** A command prefix that enters a new network namespace; empty if none is permitted. */
  private static List<String> isolation() {
    try {
      for (String flags : List.of("-n", "-Urn")) {
        if (Subprocess.run(List.of("unshare", flags, "true"), Duration.ofMinutes(1)).exitCode()
            == 0) {
          return List.of("unshare", flags);
        }
      }
      return List.of();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static Process train(
      List<String> isolate, Path directory, String name, String classPath, Class<?> main)
      throws IOException {
    List<String> command = new ArrayList<>(isolate);
    command.add(System.getProperty("java.home") + "/bin/java");
    command.addAll(JvmFlags.COMMON);
    Collections.addAll(
        command,
        "-Xmx1g",
        "-XX:TieredStopAtLevel=1",
        "-XX:AOTCacheOutput=" + name + ".aot",
        "-cp",
        classPath,
        main.getName());
    if (!isolate.isEmpty()) {
      command.add("isolated");
    }
    var builder = new ProcessBuilder(command).directory(directory.toFile()).inheritIO();
    builder.environment().keySet().removeIf(variable -> variable.matches("(WEFT|OTEL)_.*"));
    return builder.start();
  }

  private static void await(Process training) throws InterruptedException {
    if (!training.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      training.destroyForcibly();
    }
  }
}
