package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.agent.control.RegistryTail;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.RegistryView;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Saves the replica as a snapshot, or as the entries since the last one. A change must not cost a
 * whole snapshot unless that is small.
 */
final class ReplicaSaver {
  private static final int MAX_TAIL_BYTES = 64 << 10;
  private static final int SMALL_SNAPSHOT_BYTES = 16 << 10;

  private final RegistryReplica replica;
  private final Storage storage;
  private @Nullable SavedRegistry base;
  private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
  private long savedIndex;
  private int baseLevel;
  private int snapshotBytes;

  ReplicaSaver(RegistryReplica replica, Storage storage) {
    this.replica = replica;
    this.storage = storage;
  }

  void save() {
    RegistryView view = replica.view();
    long previousIndex = savedIndex;
    savedIndex = replica.index();
    // The snapshot's feature level is what blocks a downgrade.
    if (base != null && baseLevel == view.featureLevel()) {
      List<RegistryReplica.Entry> entries = replica.after(previousIndex).orElse(List.of());
      if (!entries.isEmpty()
          && entries.stream().mapToInt(e -> e.command().length).sum()
              <= MAX_TAIL_BYTES - tail.size()) {
        // Concatenated protobuf messages parse as one with all their entries.
        tail.writeBytes(EntryBatches.encode(entries).toByteArray());
        storage.saveRegistry(new RegistryTail(base, Blob.of(tail.toByteArray())));
        return;
      }
    }
    byte[] state = replica.snapshot();
    boolean large = state.length > SMALL_SNAPSHOT_BYTES;
    tail.reset();
    base = large ? new SavedRegistry(replica.index(), Blob.of(state)) : null;
    baseLevel = view.featureLevel();
    snapshotBytes = state.length;
    storage.saveRegistry(replica.index(), state);
  }

  int snapshotBytes() {
    return snapshotBytes;
  }
}
