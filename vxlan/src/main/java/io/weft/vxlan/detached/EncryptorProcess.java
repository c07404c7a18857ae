package io.weft.vxlan.detached;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.process.ProcessArguments;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.user.EncryptorSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * An encryptor process, found through /proc so that there is no PID file to go stale.
 *
 * @param command identifies its JDK, build and settings
 */
public record EncryptorProcess(ProcessHandle handle, List<String> command) {
  /** The first argument, followed by the installation path. Also matched by install.sh. */
  private static final String MARK = "-Dweft.encryptor=";

  private static final long START_SECONDS = 120;
  private static final long EXIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Per-packet methods that are small, but slow until C2 has inlined the JDK's FFM code. */
  static final List<String> FFM_METHODS =
      List.of(
          "io.weft.linux.ffi.Descriptors::tryRead",
          "io.weft.linux.ffi.Descriptors::tryWrite",
          "io.weft.linux.ffi.Epoll::await",
          "io.weft.linux.ffi.SocketAddresses::sameAddress",
          "io.weft.linux.ffi.Sockets::tryRecvmmsg",
          "io.weft.linux.ffi.Sockets::trySendmsg");

  /** This user's encryptors in the calling thread's network namespace. */
  public static List<EncryptorProcess> all() {
    return ProcessHandle.allProcesses().flatMap(process -> of(process).stream()).toList();
  }

  private static Optional<EncryptorProcess> of(ProcessHandle process) {
    Path there = procDirectory(process);
    Path here = Path.of("/proc/thread-self");
    try {
      if (!Files.isSameFile(there.resolve("ns/net"), here.resolve("ns/net"))
          || !users(there).equals(users(here))) {
        return Optional.empty();
      }
      List<String> command = ProcessArguments.of(there);
      return command.size() > 1 && command.get(1).startsWith(MARK)
          ? Optional.of(new EncryptorProcess(process, command))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // exited, or not accessible
    }
  }

  /**
   * A process's UIDs. They include the real UID, since anyone can run a setuid program with
   * arbitrary arguments.
   */
  private static List<String> users(Path process) throws IOException {
    return Files.readAllLines(process.resolve("status")).stream()
        .filter(line -> line.startsWith("Uid:"))
        .toList();
  }

  /** Whether this build can take over from the process with these settings. */
  boolean handsOverTo(EncryptorSettings settings) {
    return command.contains(handover(settings));
  }

  private static String handover(EncryptorSettings to) {
    return "-Dweft.handover=%s/%s/%s/%s"
        .formatted(
            ControlLink.HANDOVER_VERSION,
            to.local().getHostAddress(),
            to.espPort(),
            to.vxlanPort());
  }

  /** Starts a successor and ends this process. */
  EncryptorProcess succeededBy(List<String> next) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(next);
    builder.environment().put(Succession.VARIABLE, folder().toString());
    EncryptorProcess successor = start(builder);
    end();
    return successor;
  }

  /** The command line for an encryptor of this build. */
  static List<String> commandFor(ControlDirectory directory, EncryptorSettings settings)
      throws IOException {
    CRC32 build = new CRC32();
    for (Path code : code()) {
      if (Files.isRegularFile(code)) {
        build.update(Files.readAllBytes(code));
      }
    }
    List<String> java =
        List.of(
            System.getProperty("java.home") + "/bin/java",
            MARK + System.getProperty("weft.home", ""),
            "-Dweft.build=%08x/%s".formatted(build.getValue(), Runtime.version()),
            handover(settings),
            "-XX:-UsePerfData",
            "-Xms6m",
            "-Xmn2m",
            "-Xmx512m",
            "-XX:TrimNativeHeapInterval=10000",
            // Twenty times the optimising compiler's thresholds: a stream passes them within
            // seconds, and a start does not pay for it (design/runtime.md).
            "-XX:Tier4InvocationThreshold=100000",
            "-XX:Tier4MinInvocationThreshold=12000",
            "-XX:Tier4CompileThreshold=300000",
            "-XX:Tier4BackEdgeThreshold=800000",
            "-cp",
            classPath());
    return Stream.of(
            java,
            warmUpFlags(),
            JvmFlags.COMMON,
            JvmFlags.cache(System.getProperty(JvmFlags.CACHES_PROPERTY), "encryptor"),
            List.of(EncryptorMain.class.getName()),
            EncryptorMain.arguments(directory, settings))
        .flatMap(List::stream)
        .toList();
  }

  /** Gets system calls and buffer access optimized by the warm-up's few hundred frames. */
  private static List<String> warmUpFlags() {
    List<String> flags = new ArrayList<>();
    flags.add("-XX:CompileCommand=quiet");
    flags.add(compileEarly("java.nio.DirectByteBuffer::get*"));
    flags.add(compileEarly("java.nio.DirectByteBuffer::put*"));
    for (String method : FFM_METHODS) {
      flags.add(compileEarly(method));
      flags.add("-XX:CompileCommand=dontinline," + method); // or C1 gives its callers a slow copy
    }
    return flags;
  }

  private static String compileEarly(String method) {
    return "-XX:CompileCommand=CompileThresholdScaling," + method + ",0.003";
  }

  /** The jars or directories of the data plane, its API and the Linux library. */
  private static List<Path> code() {
    return Stream.of(EncryptorMain.class, DesiredState.class, NativeBuffer.class)
        .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
        .map(url -> Path.of(URI.create(url.toString())))
        .distinct()
        .toList();
  }

  /**
   * The encryptor's class path. No dependencies are needed, but class directories take precedence,
   * as in this process.
   */
  public static String classPath() {
    Stream<Path> folders =
        Stream.of(System.getProperty("java.class.path").split(":", -1))
            .filter(entry -> !entry.isEmpty())
            .map(Path::of)
            .filter(Files::isDirectory);
    return Stream.concat(folders, code().stream())
        .map(entry -> entry.toAbsolutePath().toString())
        .collect(Collectors.joining(":"));
  }

  /** Starts an encryptor in the calling thread's network namespace, and waits until it listens. */
  static EncryptorProcess start(ProcessBuilder builder) throws IOException {
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    CompletableFuture<Process> heard = new CompletableFuture<>();
    var _ =
        heard
            .orTimeout(START_SECONDS, TimeUnit.SECONDS)
            .exceptionally(_ -> process.destroyForcibly());
    String last = "no output";
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.equals(EncryptorMain.READY)) {
          return new EncryptorProcess(process.toHandle(), builder.command());
        }
        last = line.startsWith("\t") ? last : line; // skip stack frames
      }
    } finally {
      heard.complete(process);
    }
    throw new IOException(last);
  }

  /** The process's directory in /proc. */
  public Path folder() {
    return procDirectory(handle);
  }

  private static Path procDirectory(ProcessHandle process) {
    return Path.of("/proc", Long.toString(process.pid()));
  }

  /** Kills the process and waits until its port is free. */
  public void end() {
    handle.destroyForcibly();
    long since = System.nanoTime();
    while (hasDescriptors() && System.nanoTime() - since < EXIT_TIMEOUT_NANOS) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * Whether the process may still hold descriptors. Descriptors close with the last thread; the
   * main thread stays a zombie until reaped.
   */
  private boolean hasDescriptors() {
    try {
      String status = Files.readString(folder().resolve("status"));
      return !status.contains("\nState:\tZ") || !status.contains("\nThreads:\t1\n");
    } catch (IOException gone) {
      return false;
    }
  }
}
