package io.weft.node.bootstrap;

import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaCommands;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryCodec;
import io.weft.overlay.registry.RegistryState;
import io.weft.overlay.registry.atomix.EraLogs;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A voter's copy of the registry lags behind its log, which has all that it acknowledged. */
final class LogReplay {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private final EraLogs logs;
  private long term;

  LogReplay(EraLogs logs) {
    this.logs = logs;
  }

  /**
   * The copy with what the log has after it; as it is, and a warning, where that cannot be read.
   */
  SavedRegistry onto(SavedRegistry copy) {
    try {
      RegistryState state = RegistryState.restore(copy.state().toByteArray());
      EraLogs.Tail tail = logs.tail(copy.index());
      long index = copy.index();
      for (EraLogs.Logged entry : tail.commands()) {
        byte[] command = entry.command().toByteArray();
        index = entry.index();
        // This host has not come to believe that CA, and so none has a certificate of it yet.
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

  /** Of the last entry that was read; 0 where no log was. */
  long term() {
    return term;
  }
}
