package io.weft.node.backup;

import io.weft.node.datadir.HostFiles;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rotating backups. They are numbered, so that a wrong clock cannot make the newest look old. */
final class BackupDirectory {
  static final int KEPT_RECENT = 12;
  static final int KEPT_DAYS = 7;

  /** The disk space that a backup must leave free for the agent's state. */
  private static final long RESERVE_MIB = 16;

  private record Stored(long number, String day, Path file) {}

  private final Path directory;

  BackupDirectory(Path directory) {
    this.directory = directory;
  }

  Path path() {
    return directory;
  }

  /** Returns the newest backup, or null if there is none or it is damaged. */
  @Nullable Backup newest() {
    try {
      List<Stored> stored = newestFirst();
      return stored.isEmpty() ? null : Backup.read(stored.getFirst().file());
    } catch (IOException _) {
      return null;
    }
  }

  void checkRoomFor(long bytes) throws IOException {
    SecretFiles.createDirectory(directory);
    if (!Files.isWritable(directory)) {
      throw new IOException("it is read-only");
    }
    if (directory.toFile().getUsableSpace() - bytes < RESERVE_MIB << 20) {
      throw new IOException("less than " + RESERVE_MIB + " MiB would be left free");
    }
  }

  /** Adds a backup, and deletes old ones only after it is durable. */
  void add(Backup backup) throws IOException {
    byte[] content = backup.encode();
    checkRoomFor(content.length);
    SecretFiles.removeTemporaries(directory);
    long number = newestFirst().stream().mapToLong(Stored::number).max().orElse(0) + 1;
    String time = backup.head().time().replace(":", "");
    SecretFiles.write(
        directory.resolve(String.format(Locale.ROOT, "%06d-%s.backup", number, time)), content);

    Set<String> days = new HashSet<>();
    int seen = 0;
    for (Stored stored : newestFirst()) {
      boolean daily = days.size() < KEPT_DAYS && days.add(stored.day());
      if (++seen > KEPT_RECENT && !daily) {
        Files.deleteIfExists(stored.file());
      }
    }
  }

  private List<Stored> newestFirst() throws IOException {
    List<Stored> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Matcher name = HostFiles.AUTOMATIC_BACKUP.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          found.add(new Stored(Long.parseLong(name.group(1)), name.group(2), file));
        }
      }
    }
    found.sort(Comparator.comparingLong(Stored::number).reversed());
    return found;
  }
}
