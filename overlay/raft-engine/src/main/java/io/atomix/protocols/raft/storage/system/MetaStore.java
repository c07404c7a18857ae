package io.atomix.protocols.raft.storage.system;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.weft.raft.EntryCodec;
import io.weft.raft.store.RaftStore;
import io.weft.raft.store.Vote;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Stores the term, vote and configuration. */
public final class MetaStore implements AutoCloseable {
  private final RaftStore store;
  private final EntryCodec codec;

  public MetaStore(RaftStore store, EntryCodec codec) {
    this.store = store;
    this.codec = codec;
  }

  /** Also clears the vote. */
  public void storeTerm(long term) {
    save(new Vote(term, null));
  }

  public long loadTerm() {
    return store.vote().term();
  }

  public void storeVote(@Nullable MemberId candidate) {
    save(new Vote(loadTerm(), candidate == null ? null : candidate.id()));
  }

  public @Nullable MemberId loadVote() {
    String candidate = store.vote().candidate();
    return candidate == null ? null : MemberId.from(candidate);
  }

  /** Whether a log with this end is behind the one that this server discarded. */
  public boolean hadMoreThan(long lastIndex, long lastTerm) {
    return store.forgotten().isLackedBy(lastIndex, lastTerm);
  }

  private void save(Vote vote) {
    try {
      if (!vote.equals(store.vote())) {
        store.saveVote(vote);
      }
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  public void storeConfiguration(Configuration configuration) {
    try {
      store.saveMembers(codec.serialize(configuration));
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  public @Nullable Configuration loadConfiguration() {
    return store.members().map(bytes -> (Configuration) codec.decode(bytes)).orElse(null);
  }

  @Override
  public void close() {}
}
