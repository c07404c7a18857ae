package io.weft.overlay.agent.replication;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.proto.Entries;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.StateSnapshot;
import io.weft.overlay.agent.proto.Watch;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** On a voter, streams committed entries and snapshots to the hosts that watch it. */
final class WatchServer {
  private static final int MAX_WATCHERS = 4096;

  /** A watch expires unless it is renewed. */
  private static final long WATCH_MILLIS = 3 * ReplicationController.RENEW_MILLIS;

  private record Watcher(long sentIndex, long untilNanos) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final RegistryReplica replica;
  private final TreeMap<NodeId, Watcher> watchers = new TreeMap<>();
  private final SnapshotParts.Sender outgoing = new SnapshotParts.Sender();

  WatchServer(ClusterContext cluster) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.replica = cluster.replica();
  }

  void watch(NodeId watcher, Watch message) {
    if (!cluster.voters().engineFollows()) {
      return;
    }
    if (message.getSnapshotIndex() != 0) {
      Optional<StateSnapshot> part =
          outgoing.further(message.getSnapshotIndex(), message.getSnapshotOffset());
      if (part.isPresent()) {
        send(watcher, RegistryMessage.newBuilder().setSnapshot(part.get()));
        return;
      }
    }
    if (watchers.containsKey(watcher) || watchers.size() < MAX_WATCHERS) {
      long known = Math.clamp(message.getAfterIndex(), 0, replica.index());
      if (known == replica.index()) {
        // An empty batch confirms that the watcher is current.
        send(
            watcher,
            RegistryMessage.newBuilder().setEntries(Entries.newBuilder().setAfterIndex(known)));
      }
      boolean sameEpoch = RecoveryEpoch.of(known) == RecoveryEpoch.of(replica.index());
      if (sameEpoch || sendSignedSnapshot(watcher)) {
        long sent = sameEpoch ? sendMissing(watcher, known) : replica.index();
        watchers.put(watcher, new Watcher(sent, context.inMillis(WATCH_MILLIS)));
      }
    }
  }

  void publish() {
    watchers.values().removeIf(w -> w.untilNanos() <= context.now());
    watchers.replaceAll((peer, w) -> new Watcher(sendMissing(peer, w.sentIndex()), w.untilNanos()));
  }

  void remove(NodeId watcher) {
    watchers.remove(watcher);
  }

  void clear() {
    watchers.clear();
  }

  /** Sends a watcher what it lacks and returns its new index. */
  private long sendMissing(NodeId watcher, long sent) {
    Optional<List<RegistryReplica.Entry>> entries = replica.after(sent);
    if (entries.isEmpty()) {
      StateSnapshot first = outgoing.first(replica.index(), replica.snapshot(), new byte[0]);
      send(watcher, RegistryMessage.newBuilder().setSnapshot(first));
      return replica.index();
    }
    EntryBatches.of(entries.get())
        .forEach(batch -> send(watcher, RegistryMessage.newBuilder().setEntries(batch)));
    return replica.index();
  }

  /**
   * Sends a snapshot signed by the CA to a watcher in an earlier recovery epoch. Without the CA
   * key, sends only the index.
   *
   * @return whether this host has the key
   */
  private boolean sendSignedSnapshot(NodeId watcher) {
    long index = replica.index();
    ClusterCa ca = cluster.localCa().ca();
    StateSnapshot first = StateSnapshot.newBuilder().setIndex(index).build();
    if (ca != null) {
      byte[] state = replica.snapshot();
      first = outgoing.first(index, state, ca.vouch(RecoveryEpoch.statement(index, state)));
    }
    send(watcher, RegistryMessage.newBuilder().setSnapshot(first));
    return ca != null;
  }

  private void send(NodeId to, RegistryMessage.Builder message) {
    cluster.topology().send(to, Channel.REGISTRY, message.build().toByteArray());
  }
}
