package io.weft.node.datadir;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps two processes from working on one data directory. Goes with the process. */
public final class DirectoryLock implements AutoCloseable {
  /** Its name in the data directory. */
  static final String FILE = "lock";

  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  public static DirectoryLock take(Path dataDir) throws IOException {
    FileChannel channel =
        FileChannel.open(
            dataDir.resolve(FILE),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      lock = null;
    }
    if (lock == null) {
      channel.close();
      throw new ApiException(
          ErrorKind.REFUSED,
          "another agent, init or join is using %s: stop it first, or use a different dataDir"
              .formatted(dataDir));
    }
    return new DirectoryLock(channel);
  }

  /**
   * The process that holds the lock, if this one may see it. Unlike a PID file, it is never stale.
   */
  public static Optional<ProcessHandle> holder(Path dataDir) {
    return ProcessHandle.allProcesses()
        .filter(process -> holds(process, dataDir.resolve(FILE)))
        .findFirst();
  }

  private static boolean holds(ProcessHandle process, Path lock) {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
      return descriptors.anyMatch(descriptor -> locks(descriptor, lock));
    } catch (IOException | UncheckedIOException _) {
      return false; // exited, or another user's
    }
  }

  private static boolean locks(Path descriptor, Path lock) {
    try {
      return Files.readSymbolicLink(descriptor).endsWith(FILE)
          && Files.isSameFile(descriptor, lock)
          && Files.readString(descriptor.resolveSibling("../fdinfo/" + descriptor.getFileName()))
              .contains("\nlock:");
    } catch (IOException _) {
      return false; // closed meanwhile
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
