package io.weft.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes files that the runtime may read or execute at any moment. */
final class NodeFiles {
  private NodeFiles() {}

  static void replace(Path file, byte[] content, String mode) throws IOException {
    Files.move(stage(file, content, mode), file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Creates a file, or fails if it exists, even if another installer has only just created it. */
  static void create(Path file, byte[] content, String mode) throws IOException {
    Path staged = stage(file, content, mode);
    try {
      Files.createLink(file, staged);
    } finally {
      Files.delete(staged);
    }
  }

  private static Path stage(Path file, byte[] content, String mode) throws IOException {
    Path staged = file.resolveSibling(".weft.new");
    Files.deleteIfExists(staged);
    Files.write(staged, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    return Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString(mode));
  }
}
