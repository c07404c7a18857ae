package io.weft.overlay.agent.state;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The local registry replica. Applies committed commands in log order, from the local engine or a
 * remote voter, and retains recent entries for watchers.
 */
public final class RegistryReplica {
  /** The number of entries retained for watchers. A watcher that lags further gets a snapshot. */
  public static final int MAX_KEPT_ENTRIES = 256;

  /**
   * A committed command.
   *
   * @param afterIndex the previous command's index; command indexes have gaps
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Entry(long afterIndex, long index, long timeMillis, byte[] command) {}

  /** The result of applying an entry. */
  public record Applied(
      Blob key, RegistryCommand command, CommandResult result, boolean changedHosts)
      implements Signal {}

  private final Deque<Entry> recent = new ArrayDeque<>();
  private @Nullable EffectivePolicies effective;
  private RegistryState state;
  private long index;
  private long currentNanos;

  /** The hosts with a worker's grant; null until needed, and after the state is replaced. */
  private @Nullable Set<NodeId> workers;

  public RegistryReplica(RegistryState state, long index) {
    this.state = state;
    this.index = index;
  }

  public RegistryView view() {
    return state;
  }

  /** The policies that this host enforces. */
  public PolicyIndex policies() {
    return effective == null ? state.policyIndex() : effective.with(state.policyIndex());
  }

  /** Adds a local source's policies to {@link #policies}. A host has one source at most. */
  public void setLocalPolicies(PolicyIndex policies, Predicate<Policy> isCopy) {
    if (effective == null) {
      effective = new EffectivePolicies(isCopy);
    }
    effective.setLocal(policies);
  }

  public long index() {
    return index;
  }

  /** Records contact with a quorum: the replica is current except for entries in flight. */
  public void isCurrent(long nowNanos) {
    currentNanos = nowNanos;
  }

  /** The time since the last contact with a quorum. */
  public long ageMillis(long nowNanos) {
    return (nowNanos - currentNanos) / HostContext.NANOS_PER_MILLI;
  }

  public String stateHash() {
    return state.stateHash();
  }

  public byte[] snapshot() {
    return state.snapshot();
  }

  /** Applies an entry. Returns empty for a duplicate or malformed one. */
  public Optional<Applied> apply(long entryIndex, long timeMillis, byte[] command) {
    if (entryIndex <= index) {
      return Optional.empty();
    }
    long epoch = state.recoveryEpoch();
    byte[] result = state.apply(entryIndex, timeMillis, command);
    updateWorkers(lastUpdate(epoch));
    recent.addLast(new Entry(index, entryIndex, timeMillis, command));
    if (recent.size() > MAX_KEPT_ENTRIES) {
      recent.removeFirst();
    }
    index = entryIndex;
    RegistryCodec.Envelope envelope = state.lastCommand();
    if (envelope == null) {
      return Optional.empty();
    }
    try {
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

  /** Whether the registry lists a worker, even one that has left. */
  public boolean hasWorkers() {
    if (workers == null) {
      workers =
          new TreeSet<>(
              state.hosts().stream()
                  .filter(host -> host.grant().isWorker())
                  .map(Host::id)
                  .toList());
    }
    return !workers.isEmpty();
  }

  private void updateWorkers(RegistryUpdate update) {
    if (update.reset() || workers == null) {
      workers = null;
      return;
    }
    for (RegistryChange change : update.changes()) {
      switch (change) {
        case RegistryChange.HostIs(var host) when host.grant().isWorker() -> workers.add(host.id());
        case RegistryChange.HostIs(var host) -> workers.remove(host.id());
        case RegistryChange.HostGone(var id) -> workers.remove(id);
        default -> {}
      }
    }
  }

  /** Installs a snapshot if it is newer than the replica. */
  public boolean restore(long stateIndex, byte[] bytes) throws MalformedRegistryException {
    if (stateIndex <= index) {
      return false;
    }
    RegistryState restored = RegistryState.restore(bytes);
    if (restored.recoveryEpoch() > RecoveryEpoch.of(stateIndex)) {
      // The index must prove the epoch, because voters discard their logs for a later one.
      throw new MalformedRegistryException("the snapshot's recovery epoch is ahead of its index");
    }
    state = restored;
    workers = null;
    index = stateIndex;
    recent.clear();
    return true;
  }

  /** The last entry's changes, which may include a new recovery epoch. */
  public RegistryUpdate lastUpdate(long formerEpoch) {
    boolean same = state.recoveryEpoch() == formerEpoch;
    return new RegistryUpdate(index, state.timeMillis(), !same, same ? state.changes() : List.of());
  }

  /** The entries after an index, or empty if some were evicted. */
  public Optional<List<Entry>> after(long afterIndex) {
    if (afterIndex == index) {
      return Optional.of(List.of());
    }
    List<Entry> newestFirst = new ArrayList<>();
    for (Entry entry : recent.reversed()) {
      newestFirst.add(entry);
      if (entry.afterIndex() == afterIndex) {
        return Optional.of(newestFirst.reversed());
      }
    }
    return Optional.empty();
  }
}
