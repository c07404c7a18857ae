package io.weft.node.datadir;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes to the data directory that are repeated later if they fail. Thread-safe. */
public final class PendingWrites {
  /** An idempotent write. */
  public interface Write {
    void run() throws IOException;
  }

  private final Path directory;
  private final SequencedMap<String, Write> failed = new LinkedHashMap<>();
  private Consumer<String> listener = _ -> {};
  private @Nullable String cause;

  PendingWrites(Path directory) {
    this.directory = directory;
  }

  /** Reports each failure from now on, and at once an earlier one. */
  public synchronized void onFailure(Consumer<String> report) {
    listener = report;
    if (cause != null) {
      report.accept(cause);
    }
  }

  /** Writes now if possible. Replaces a failed write of the same name. */
  public synchronized void attempt(String name, Write write) {
    failed.remove(name);
    try {
      write.run();
    } catch (IOException e) {
      failed.put(name, write);
      cause = describe(e);
      listener.accept(cause);
    }
  }

  /** Repeats the failed writes in order, up to the first that fails again. */
  public synchronized void flush() throws IOException {
    while (!failed.isEmpty()) {
      failed.firstEntry().getValue().run();
      failed.pollFirstEntry();
    }
    cause = null;
  }

  public synchronized boolean isEmpty() {
    return failed.isEmpty();
  }

  /**
   * Describes a failed write. It names the directory, since the file is often a temporary one with
   * a random name.
   */
  public String describe(IOException e) {
    String reason = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
    return "cannot write to %s: %s"
        .formatted(directory, reason != null ? reason : e.getClass().getSimpleName());
  }
}
