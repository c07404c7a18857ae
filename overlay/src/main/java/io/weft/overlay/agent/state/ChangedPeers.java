package io.weft.overlay.agent.state;

import io.weft.security.identity.NodeId;
import java.util.SortedSet;
import java.util.TreeSet;

/** The peers that have changed since one controller last looked, so that it need not visit all. */
public final class ChangedPeers {
  private SortedSet<NodeId> peers = new TreeSet<>();

  ChangedPeers() {}

  public void add(NodeId peer) {
    peers.add(peer);
  }

  /** Returns the peers, and starts again with none. */
  public SortedSet<NodeId> take() {
    SortedSet<NodeId> taken = peers;
    peers = new TreeSet<>();
    return taken;
  }
}
