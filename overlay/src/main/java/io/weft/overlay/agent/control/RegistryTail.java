package io.weft.overlay.agent.control;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.agent.proto.Entries;
import io.weft.overlay.agent.proto.Entry;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.machine.RegistryState;

/** A replica as a snapshot that was saved before, and the encoded log entries since. */
public record RegistryTail(SavedRegistry base, Blob entries) {
  /** Applies the entries to the base snapshot and returns the resulting snapshot. */
  public SavedRegistry replay() {
    try {
      RegistryState state = RegistryState.restore(base.state().toByteArray());
      long index = base.index();
      for (Entry entry : Entries.parseFrom(entries.toByteArray()).getEntryList()) {
        index = entry.getIndex();
        state.apply(index, entry.getTimeMillis(), entry.getCommand().toByteArray());
      }
      return new SavedRegistry(index, Blob.of(state.snapshot()));
    } catch (InvalidProtocolBufferException | MalformedRegistryException e) {
      throw new IllegalArgumentException("cannot replay the replica: " + e.getMessage(), e);
    }
  }
}
