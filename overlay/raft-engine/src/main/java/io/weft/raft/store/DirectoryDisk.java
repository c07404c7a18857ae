package io.weft.raft.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** A file system directory, created on first write. */
public final class DirectoryDisk implements Disk {
  private final Path directory;

  /** Whether this directory's entry in its parent has been synced. */
  private boolean entrySynced;

  public DirectoryDisk(Path directory) {
    this.directory = directory;
  }

  @Override
  public List<String> list() throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  /** Creates the directory and syncs its parents, without which a power loss could lose it. */
  private void create() throws IOException {
    if (entrySynced && Files.exists(directory)) {
      return;
    }
    Path above = directory.toAbsolutePath().getParent();
    Path present = above;
    while (present != null && !Files.exists(present)) {
      present = present.getParent();
    }
    Files.createDirectories(directory);
    while (above != null) {
      sync(above); // even if it existed: its creator may have crashed first
      above = above.equals(present) ? null : above.getParent();
    }
    entrySynced = true;
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
      names.force(true);
    }
  }

  @Override
  public OpenFile open(String name) throws IOException {
    create();
    return new Channel(
        FileChannel.open(
            directory.resolve(name),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE));
  }

  /** Unlike {@link #open}, this works on a read-only file system. */
  @Override
  public byte[] read(String name) throws IOException {
    return Files.readAllBytes(directory.resolve(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(
        directory.resolve(from),
        directory.resolve(to),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void sync() throws IOException {
    create();
    sync(directory);
  }

  @Override
  public String describe(String name) {
    return directory.resolve(name).toString();
  }

  private record Channel(FileChannel channel) implements OpenFile {
    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void read(long at, ByteBuffer into) throws IOException {
      long next = at;
      while (into.hasRemaining()) {
        int read = channel.read(into, next);
        if (read < 0) {
          throw new EOFException("the file ends at byte " + next);
        }
        next += read;
      }
    }

    @Override
    public void write(long at, ByteBuffer from) throws IOException {
      long next = at;
      while (from.hasRemaining()) {
        next += channel.write(from, next);
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      channel.force(false); // fdatasync includes the length
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
