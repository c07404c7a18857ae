package io.weft.node.datadir;

import io.weft.linux.files.StateFiles;
import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.agent.control.RegistryTail;
import io.weft.overlay.registry.Blob;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The saved registry replica: a snapshot, and the log entries after it. */
public final class ReplicaFiles {
  private static final int CHECKSUM_BYTES = Integer.BYTES;

  private final Path snapshot;
  private final Path tailPath;

  private final RegistryTailFile tailFile;
  private volatile long savedSnapshotIndex = -1;

  ReplicaFiles(Path directory) {
    this.snapshot = directory.resolve("registry");
    this.tailPath = directory.resolve("registry.tail");

    this.tailFile = new RegistryTailFile(tailPath);
  }

  public @Nullable SavedRegistry load() throws IOException {
    if (!Files.exists(snapshot)) {
      return null;
    }
    SavedRegistry base = readIndexed(snapshot);
    try {
      return RegistryTailFile.replay(
          base, HostFiles.readBounded(tailPath, HostFiles.MAX_STATE_BYTES));
    } catch (NoSuchFileException _) {
      return base;
    } catch (IllegalArgumentException e) {
      throw HostFiles.damaged(tailPath, new IOException(e.getMessage(), e));
    }
  }

  /**
   * Sets both files aside. Without its log entries, the snapshot would undo changes such as
   * revocations.
   */
  public void setAside() {
    DamagedFiles.setAside(snapshot);
    if (!Files.exists(snapshot)) {
      DamagedFiles.setAside(tailPath);
    }
  }

  /** When the replica was last saved, which is soon after each change. */
  public Instant savedAt() throws IOException {
    Path newest = Files.exists(tailPath) ? tailPath : snapshot;
    return Files.getLastModifiedTime(newest).toInstant().truncatedTo(ChronoUnit.SECONDS);
  }

  public void save(long index, byte[] state) throws IOException {

    writeIndexed(snapshot, index, state);
    Files.deleteIfExists(tailPath);
    savedSnapshotIndex = index;
  }

  /**
   * Saves the log entries. Also writes their snapshot, if its own write failed or was superseded.
   */
  public void saveTail(RegistryTail tail) throws IOException {
    long index = tail.base().index();
    if (savedSnapshotIndex != index || !Files.exists(snapshot)) {
      save(index, tail.base().state().toByteArray());
    }
    tailFile.save(index, tail.entries().toByteArray());
  }

  private SavedRegistry readIndexed(Path file) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(HostFiles.readBounded(file, HostFiles.MAX_STATE_BYTES));
    if (bytes.remaining() < CHECKSUM_BYTES + Long.BYTES) {
      throw HostFiles.damaged(file, null);
    }
    int checksum = bytes.getInt();
    if (StateFiles.checksum(bytes) != checksum) {
      throw HostFiles.damaged(file, null);
    }
    long index = bytes.getLong();
    byte[] state = Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit());
    return new SavedRegistry(index, Blob.of(state));
  }

  private static void writeIndexed(Path file, long index, byte[] state) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(CHECKSUM_BYTES + Long.BYTES + state.length);
    bytes.position(CHECKSUM_BYTES).putLong(index).put(state);
    bytes.putInt(0, StateFiles.checksum(bytes.position(CHECKSUM_BYTES)));
    SecretFiles.write(file, bytes.array());
  }
}
