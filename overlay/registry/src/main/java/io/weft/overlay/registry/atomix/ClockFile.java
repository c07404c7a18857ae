package io.weft.overlay.registry.atomix;

import io.weft.raft.LogClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the log clock across agent restarts. A reading relies on the monotonic clock, so it is
 * valid only for the same kernel boot ID (random(4)) and needs no fsync.
 */
final class ClockFile {
  /** Stored next to the log directory. */
  static final String NAME = "raft-clock";

  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /** Drift allowed before the file is rewritten. */
  private static final long TOLERANCE_MILLIS = 250;

  private static final long FAR_MILLIS = 60_000;

  private final Path file;
  private final @Nullable String boot;
  private LogClock.@Nullable Reading saved;

  ClockFile(Path file) {
    this(file, BOOT_ID);
  }

  ClockFile(Path file, Path bootId) {
    this.file = file;
    this.boot = firstLine(bootId);
  }

  private static @Nullable String firstLine(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.US_ASCII).getFirst().strip();
    } catch (IOException | RuntimeException e) {
      return null; // no boot ID, so readings are never reused
    }
  }

  /** The previous process's last reading; empty after a reboot. */
  Optional<LogClock.Reading> read() {
    if (boot == null || !Files.exists(file)) {
      return Optional.empty();
    }
    try {
      List<String> words = List.of(Files.readString(file).strip().split(" ", -1));
      if (words.size() != 3 || !words.getFirst().equals(boot)) {
        return Optional.empty();
      }
      LogClock.Reading last =
          new LogClock.Reading(Long.parseLong(words.get(1)), Long.parseLong(words.get(2)));
      warnIfFarFromWallClock(last);
      return Optional.of(last);
    } catch (IOException | NumberFormatException e) {
      LOG.warn("cannot read {}; starting the registry clock from the wall clock", file, e);
      return Optional.empty();
    }
  }

  private void warnIfFarFromWallClock(LogClock.Reading last) {
    long now = last.millis() + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.nanos());
    long ahead = now - System.currentTimeMillis();
    if (Math.abs(ahead) > FAR_MILLIS) {
      LOG.warn(
          "the registry clock is {} s {} the wall clock and is slewing toward it at 1/16 of"
              + " elapsed time; to reset it now, check the wall clock on all voters, stop them all,"
              + " delete {} on each, and restart them",
          Math.abs(ahead) / 1_000,
          ahead > 0 ? "ahead of" : "behind",
          file);
    }
  }

  /** Saves a reading if the stored one has drifted. */
  void save(LogClock.Reading now) {
    LogClock.Reading last = saved;
    if (boot == null || (last != null && Math.abs(offset(now) - offset(last)) < TOLERANCE_MILLIS)) {
      return;
    }
    saved = now;
    try {
      Path fresh = file.resolveSibling(NAME + ".tmp");
      Files.writeString(fresh, "%s %d %d%n".formatted(boot, now.millis(), now.nanos()));
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      LOG.debug("cannot save the registry clock", e); // falls back to the wall clock
    }
  }

  private static long offset(LogClock.Reading reading) {
    return reading.millis() - TimeUnit.NANOSECONDS.toMillis(reading.nanos());
  }
}
