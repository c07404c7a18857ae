package io.weft.node.datadir;

import io.weft.overlay.agent.control.Generations;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The generation of the last start, followed by a downgrade guard.
 *
 * <p>Release 0.1.0 treats a newer registry as corrupt and rebuilds it from the Raft log, skipping
 * what it does not know. It does refuse to start if this file holds more than a number.
 *
 * <p>The {@linkplain Generations spare generations} are empty files in a directory next to it.
 */
record GenerationFile(Path path) {
  static final String SPARES = "generation.spares";

  private static final String GUARD =
      "\nDo not edit. An older build would corrupt this registry: upgrade Weft on this host.";

  long last() throws IOException {
    try {
      return Files.exists(path)
          ? Generations.spare(Long.parseLong(number(read())), usedSpares())
          : 0;
    } catch (NumberFormatException e) {
      throw new IOException(
          path + " does not contain a number; write the last generation number to it", e);
    }
  }

  /** Begins a restart's generation. The agent must start even if the disk refuses the write. */
  long next(long wallMillis, PendingWrites pending) throws IOException {
    long next = Generations.next(last(), wallMillis);
    pending.attempt("generation", () -> save(next));
    return last() < next && useSpare() ? last() : next;
  }

  void save(long generation) throws IOException {
    String number = Long.toString(generation);
    try {
      SecretFiles.write(path, (number + GUARD).getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      try {
        overwrite(number);
      } catch (IOException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e; // the caller must still report the disk
    }
    SecretFiles.createDirectory(spareDirectory());
    for (Path spare : spares()) {
      if (!Files.exists(spare)) {
        // Not synced, since losing a spare only skips generations.
        Files.createFile(
            spare,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
    }
  }

  /** Raises {@link #last} to the next spare generation, and returns whether that was possible. */
  private boolean useSpare() {
    try {
      for (Path spare : spares()) {
        if (Files.deleteIfExists(spare)) {
          SecretFiles.force(spareDirectory());
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      return false; // the failed save has already reported the disk
    }
  }

  /** Releases up to 0.5.0 made no spares, so none is used if the directory is missing. */
  private int usedSpares() {
    return Files.isDirectory(spareDirectory())
        ? (int) spares().stream().filter(spare -> !Files.exists(spare)).count()
        : 0;
  }

  private List<Path> spares() {
    return IntStream.range(0, Generations.SPARES)
        .mapToObj(n -> spareDirectory().resolve(Integer.toString(n)))
        .toList();
  }

  private Path spareDirectory() {
    return path.resolveSibling(SPARES);
  }

  /**
   * Replaces the digits in place, which works on a full disk unless its file system copies on
   * write. They lie within one sector, so a power loss cannot tear them.
   */
  private void overwrite(String number) throws IOException {
    if (number(Files.readString(path, StandardCharsets.ISO_8859_1)).length() == number.length()) {
      Files.writeString(path, number, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    }
  }

  private String read() throws IOException {
    return Files.readString(path, StandardCharsets.ISO_8859_1).strip();
  }

  private static String number(String text) {
    return text.lines().findFirst().orElse("");
  }
}
