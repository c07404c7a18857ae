package io.weft.overlay.agent.replication;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.Entries;
import io.weft.overlay.agent.proto.Entry;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.proto.StateSnapshot;
import io.weft.overlay.agent.proto.Watch;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the local registry replica current and schedules its writes to disk. A voter applies the
 * commits of its own Raft engine. Other hosts, unless the {@link RegistryFeed} supplies them, watch
 * a voter, which sends the entries after a given index and then each new commit. Each message names
 * the preceding index, so the receiver detects a gap and requests the missing entries.
 */
public final class ReplicationController implements Controller {
  /** The interval between watch renewals, which detect a voter that lags or has lost the watch. */
  public static final long RENEW_MILLIS = 5_000;

  /**
   * Voters respond to each renewal, so this much silence counts as losing contact with the quorum.
   */
  static final long SILENT_MILLIS = 2 * RENEW_MILLIS;

  /** Limits how long a host that is short of CPU time can overlook a real loss of the quorum. */
  private static final int MAX_STRETCH = 4;

  private final HostContext context;
  private final Topology topology;
  private final Voters voters;
  private final RegistryReplica replica;
  private final WatchServer watchers;
  private final StateHashCheck hashes;
  private final ReplicaSaver saver;
  private final WatchDelay delay;
  private final Links links;
  private final Directory directory;

  /**
   * The minimum interval between requests to fill a gap, since the missing entries may already be
   * in flight.
   */
  static final long REPEAT_MILLIS = 500;

  /** The delay between a change and saving a small replica. */
  public static final long SAVE_AFTER_MILLIS = 500;

  /**
   * The longest save delay in a full mesh. Larger replicas wait longer, to bound the cost of
   * writes.
   */
  static final long SAVE_LARGE_AFTER_MILLIS = 2_000;

  private static final int SAVED_BYTES_A_MILLI = 1_000;

  /**
   * The longest save delay in a sparse mesh, whose registry changes constantly, mostly for other
   * hosts.
   */
  private static final long SAVE_SPARSE_AFTER_MILLIS = 10_000;

  private static final int SPARSE_SAVED_BYTES_A_MILLI = 20;

  private final SnapshotParts.Receiver incoming = new SnapshotParts.Receiver();
  private @Nullable NodeId source;
  private long saveNanos = Long.MAX_VALUE;
  private long policyRevision;
  private long renewNanos;
  private long askAgainNanos;

  /** When the {@link RegistryFeed} last confirmed the replica. */
  private long fedNanos = Long.MIN_VALUE;

  private int turns;
  private long nextTurnNanos;

  /** The last recovery epoch announced without proof, kept to avoid repeating the event. */
  private long unproven;

  /** Whether the local Raft engine was part of a quorum at the last check. */
  private boolean followed;

  public ReplicationController(ClusterContext cluster) {
    this.context = cluster.context();
    this.topology = cluster.topology();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.links = cluster.links();
    this.directory = cluster.directory();
    this.delay = new WatchDelay(context);
    this.watchers = new WatchServer(cluster);
    this.saver = new ReplicaSaver(replica, context.storage);
    this.hashes = new StateHashCheck(context, cluster.links(), voters, replica);
  }

  @Override
  public void subscribe(Bus bus) {
    context.registryFirst(this::save);
    bus.on(Signal.LinkDown.class, l -> linkDown(l.peer()));
    bus.on(Signal.TopologyChanged.class, _ -> topologyChanged());
    bus.on(HostInput.Committed.class, c -> committed(c.index(), c.timeMillis(), c.command()));
    bus.on(HostInput.Restored.class, r -> restored(r.index(), r.state()));
    bus.onMessage(BodyCase.WATCH, (peer, m) -> watchers.watch(peer, m.getWatch()));
    bus.onMessage(BodyCase.ENTRIES, (peer, m) -> entries(peer, m.getEntries()));
    bus.onMessage(BodyCase.SNAPSHOT, (peer, m) -> snapshot(peer, m.getSnapshot()));
    bus.onMessage(BodyCase.STATE_HASHES, (peer, m) -> hashes.compare(peer, m.getStateHashes()));
  }

  public StateHashCheck hashes() {
    return hashes;
  }

  @Override
  public void start() {
    policyRevision = replica.view().policyRevision();
    renewNanos = context.now();
    askAgainNanos = context.now();
    replica.isCurrent(context.now());
    if (replica.view().created()) {
      context.out().registryUpdated(reset());
    }
  }

  private RegistryUpdate reset() {
    return new RegistryUpdate(replica.index(), replica.view().timeMillis(), true, List.of());
  }

  /** How long to wait for the voters. This host's own delays must not count as their silence. */
  static long stretched(HostContext context, long millis) {
    return millis * Math.min(context.budget.stretch(), MAX_STRETCH);
  }

  /** See {@code HostCore#registryAgeMillis}. */
  public OptionalLong ageMillis() {
    long age = replica.ageMillis(context.now());
    boolean inTouch =
        voters.engineFollows()
            || (!voters.engineServes() && age <= stretched(context, SILENT_MILLIS));
    return inTouch && replica.view().created() ? OptionalLong.empty() : OptionalLong.of(age);
  }

  void committed(long index, long timeMillis, byte[] command) {
    long before = replica.index();
    long beforeMillis = replica.view().timeMillis();
    long recoveryEpoch = replica.view().recoveryEpoch();
    Optional<RegistryReplica.Applied> applied = replica.apply(index, timeMillis, command);
    if (replica.index() == before) {
      applied.ifPresent(context.bus::publish);
      return;
    }
    hashes.applied(beforeMillis);
    RegistryUpdate update = replica.lastUpdate(recoveryEpoch);
    context.out().registryUpdated(update);
    boolean read =
        applied.isPresent()
            && applied.get().command() instanceof ClusterCommands.Barrier
            && update.changes().isEmpty();
    if (!read) {
      scheduleSave(); // first, because a proposer may save state that relies on this entry
    }
    applied.ifPresent(context.bus::publish);
    if (read) {
      watchers.publish(); // no host writes its copy because somebody reads
    } else {
      changed(update);
    }
  }

  void restored(long index, byte[] state) {
    try {
      long recoveryEpoch = RecoveryEpoch.of(replica.index());
      if (replica.restore(index, state)) {
        RegistryUpdate update = reset();
        context.out().registryUpdated(update);
        if (RecoveryEpoch.of(index) != recoveryEpoch) {
          watchers.clear(); // they find one that can prove the new epoch to them
        }
        scheduleSave();
        changed(update);
      }
    } catch (MalformedRegistryException e) {
      e.haltIfUnsupported();
      context.event(
          "registry-refused",
          context.self.shortForm(),
          "a snapshot was malformed: " + e.getMessage());
    }
  }

  private void scheduleSave() {
    saveNanos = Math.min(saveNanos, context.inMillis(saveAfterMillis()));
    if (policyRevision != replica.view().policyRevision()) {
      policyRevision = replica.view().policyRevision();
      // In this step, or a start after a crash would attach open what a policy closes.
      saveNanos = context.now();
    }
  }

  private void changed(RegistryUpdate update) {
    context.bus.publish(new Signal.RegistryUpdated(update));
    watchers.publish();
  }

  /** Saves the replica now if it has unsaved changes. */
  void save() {
    if (saveNanos != Long.MAX_VALUE) {
      saveNanos = Long.MAX_VALUE;
      saver.save();
    }
  }

  /** The delay before saving a change, which grows with the size of the last snapshot. */
  private long saveAfterMillis() {
    int bytesPerMilli = topology.isSparse() ? SPARSE_SAVED_BYTES_A_MILLI : SAVED_BYTES_A_MILLI;
    long most = topology.isSparse() ? SAVE_SPARSE_AFTER_MILLIS : SAVE_LARGE_AFTER_MILLIS;
    return Math.clamp(saver.snapshotBytes() / bytesPerMilli, SAVE_AFTER_MILLIS, most);
  }

  void entries(NodeId from, Entries message) {
    if (!from.equals(source) || voters.engineFollows()) {
      return;
    }
    if (message.getAfterIndex() > replica.index()) {
      renewNanos = Math.min(renewNanos, askAgainNanos);
      return;
    }
    replica.isCurrent(context.now());
    apply(message);
  }

  /** The {@link RegistryFeed} keeps the replica current, so no watch is needed for a while. */
  void fed() {
    if (!topology.neighbours().isEmpty()) {
      fedNanos = context.now();
      delay.fed();
    }
    replica.isCurrent(context.now());
  }

  /**
   * Uses the current stretch, as {@link #ageMillis} does. A host that has recovered from starvation
   * would otherwise report a lost quorum without asking a voter.
   */
  private long fedUntilNanos() {
    return fedNanos + stretched(context, RegistryFeed.TIMEOUT_MILLIS) * HostContext.NANOS_PER_MILLI;
  }

  /** When the feed would time out without the stretch, which may fall at any time. */
  private long feedCheckNanos() {
    long unstretched = fedNanos + RegistryFeed.TIMEOUT_MILLIS * HostContext.NANOS_PER_MILLI;
    return unstretched > context.now() ? unstretched : context.inMillis(REPEAT_MILLIS);
  }

  /** A full mesh has no feed. */
  private void topologyChanged() {
    if (topology.neighbours().isEmpty() && fedUntilNanos() > context.now()) {
      fedNanos = Long.MIN_VALUE;
      renewNanos = context.now();
    }
  }

  /** Resumes watching, unless another neighbour fills the gap first. */
  void feedHasGap() {
    boolean wasFed = fedUntilNanos() > context.now();
    fedNanos = Long.MIN_VALUE;
    if (wasFed) {
      renewNanos = Math.min(renewNanos, context.inMillis(REPEAT_MILLIS));
    }
  }

  void apply(Entries message) {
    for (Entry entry : message.getEntryList()) {
      if (RecoveryEpoch.of(entry.getIndex()) != RecoveryEpoch.of(replica.index())) {
        return; // a later epoch begins here only with a state that the CA has signed
      }
      committed(entry.getIndex(), entry.getTimeMillis(), entry.getCommand().toByteArray());
    }
  }

  public void snapshot(NodeId from, StateSnapshot message) {
    if (!from.equals(source)) {
      return;
    }
    if (message.getTotalBytes() == 0) {
      told(from, message, message.getState().toByteArray());
      return;
    }
    if (message.getIndex() <= replica.index()) {
      return;
    }
    long before = incoming.index() == message.getIndex() ? incoming.offset() : 0;
    byte[] whole = incoming.take(message);
    if (whole != null) {
      told(from, message, whole);
    }
    // Not after a part that came twice, or the same parts would be on their way twice from then on;
    // nor after a state that was refused, or it would come again at once.
    boolean taken = whole != null && replica.index() >= message.getIndex();
    if (taken || (incoming.isUnderWay() && incoming.offset() > before)) {
      ask();
    }
  }

  /**
   * Validates and installs a peer's complete snapshot, of which {@code message} is the last part.
   */
  private void told(NodeId from, StateSnapshot message, byte[] state) {
    long index = message.getIndex();
    long recoveryEpoch = RecoveryEpoch.of(index);
    long known = RecoveryEpoch.of(replica.index());
    if (index <= replica.index() || (voters.engineFollows() && recoveryEpoch == known)) {
      return;
    }
    if (recoveryEpoch > known && !isProven(message, state)) {
      if (recoveryEpoch != unproven) {
        unproven = recoveryEpoch;
        context.event(
            "registry-refused",
            from.shortForm(),
            "it announced a registry recovery that the CA has not signed; if the"
                + " CA key is lost, see 'weft registry follow --help'");
      }
      return;
    }
    if (recoveryEpoch > known && replica.view().created()) {
      context.event(
          "registry-era",
          from.shortForm(),
          "the registry was recovered or restored: recovery epoch " + recoveryEpoch);
    }
    replica.isCurrent(context.now());
    restored(index, state);
  }

  /**
   * Whether the cluster's CA signed this snapshot of a later recovery epoch. Such a snapshot
   * invalidates the voters' logs and replaces every replica, so a member's claim is not enough.
   */
  private boolean isProven(StateSnapshot message, byte[] state) {
    String statement = RecoveryEpoch.statement(message.getIndex(), state);
    return context.identity.believed().stream()
        .anyMatch(ca -> ClusterCa.vouched(ca, statement, message.getProof().toByteArray()));
  }

  void linkDown(NodeId peer) {
    watchers.remove(peer);
    if (peer.equals(source)) {
      source = null;
      incoming.reset();
      renewNanos = context.now();
    }
  }

  /** Runs a due save, and renews the watch or moves it to another voter. */
  @Override
  public void runDue() {
    if (saveNanos <= context.now()) {
      save();
    }
    hashes.runDue();
    boolean follows = voters.engineFollows();
    if (follows || followed) {
      replica.isCurrent(context.now());
    }
    if (follows != followed || voters.isFormerLeader(source)) {
      followed = follows;
      source = null;
      incoming.reset();
      renewNanos = context.now();
    }
    if (renewNanos <= context.now()) {
      NodeId later = voters.ofLaterEpoch(follows ? turns : turns / 2);
      if ((follows || fedUntilNanos() > context.now()) && later == null) {
        source = null;
        renewNanos = follows ? context.inMillis(RENEW_MILLIS) : feedCheckNanos();
        return;
      }
      // A late host gives its voter time to respond: another may cost a handshake, and the
      // response of the first would be ignored.
      if (source == null || !context.budget.isLate() || nextTurnNanos <= context.now()) {
        turns++;
        nextTurnNanos = context.inMillis(stretched(context, RENEW_MILLIS));
      }
      // Alternate with known voters, because a member may falsely claim a later epoch.
      boolean ofLater = later != null && (follows || turns % 2 == 1);
      NodeId next = ofLater ? later : voters.reachableVoter(turns);
      if (next == null) {
        delay.cutOff();
      } else if (!ofLater && source == null && topology.isSparse() && !links.isUp(next)) {
        long endNanos = delay.endNanos(directory.hosts().size(), replica.ageMillis(context.now()));
        if (endNanos > context.now()) {
          // Retries sooner, since the next voter in turn may have a link already.
          renewNanos = Math.min(endNanos, context.inMillis(REPEAT_MILLIS));
          return;
        }
      }
      if (!Objects.equals(next, source)) {
        incoming.reset();
      }
      if (next == null || replica.ageMillis(context.now()) > SILENT_MILLIS) {
        voters.dialClaimedVoter(turns);
      }
      source = next;
      ask();
    }
  }

  @Override
  public boolean isDirty() {
    return followed != voters.engineFollows() || voters.isFormerLeader(source) || hashes.isDue();
  }

  private void ask() {
    if (incoming.index() <= replica.index()) {
      incoming.reset(); // overtaken: further parts are of no use, and entries are wanted again
    }
    NodeId voter = source;
    askAgainNanos = context.inMillis(REPEAT_MILLIS);
    renewNanos = context.inMillis(voter == null ? Proposer.RETRY_MILLIS : RENEW_MILLIS);
    if (voter != null) {
      topology.send(
          voter,
          Channel.REGISTRY,
          RegistryMessage.newBuilder()
              .setWatch(
                  Watch.newBuilder()
                      .setAfterIndex(replica.index())
                      .setSnapshotIndex(incoming.index())
                      .setSnapshotOffset(incoming.offset()))
              .build()
              .toByteArray());
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return Math.min(saveNanos, renewNanos);
  }
}
