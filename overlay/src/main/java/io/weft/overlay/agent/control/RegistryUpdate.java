package io.weft.overlay.agent.control;

import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryChange;
import java.util.List;

/**
 * An update that this host has just applied to its registry replica.
 *
 * @param index the replica's log index after the update
 * @param timeMillis the log's time, since 1970
 * @param reset whether earlier state is invalid, because a snapshot arrived or a new recovery epoch
 *     began; then no changes are listed, see {@link RegistryChange#all}
 */
public record RegistryUpdate(
    long index, long timeMillis, boolean reset, List<RegistryChange> changes) {
  /** Copies the list. */
  public RegistryUpdate {
    changes = List.copyOf(changes);
  }

  /** Whether a host may have left, or been removed or revoked. */
  public boolean hasDepartures() {
    return reset
        || changes.stream()
            .anyMatch(change ->
                change instanceof RegistryChange.HostGone
                    || (change instanceof RegistryChange.HostIs(var host)
                        && host.state() != HostState.ACTIVE));
  }

  /** Whether the update is a reset, or changes anything other than host entries. */
  public boolean changesMoreThanHosts() {
    return reset || changes.stream().anyMatch(c -> !(c instanceof RegistryChange.HostIs));
  }
}
