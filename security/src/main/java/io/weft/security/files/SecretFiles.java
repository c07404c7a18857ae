package io.weft.security.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Atomic, durable writes of secret files: write a temporary file, fsync it, rename it, and fsync
 * the directory. Files are created with mode 0600 and directories with 0700.
 */
public final class SecretFiles {
  /** Size limit for {@link #read}; far above any real secret. */
  public static final int MAX_BYTES = 1 << 20;

  private static final String TEMPORARY = ".weft-tmp";

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> OWNER_ONLY_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private SecretFiles() {}

  /**
   * Replaces the content of a file.
   *
   * @throws IOException when the file cannot be written; the old content is then still in place
   */
  public static void write(Path file, byte[] content) throws IOException {
    Path target = file.toAbsolutePath();
    Path directory = target.getParent();
    Path name = target.getFileName();
    if (directory == null || name == null) {
      throw new IOException("not a file that can be written: " + file);
    }
    createDirectory(directory);
    Path temporary =
        Files.createTempFile(directory, "." + name, TEMPORARY, permissions(OWNER_ONLY));
    try {
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        channel.force(true);
      }
      Files.move(
          temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      Files.deleteIfExists(temporary);
      // A failed write(2) reports only its errno.
      throw e instanceof FileSystemException
          ? e
          : new FileSystemException(target.toString(), null, e.getMessage());
    }
    force(directory);
  }

  /** Removes temporary files left by killed writers. Must not run concurrently with a write. */
  public static void removeTemporaries(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(SecretFiles::isTemporary).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static boolean isTemporary(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.startsWith(".") && name.endsWith(TEMPORARY) && Files.isRegularFile(file);
  }

  /**
   * Reads a whole file.
   *
   * @throws NoSuchFileException if it does not exist
   * @throws IOException if it is unreadable or larger than {@link #MAX_BYTES}
   */
  public static byte[] read(Path file) throws IOException {
    long size = Files.size(file);
    if (size > MAX_BYTES) {
      throw new IOException(
          file + " has " + size + " bytes; at most " + MAX_BYTES + " are allowed");
    }
    return Files.readAllBytes(file);
  }

  /** Creates a directory and its parents with mode 0700. Existing ones keep their mode. */
  public static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, permissions(OWNER_ONLY_DIRECTORY));
    }
  }

  private static FileAttribute<?>[] permissions(Set<PosixFilePermission> permissions) {
    if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
      return new FileAttribute<?>[0];
    }
    return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)};
  }

  /** Sets a directory's mode to 0700. */
  public static void narrow(Path directory) throws IOException {
    if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(directory, OWNER_ONLY_DIRECTORY);
    }
  }

  /** Syncs a directory, so that renames in it survive a power loss. */
  public static void force(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
