package io.weft.simulator.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An open file that records its writes, or an open directory, which can only be synced. */
final class DiskChannel extends FileChannel {
  private static final int TRANSFER_BYTES = 8192;

  private final Disk disk;
  private final Inode inode;
  private final @Nullable FileChannel cached;
  private final boolean syncsEachWrite;
  private final boolean appends;

  DiskChannel(
      Disk disk, Inode inode, @Nullable FileChannel cached, Set<? extends OpenOption> options) {
    this.disk = disk;
    this.inode = inode;
    this.cached = cached;
    syncsEachWrite =
        options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC);
    appends = options.contains(StandardOpenOption.APPEND);
    disk.openFiles.add(this);
  }

  private FileChannel file() throws IOException {
    disk.owner.beforeAccess();
    if (cached == null) {
      throw new IOException("Is a directory");
    }
    return cached;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    disk.owner.beforeAccess();
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    disk.owner.beforeSync();
    disk.health.checkSync(inode);
    disk.namespace.sync(inode);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    long start = position();
    int count = write(source, start);
    position(start + count);
    return count;
  }

  @Override
  public int write(ByteBuffer source, long position) throws IOException {
    long start = appends ? size() : position;
    ByteBuffer data = source.slice();
    data.limit(disk.health.writable(data.remaining(), start + data.remaining() > size()));
    int count = file().write(data, start);
    source.position(source.position() + count);
    inode.write(start, data.flip());
    disk.owner.afterWrite(count);
    if (syncsEachWrite) {
      force(true);
    }
    return count;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    long count = 0;
    for (ByteBuffer source : List.of(sources).subList(offset, offset + length)) {
      count += write(source);
      if (source.hasRemaining()) {
        break;
      }
    }
    return count;
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long position, long count)
      throws IOException {
    long done = 0;
    while (done < count) {
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(TRANSFER_BYTES, count - done));
      if (source.read(buffer) <= 0) {
        break;
      }
      buffer.flip();
      while (buffer.hasRemaining()) {
        done += write(buffer, position + done);
      }
    }
    return done;
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    boolean shrinks = size < size();
    if (shrinks) {
      disk.health.checkChange(false);
    }
    file().truncate(size);
    if (shrinks) {
      inode.truncate(size);
    }
    return this;
  }

  @Override
  protected void implCloseChannel() throws IOException {
    disk.openFiles.remove(this);
    if (cached != null) {
      cached.close();
    }
  }

  @Override
  public FileChannel position(long position) throws IOException {
    file().position(position);
    return this;
  }

  @Override
  public long position() throws IOException {
    return appends ? size() : file().position();
  }

  @Override
  public long size() throws IOException {
    return file().size();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    return file().read(target);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return file().read(target, position);
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
    return file().read(targets, offset, length);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    return file().transferTo(position, count, target);
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long position, long size) {
    throw Disk.unsupported("memory mapping");
  }

  @Override
  public FileLock lock(long position, long size, boolean shared) throws IOException {
    return file().lock(position, size, shared);
  }

  @Override
  public FileLock tryLock(long position, long size, boolean shared) throws IOException {
    return file().tryLock(position, size, shared);
  }
}
