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

/** Locks a data directory against other processes. Released when the process exits. */
public final class DirectoryLock implements AutoCloseable {
  static final String FILE = "lock";

  private FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  public static DirectoryLock take(Path dataDir) throws IOException {
    return new DirectoryLock(lock(openForWriting(dataDir), false, dataDir));
  }

  /**
   * Takes the lock. A read-only file system allows only a shared lock, which is upgraded once it is
   * writable.
   */
  public static DirectoryLock takeEvenIfReadOnly(Path dataDir, PendingWrites pending)
      throws IOException {
    Path file = dataDir.resolve(FILE);
    if (!Files.exists(file) || Files.isWritable(file)) {
      return take(dataDir);
    }
    DirectoryLock shared = new DirectoryLock(lock(FileChannel.open(file), true, dataDir));
    pending.attempt(FILE, () -> shared.upgrade(dataDir));
    return shared;
  }

  private synchronized void upgrade(Path dataDir) throws IOException {
    FileChannel writable = openForWriting(dataDir);
    channel.close();
    channel = lock(writable, false, dataDir);
  }

  private static FileChannel openForWriting(Path dataDir) throws IOException {
    return FileChannel.open(
        dataDir.resolve(FILE),
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  private static FileChannel lock(FileChannel channel, boolean shared, Path dataDir)
      throws IOException {
    FileLock lock;
    try {
      lock = channel.tryLock(0, Long.MAX_VALUE, shared);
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
    return channel;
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
  public synchronized void close() throws IOException {
    channel.close();
  }
}
