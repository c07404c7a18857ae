package io.atomix.protocols.raft.storage.snapshot;

import io.atomix.storage.buffer.Buffer;
import io.atomix.storage.buffer.HeapBuffer;
import io.atomix.utils.time.WallClockTimestamp;
import io.weft.raft.store.StateSnapshot;
import java.io.ByteArrayOutputStream;

/** A snapshot that is saved, or being written in memory. */
public final class Snapshot implements AutoCloseable {
  private static final int FIRST_BYTES = 4 << 10;

  private final SnapshotStore store;
  private final StateSnapshot saved;
  private final ByteArrayOutputStream written = new ByteArrayOutputStream(0);

  Snapshot(SnapshotStore store, StateSnapshot saved) {
    this.store = store;
    this.saved = saved;
  }

  /** The last included index. */
  public long index() {
    return saved.index();
  }

  /**
   * Carries the last included term. Log comparisons need it, and Atomix has no field for it, but
   * transmits this unused one.
   */
  public WallClockTimestamp timestamp() {
    return WallClockTimestamp.from(saved.term());
  }

  /** Atomix's snapshot format. */
  public int version() {
    return 1;
  }

  /** Opens a writer that appends. */
  public SnapshotWriter openWriter() {
    return new SnapshotWriter(HeapBuffer.allocate(FIRST_BYTES, Integer.MAX_VALUE), this);
  }

  /** Called by the writer as it closes. */
  void closeWriter(SnapshotWriter writer) {
    Buffer buffer = writer.buffer();
    byte[] bytes = new byte[buffer.position()];
    buffer.read(0, bytes, 0, bytes.length);
    written.writeBytes(bytes);
  }

  public SnapshotReader openReader() {
    return new SnapshotReader(HeapBuffer.wrap(saved.state()), this);
  }

  /** Called by the reader as it closes. */
  void closeReader(SnapshotReader reader) {}

  /** Does nothing; {@link #complete} saves the snapshot. */
  public Snapshot persist() {
    return this;
  }

  /** Saves the snapshot durably. */
  public Snapshot complete() {
    store.save(new StateSnapshot(saved.index(), saved.term(), written.toByteArray()));
    return this;
  }

  @Override
  public void close() {}

  /** Called for an aborted transfer, which has written nothing to disk. */
  public void delete() {}
}
