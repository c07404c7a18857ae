package io.weft.node.bootstrap;

import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.atomix.EpochLogs;
import io.weft.overlay.registry.keys.CaCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replays a voter's Raft log onto its saved replica, which may lack acknowledged entries. */
final class LogReplay {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private final EpochLogs logs;
  private long term;

  LogReplay(EpochLogs logs) {
    this.logs = logs;
  }

  /**
   * Replays the log onto the replica. If the log is unreadable, warns and returns the replica
   * unchanged.
   */
  SavedRegistry onto(SavedRegistry copy) {
    try {
      RegistryState state = RegistryState.restore(copy.state().toByteArray());
      EpochLogs.Tail tail = logs.tail(copy.index());
      long index = copy.index();
      for (EpochLogs.Logged entry : tail.commands()) {
        byte[] command = entry.command().toByteArray();
        index = entry.index();
        // This host does not trust the new CA yet, so no host has a certificate from it.
        if (!(RegistryCodec.decode(command).command() instanceof CaCommands.RotateCa)) {
          byte[] _ = state.apply(index, entry.timeMillis(), command);
        }
      }
      term = tail.term();
      return new SavedRegistry(index, Blob.of(state.snapshot()));
    } catch (IOException | MalformedRegistryException e) {
      if (e instanceof MalformedRegistryException malformed) {
        malformed.haltIfUnsupported();
      }
      LOG.warn(
          "event=log-not-read cause=\"{}; using this host's replica, which may lack the latest"
              + " writes\"",
          e.getMessage());
      return copy;
    }
  }

  /** The term of the last entry read; 0 without a log. */
  long term() {
    return term;
  }
}
