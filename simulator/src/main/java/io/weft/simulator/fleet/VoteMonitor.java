package io.weft.simulator.fleet;

import io.weft.overlay.registry.atomix.SentVotes;
import io.weft.security.identity.NodeId;

/**
 * INV-RAFT-1: a vote is on the disk before its candidate hears of it (Ongaro and Ousterhout, 2014,
 * figure 2). Two leaders come of a forgotten vote only when a voter starts anew in the midst of one
 * election, which is too rare to wait for.
 */
final class VoteMonitor {
  private VoteMonitor() {}

  /** A host's engine says something to another. */
  static void sends(Machine host, NodeId to, byte[] message) {
    if (SentVotes.isUnsaved(host.disk().log(host.disk().era()), to, message)) {
      host.environment()
          .monitor()
          .violated(
              "INV-RAFT-1",
              host.number(),
              "its vote for " + to.shortForm() + " is not on its disk");
    }
  }
}
