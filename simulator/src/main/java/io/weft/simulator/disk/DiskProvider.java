package io.weft.simulator.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Performs each operation in a disk's cache and, if it succeeds, records it as unsynced. */
final class DiskProvider extends FileSystemProvider {
  private final Disk disk;

  DiskProvider(Disk disk) {
    this.disk = disk;
  }

  /** The path in the cache. There are no links, so the normalized path identifies a file. */
  private Path cached(Path path) {
    disk.owner.beforeAccess();
    return disk.unwrap(path).toAbsolutePath().normalize();
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    Path file = cached(path);
    boolean writes =
        options.contains(StandardOpenOption.WRITE) || options.contains(StandardOpenOption.APPEND);
    if (!writes && Files.isDirectory(file)) {
      return new DiskChannel(disk, disk.namespace.get(file), null, options);
    }
    long sizeBefore = Files.exists(file) ? Files.size(file) : 0;
    boolean creates =
        !Files.exists(file)
            && (options.contains(StandardOpenOption.CREATE)
                || options.contains(StandardOpenOption.CREATE_NEW));
    if (writes && (creates || options.contains(StandardOpenOption.TRUNCATE_EXISTING))) {
      disk.health.checkChange(creates);
    }
    FileChannel channel = FileChannel.open(file, options, attributes);
    Inode inode = disk.namespace.create(file, false);
    if (channel.size() < sizeBefore) {
      inode.truncate(0);
    }
    if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
      delete(path);
    }
    return new DiskChannel(disk, inode, channel, options);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> accepted = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(cached(directory))) {
      for (Path entry : entries) {
        Path path = directory.resolve(String.valueOf(entry.getFileName()));
        if (filter.accept(path)) {
          accepted.add(path);
        }
      }
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return accepted.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    if (!Files.exists(cached(path))) {
      disk.health.checkChange(true);
    }
    disk.namespace.create(Files.createDirectory(cached(path), attributes), true);
  }

  @Override
  public void delete(Path path) throws IOException {
    if (Files.exists(cached(path))) {
      disk.health.checkChange(false);
    }
    Files.delete(cached(path));
    disk.namespace.delete(cached(path));
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) throws IOException {
    disk.health.checkChange(true);
    Path target = Files.copy(cached(from), cached(to), options);
    if (!isSameFile(from, to)) {
      disk.namespace.delete(target);
      Inode inode = disk.namespace.create(target, Files.isDirectory(target));
      if (!inode.directory) {
        inode.write(0, ByteBuffer.wrap(Files.readAllBytes(target)));
      }
    }
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    disk.health.checkChange(false);
    // An atomic move replaces its target on Linux, but not in Jimfs.
    if (List.of(options).contains(StandardCopyOption.ATOMIC_MOVE)) {
      Files.move(cached(from), cached(to), StandardCopyOption.REPLACE_EXISTING);
    } else {
      Files.move(cached(from), cached(to), options);
    }
    disk.namespace.move(cached(from), cached(to));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    Path file = cached(path);
    file.getFileSystem().provider().checkAccess(file, modes);
  }

  @Override
  public FileChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return other.getFileSystem().equals(disk) && Files.isSameFile(cached(one), cached(other));
  }

  @Override
  public boolean isHidden(Path path) throws IOException {
    return Files.isHidden(cached(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return Files.getFileStore(cached(path));
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return Files.getFileAttributeView(cached(path), type, options);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return Files.readAttributes(cached(path), type, options);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return Files.readAttributes(cached(path), names, options);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    Files.setAttribute(cached(path), name, value, options);
  }

  @Override
  public void createLink(Path link, Path existing) {
    throw Disk.unsupported("links");
  }

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes) {
    throw Disk.unsupported("links");
  }

  @Override
  public String getScheme() {
    return "weft-disk";
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw Disk.unsupported("mounting");
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return disk;
  }

  @Override
  public Path getPath(URI uri) {
    return disk.getPath(uri.getPath());
  }
}
