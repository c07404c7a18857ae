package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.agent.control.RegistryTail;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.RegistryView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Saves the replica as a snapshot or, once it has many policies, as the entries since the last one.
 * Each policy change is saved at once, and must not cost a write of all the others.
 */
final class ReplicaSaver {
  private static final int MAX_TAIL_BYTES = 64 << 10;

  private final RegistryReplica replica;
  private final Storage storage;
  private @Nullable SavedRegistry base;
  private int baseLevel;
  private int snapshotBytes;

  ReplicaSaver(RegistryReplica replica, Storage storage) {
    this.replica = replica;
    this.storage = storage;
  }

  void save() {
    RegistryView view = replica.view();
    // The snapshot's feature level is what blocks a downgrade.
    if (base != null && baseLevel == view.featureLevel()) {
      List<RegistryReplica.Entry> entries = replica.after(base.index()).orElse(List.of());
      if (!entries.isEmpty()
          && entries.stream().mapToInt(e -> e.command().length).sum() <= MAX_TAIL_BYTES) {
        storage.saveRegistry(
            new RegistryTail(base, Blob.of(EntryBatches.encode(entries).toByteArray())));
        return;
      }
    }
    byte[] state = replica.snapshot();
    boolean large =
        view.supports(Capability.MANY_POLICIES) && view.policyIndex().bytes() > MAX_TAIL_BYTES;
    base = large ? new SavedRegistry(replica.index(), Blob.of(state)) : null;
    baseLevel = view.featureLevel();
    snapshotBytes = state.length;
    storage.saveRegistry(replica.index(), state);
  }

  int snapshotBytes() {
    return snapshotBytes;
  }
}
