package io.weft.overlay.agent.state;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.NewEra;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryCodec;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.RegistryState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResultCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * This host's own copy of the registry, fed with committed commands in the log's order, be it from
 * the engine on this host or from a voter over a link. Keeps the last entries for those who watch.
 */
public final class RegistryReplica {
  /** The most entries that are kept for watchers; who is further behind gets the whole state. */
  public static final int MAX_KEPT_ENTRIES = 256;

  /**
   * A committed command.
   *
   * @param afterIndex the index of the command before it; the log's other entries have indexes too
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Entry(long afterIndex, long index, long timeMillis, byte[] command) {}

  /**
   * What an entry did here.
   *
   * @param changedHosts whether a host is otherwise than before
   */
  public record Applied(
      Blob key, RegistryCommand command, CommandResult result, boolean changedHosts)
      implements Signal {}

  private final Deque<Entry> kept = new ArrayDeque<>();
  private RegistryState state;
  private long index;
  private long currentNanos;

  public RegistryReplica(RegistryState state, long index) {
    this.state = state;
    this.index = index;
  }

  public RegistryView view() {
    return state;
  }

  public long index() {
    return index;
  }

  /**
   * A majority of the voters is heard of: this copy is as new as theirs, but for what is under way.
   */
  public void isCurrent(long nowNanos) {
    currentNanos = nowNanos;
  }

  /** For how long that has not been so, in milliseconds. */
  public long ageMillis(long nowNanos) {
    return (nowNanos - currentNanos) / HostContext.NANOS_PER_MILLI;
  }

  public String stateHash() {
    return state.stateHash();
  }

  public byte[] snapshot() {
    return state.snapshot();
  }

  /** Applies an entry, unless it is in already; malformed commands leave no {@link Applied}. */
  public Optional<Applied> apply(long entryIndex, long timeMillis, byte[] command) {
    if (entryIndex <= index) {
      return Optional.empty();
    }
    byte[] result = state.apply(entryIndex, timeMillis, command);
    kept.addLast(new Entry(index, entryIndex, timeMillis, command));
    if (kept.size() > MAX_KEPT_ENTRIES) {
      kept.removeFirst();
    }
    index = entryIndex;
    try {
      RegistryCodec.Envelope envelope = RegistryCodec.decode(command);
      return Optional.of(
          new Applied(
              envelope.key(),
              envelope.command(),
              ResultCodec.decode(result),
              state.changes().stream().anyMatch(RegistryChange.HostIs.class::isInstance)));
    } catch (MalformedRegistryException e) {
      return Optional.empty();
    }
  }

  /** Takes a whole state, unless the own one is as new. */
  public boolean restore(long stateIndex, byte[] bytes) throws MalformedRegistryException {
    if (stateIndex <= index) {
      return false;
    }
    RegistryState told = RegistryState.restore(bytes);
    if (told.era() > NewEra.of(stateIndex)) {
      // What era it is of is proven by its index: voters give up their logs for a later one.
      throw new MalformedRegistryException("the snapshot's recovery epoch is ahead of its index");
    }
    state = told;
    index = stateIndex;
    kept.clear();
    return true;
  }

  /** What the last entry changed; it may have begun a new era. */
  public RegistryUpdate news(long formerEra) {
    boolean same = state.era() == formerEra;
    return new RegistryUpdate(index, state.timeMillis(), !same, same ? state.changes() : List.of());
  }

  /** The entries after an index, or empty when they are not all kept any more. */
  public Optional<List<Entry>> after(long afterIndex) {
    if (afterIndex == index) {
      return Optional.of(List.of());
    }
    List<Entry> newestFirst = new ArrayList<>();
    for (Entry entry : kept.reversed()) {
      newestFirst.add(entry);
      if (entry.afterIndex() == afterIndex) {
        return Optional.of(newestFirst.reversed());
      }
    }
    return Optional.empty();
  }
}
