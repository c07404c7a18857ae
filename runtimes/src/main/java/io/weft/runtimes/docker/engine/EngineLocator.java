package io.weft.runtimes.docker.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the dockerd that serves an API socket. Peer credentials cannot: under socket activation
 * they are systemd's, and after a restart of the agent no plugin call is due. Thread-safe.
 */
final class EngineLocator {
  private final Path socket;

  /** The result of the last search. A handle knows its start time, so it survives PID reuse. */
  private volatile @Nullable ProcessHandle found;

  EngineLocator(Path socket) {
    this.socket = socket;
  }

  /** Throws if the engine is down, or in a PID namespace that the agent cannot see. */
  EngineProcess locate() throws IOException {
    return find()
        .orElseThrow(() -> new IOException("the agent sees no dockerd that listens on " + socket));
  }

  Optional<EngineProcess> find() {
    return Optional.ofNullable(found)
        .filter(ProcessHandle::isAlive)
        .flatMap(handle -> engineAt(Long.toString(handle.pid())))
        .or(this::fromPidFile)
        .or(this::search);
  }

  private Optional<EngineProcess> fromPidFile() {
    try {
      String pid = Files.readString(socket.resolveSibling("docker.pid")).strip();
      // The file may be stale, or come from another PID namespace.
      return Optional.of(EngineProcess.of(Path.of("/proc", pid)))
          .filter(process -> process.isDockerd() || listens(process));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private Optional<EngineProcess> search() {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path directory : all) {
        String pid = String.valueOf(directory.getFileName());
        Optional<EngineProcess> engine = engineAt(pid).filter(this::listens);
        if (engine.isPresent()) {
          found = ProcessHandle.of(Long.parseLong(pid)).orElse(null);
          return engine;
        }
      }
    } catch (IOException _) {
      // Without /proc, no process is visible.
    }
    return Optional.empty();
  }

  /** Excludes other engines, such as nested ones, and users' processes with the same name. */
  private boolean listens(EngineProcess process) {
    try {
      return Files.getOwner(process.directory()).equals(Files.getOwner(socket))
          && process.listensOn(socket);
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }

  private static Optional<EngineProcess> engineAt(String pid) {
    try {
      Path directory = Path.of("/proc", pid);
      // Unlike cmdline, comm can be read while the process is stuck in a page fault.
      return Files.readString(directory.resolve("comm")).startsWith("dockerd")
          ? Optional.of(EngineProcess.of(directory)).filter(EngineProcess::isDockerd)
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
