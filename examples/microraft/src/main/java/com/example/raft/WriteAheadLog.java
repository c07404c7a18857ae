package com.example.raft;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Raft's durable state, as one file of checksummed records. The file is never compacted. */
public final class WriteAheadLog implements RaftStore {
  private static final int HEADER_BYTES = 8;
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private record TruncateFrom(long index) implements Serializable {}

  private final FileChannel file;
  private final Bug bug;

  // The state at recovery. Later records only go to the file.
  private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();
  private RaftEndpointPersistentState self;
  private RaftGroupMembersView group;
  private RaftTermPersistentState term = withoutVote(0);
  private SnapshotEntry snapshot;

  /** Opens or creates the log in a directory, and recovers it. */
  public WriteAheadLog(Path directory, Bug bug) throws IOException {
    this.bug = bug;
    Path path = directory.resolve("raft.wal");
    file = FileChannel.open(path, CREATE, APPEND);
    int intactBytes = replay(ByteBuffer.wrap(Files.readAllBytes(path)));
    if (bug != Bug.TORN_TAIL_KEPT) {
      file.truncate(intactBytes);
    }
    file.force(true);
    try (var parent = FileChannel.open(directory)) {
      parent.force(true);
    }
  }

  /** Applies the records before the first torn one, and returns their total size. */
  private int replay(ByteBuffer bytes) throws IOException {
    int intactBytes = 0;
    while (bytes.remaining() >= HEADER_BYTES) {
      int length = bytes.getInt();
      int checksum = bytes.getInt();
      if (length <= 0 || length > bytes.remaining()) {
        break;
      }
      byte[] body = new byte[length];
      bytes.get(body);
      if (checksum(body) != checksum) {
        break;
      }
      apply(Codec.decode(body));
      intactBytes = bytes.position();
    }
    return intactBytes;
  }

  private void apply(Object value) throws IOException {
    switch (value) {
      case RaftEndpointPersistentState state -> self = state;
      case RaftGroupMembersView view -> group = view;
      case RaftTermPersistentState state ->
          term = bug == Bug.VOTE_FORGOTTEN ? withoutVote(state.getTerm()) : state;
      case SnapshotChunk chunk -> snapshot = snapshotOf(chunk);
      case LogEntry entry -> entries.put(entry.getIndex(), entry);
      case TruncateFrom from -> entries.tailMap(from.index()).clear();
      default -> throw new IOException("unknown log record " + value.getClass());
    }
  }

  /** Empty if the replica has never finished starting. */
  Optional<RestoredRaftState> recovered() {
    return self == null || group == null
        ? Optional.empty()
        : Optional.of(
            new RestoredRaftState(self, group, term, snapshot, new ArrayList<>(entries.values())));
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
    append(state);
    file.force(false);
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView view) throws IOException {
    append(view);
    file.force(false);
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
    append(state);
    if (bug != Bug.VOTE_NOT_SYNCED) {
      file.force(false);
    }
  }

  @Override
  public void persistLogEntries(List<LogEntry> added) throws IOException {
    for (LogEntry entry : added) {
      append(entry);
    }
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) throws IOException {
    append(chunk);
  }

  @Override
  public void truncateLogEntriesFrom(long index) throws IOException {
    append(new TruncateFrom(index));
  }

  @Override
  public void truncateLogEntriesUntil(long index) {}

  @Override
  public void deleteSnapshotChunks(long index, int count) {}

  @Override
  public void flush() throws IOException {
    if (bug != Bug.LOG_NOT_SYNCED) {
      file.force(false);
    }
  }

  private void append(Object value) throws IOException {
    byte[] body = Codec.encode(value);
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + body.length);
    bytes.putInt(body.length).putInt(checksum(body)).put(body).flip();
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  private static int checksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static RaftTermPersistentState withoutVote(int term) {
    return MODELS.createRaftTermPersistentStateBuilder().setTerm(term).build();
  }

  /** {@link KeyValueMachine} writes each snapshot as one chunk. */
  private static SnapshotEntry snapshotOf(SnapshotChunk chunk) {
    return MODELS
        .createSnapshotEntryBuilder()
        .setIndex(chunk.getIndex())
        .setTerm(chunk.getTerm())
        .setSnapshotChunks(List.of(chunk))
        .setGroupMembersView(chunk.getGroupMembersView())
        .build();
  }
}
