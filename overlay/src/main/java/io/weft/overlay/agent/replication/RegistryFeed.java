package io.weft.overlay.agent.replication;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.signing.OwnerKey;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.Entries;
import io.weft.overlay.agent.proto.FeedBatch;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.proto.SignedBatch;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Floods committed entries over a sparse mesh. The leader signs each batch, so a forwarder cannot
 * alter it, and every neighbour forwards it, so a single one cannot withhold it. A host that sees a
 * gap requests the missing batches from a neighbour's {@link FeedHistory}. If that fails, or there
 * is no heartbeat, it falls back to watching a voter.
 */
public final class RegistryFeed implements Controller {
  private static final long HEARTBEAT_MILLIS = 2_500;

  /**
   * How long the feed may be silent. This outlasts an election, yet leaves time to ask a voter
   * before the replica counts as stale.
   */
  static final long TIMEOUT_MILLIS = 8_000;

  /** The batching interval, which limits the signatures that every host must verify. */
  private static final long BATCH_MILLIS = 50;

  /** How long a neighbour has to fill a gap before another one is asked. */
  private static final long REQUEST_MILLIS = 1_000;

  private static final ByteString PURPOSE = ByteString.copyFromUtf8("weft registry feed ");
  private static final Comparator<FeedBatch> AGE =
      Comparator.comparingLong(FeedBatch::getGeneration).thenComparingLong(FeedBatch::getSequence);

  private record Origin(OwnerKey key, FeedBatch newest) {}

  private record Request(NodeId peer, long afterIndex, Deadline deadline) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final RegistryReplica replica;
  private final ReplicationController replication;
  private final RecordSigner signer;
  private final Map<NodeId, Origin> origins = new TreeMap<>();
  private final FeedHistory history = new FeedHistory(this::send);
  private @Nullable Request request;

  /** The highest index in any batch; a new leader continues from here. */
  private long floodedIndex;

  /**
   * The ring neighbours, which stay for a while after the mesh has become full. The entry that ends
   * the sparse mesh must still reach them.
   */
  private Set<NodeId> recipients = Set.of();

  private long recipientsUntilNanos = Long.MIN_VALUE;
  private long sequence;
  private long batchNanos = Long.MIN_VALUE;
  private long heartbeatNanos = Long.MIN_VALUE;
  private long hashesNanos = Long.MIN_VALUE;

  public RegistryFeed(
      ClusterContext cluster, ReplicationController replication, RecordSigner signer) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.replica = cluster.replica();
    this.replication = replication;
    this.signer = signer;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.onMessage(BodyCase.FEED, (peer, message) -> receive(peer, message.getFeed()));
    bus.onMessage(
        BodyCase.FEED_REQUEST,
        (peer, message) -> {
          history.request(peer, message.getFeedRequest());
          history.serve(floodedIndex);
        });
    bus.on(Signal.LinkDown.class, down -> history.cancel(down.peer()));
    bus.on(
        RegistryReplica.Applied.class,
        _ -> {
          if (originates()
              && replica.index() - floodedIndex >= RegistryReplica.MAX_KEPT_ENTRIES / 2) {
            publish(); // before the replica forgets them
          }
        });
  }

  private boolean originates() {
    return cluster.voters().leads()
        && (!cluster.topology().neighbours().isEmpty() || context.now() < recipientsUntilNanos);
  }

  private void updateRecipients() {
    Set<NodeId> neighbours = cluster.topology().neighbours();
    if (!neighbours.isEmpty()) {
      recipients = neighbours;
      recipientsUntilNanos = context.inMillis(TIMEOUT_MILLIS);
    } else if (recipientsUntilNanos <= context.now()) {
      recipients = Set.of();
    }
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() <= context.now()) {
      publish();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return originates()
        ? Math.max(context.now(), replica.index() > floodedIndex ? batchNanos : heartbeatNanos)
        : Long.MAX_VALUE;
  }

  private void publish() {
    batchNanos = context.inMillis(BATCH_MILLIS);
    heartbeatNanos = context.inMillis(HEARTBEAT_MILLIS);
    List<Entries> batches = EntryBatches.of(replica.after(floodedIndex).orElse(List.of()));
    floodedIndex = replica.index();
    batches.forEach(this::publish);
    if (batches.isEmpty()) {
      publish(Entries.newBuilder().setAfterIndex(floodedIndex).build());
    }
  }

  private void publish(Entries entries) {
    FeedBatch.Builder batch =
        FeedBatch.newBuilder()
            .setOrigin(ByteString.copyFrom(context.self.bytes()))
            .setGeneration(cluster.directory().self().generation())
            .setSequence(++sequence)
            .setEntries(entries);
    if (hashesNanos <= context.now()) {
      hashesNanos = context.inMillis(StateHashCheck.PUBLISH_MILLIS);
      batch.setHashes(replication.hashes().published());
    }
    ByteString bytes = batch.build().toByteString();
    SignedBatch signed =
        SignedBatch.newBuilder()
            .setBatch(bytes)
            .setPublicKey(ByteString.copyFrom(signer.own().encoded()))
            .setSignature(ByteString.copyFrom(signer.sign(statement(bytes))))
            .build();
    history.add(entries, signed);
    forward(context.self, signed);
  }

  private void receive(NodeId from, SignedBatch signed) {
    FeedBatch batch;
    NodeId origin;
    try {
      batch = FeedBatch.parseFrom(signed.getBatch());
      origin = NodeId.ofBytes(batch.getOrigin().toByteArray());
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      context.reject("MALFORMED_REGISTRY_MESSAGE");
      return;
    }
    Origin known = origins.get(origin);
    boolean fresh = known == null || AGE.compare(batch, known.newest()) > 0;
    Entries entries = batch.getEntries();
    if (entries.getAfterIndex() > replica.index()) {
      requestMissing(from); // even from an unknown origin, which may have become a voter in the gap
    }
    if (!(fresh || extendsReplica(entries)) || !trusts(origin, entries)) {
      return;
    }
    OwnerKey key =
        known == null ? signer.key(origin, signed.getPublicKey().toByteArray()) : known.key();
    if (key == null
        || !key.verifies(statement(signed.getBatch()), signed.getSignature().toByteArray())) {
      context.reject("FORGED_REGISTRY_BATCH");
      return;
    }
    long before = replica.index();
    updateRecipients(); // before an entry can end the sparse mesh
    if (extendsReplica(entries)) {
      replication.apply(entries);
    }
    if (fresh) {
      origins.put(origin, new Origin(key, batch));
      origins.keySet().retainAll(replica.view().wantedVoters());
      forward(from, signed); // an older batch goes only to the neighbours that request it
    } else if (replica.index() == before) {
      return;
    }
    floodedIndex = Math.max(floodedIndex, EntryBatches.lastIndex(entries));
    history.add(entries, signed);
    history.serve(floodedIndex);
    replication.hashes().compare(origin, batch.getHashes());
    if (replica.index() >= floodedIndex) {
      replication.fed();
    } else {
      replication.feedHasGap();
    }
  }

  /** Asks one neighbour at a time, and a different one if the last has sent nothing. */
  private void requestMissing(NodeId peer) {
    Request last = request;
    if (cluster.voters().engineFollows()
        || (last != null && !context.passed(last.deadline()))
        || (last != null && last.peer().equals(peer) && last.afterIndex() == replica.index())) {
      return;
    }
    request = new Request(peer, replica.index(), context.timeout(REQUEST_MILLIS));
    var message = RegistryMessage.newBuilder().setFeedRequest(replica.index());
    cluster.links().send(peer, Channel.REGISTRY, message.build().toByteArray());
  }

  private boolean trusts(NodeId origin, Entries entries) {
    return !origin.equals(context.self)
        && replica.view().wantedVoters().contains(origin)
        && !cluster.access().isWorker(origin)
        && RecoveryEpoch.of(entries.getAfterIndex()) == RecoveryEpoch.of(replica.index());
  }

  private boolean extendsReplica(Entries entries) {
    return !cluster.voters().engineFollows()
        && entries.getAfterIndex() <= replica.index()
        && replica.index() < EntryBatches.lastIndex(entries);
  }

  private void forward(NodeId from, SignedBatch signed) {
    byte[] message = RegistryMessage.newBuilder().setFeed(signed).build().toByteArray();
    updateRecipients();
    for (NodeId neighbour : recipients) {
      if (!neighbour.equals(from)) {
        cluster.links().send(neighbour, Channel.REGISTRY, message);
      }
    }
  }

  private void send(NodeId peer, SignedBatch signed) {
    byte[] message = RegistryMessage.newBuilder().setFeed(signed).build().toByteArray();
    cluster.links().send(peer, Channel.REGISTRY, message);
  }

  private static byte[] statement(ByteString batch) {
    return PURPOSE.concat(batch).toByteArray();
  }
}
