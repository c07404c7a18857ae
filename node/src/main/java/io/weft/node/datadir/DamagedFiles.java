package io.weft.node.datadir;

import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last damaged version of each file that the agent can do without. Health reports them
 * until an operator removes them.
 */
public final class DamagedFiles {
  public static final String DIRECTORY = "damaged";

  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private DamagedFiles() {}

  /** Moves a file of the data directory, if it exists. A failure is only logged. */
  public static void setAside(Path file) {
    if (Files.exists(file)) {
      attempt(file, () -> Files.move(file, target(file), StandardCopyOption.ATOMIC_MOVE));
    }
  }

  /** Saves a copy of a damaged file and overwrites it. Use this if a missing file has a meaning. */
  static void replace(Path file, byte[] content) {
    attempt(
        file,
        () -> {
          Files.copy(file, target(file));
          SecretFiles.write(file, content);
        });
  }

  private static void attempt(Path file, PendingWrites.Write move) {
    try {
      SecretFiles.createDirectory(file.resolveSibling(DIRECTORY));
      HostFiles.deleteTree(target(file));
      move.run();
      LOG.warn("event=file-set-aside path={}", target(file));
    } catch (IOException e) {
      LOG.warn("event=file-not-set-aside path={} cause=\"{}\"", file, e.toString());
    }
  }

  private static Path target(Path file) {
    return file.resolveSibling(DIRECTORY).resolve(String.valueOf(file.getFileName()));
  }

  public static List<String> names(Path dataDir) {
    String[] names = dataDir.resolve(DIRECTORY).toFile().list();
    return names == null ? List.of() : Arrays.stream(names).sorted().toList();
  }
}
