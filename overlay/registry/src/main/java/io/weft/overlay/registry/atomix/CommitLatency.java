package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.ProbeCall;
import io.weft.raft.MeanWindow;
import io.weft.raft.RaftRuntime;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Estimates how long a commit takes with this voter as leader: its own sync, or a quorum's
 * responses if those take longer. A leader times its appends, and any other voter sends probes.
 */
final class CommitLatency {
  private static final int SAMPLES = 8;

  /**
   * How long fsync measurements stay valid. Without writes, a past stall would otherwise count
   * forever.
   */
  private static final long SYNC_LIFETIME_MILLIS = 60_000;

  private static final class Peer {
    final MeanWindow millis = new MeanWindow(SAMPLES);
    long samples;
    long sentNanos;
    boolean waiting;
  }

  private final RaftContext raft;
  private final RaftRuntime runtime;
  private final Calls calls;
  private final long intervalMillis;
  private final TreeMap<String, Peer> peers = new TreeMap<>();
  private final long[] syncMillis = new long[3];
  private int nextSync;
  private long syncedIndex;
  private long syncedNanos;

  CommitLatency(RaftContext raft, RaftRuntime runtime, Calls calls, EngineConfig config) {
    this.raft = raft;
    this.runtime = runtime;
    this.calls = calls;
    this.intervalMillis = config.heartbeatMillis() / 2;
  }

  /** Syncs the log, and times that if it has grown. */
  void syncLog() {
    long startNanos = runtime.monotonicNanos();
    raft.getLogWriter().flush();
    if (syncedIndex != raft.getLogWriter().getLastIndex()) {
      syncedIndex = raft.getLogWriter().getLastIndex();
      // Virtual time passes only between tasks.
      runtime.execute(() -> {
        syncMillis[nextSync] = millisSince(startNanos);
        syncedNanos = runtime.monotonicNanos();
        nextSync = (nextSync + 1) % syncMillis.length;
      });
    }
  }

  /** The median of the last syncs, so that one stall does not count. */
  long syncMillis() {
    long[] sorted = syncMillis.clone();
    Arrays.sort(sorted);
    return millisSince(syncedNanos) > SYNC_LIFETIME_MILLIS ? 0 : sorted[sorted.length / 2];
  }

  /** Times some of the appends; a burst of fast ones must not hide a stall. */
  void onAppendSent(MemberId to, CompletableFuture<?> response) {
    if (isDue(to)) {
      sample(to, calls.timeoutMillis(to), response.thenApply(_ -> 0L));
    }
  }

  /** Probes the other voters. A probe syncs nothing, so its response carries the sync time. */
  void probe() {
    for (MemberId to : otherVoters()) {
      if (isDue(to)) {
        sample(
            to,
            calls.maxTimeoutMillis(),
            calls.call(
                to,
                Frame.newBuilder().setProbe(ProbeCall.getDefaultInstance()),
                Frame.BodyCase.PROBE_REPLY,
                calls.maxTimeoutMillis(),
                frame -> Bounds.count(frame.getProbeReply().getSyncMillis(), "time")));
      }
    }
  }

  /** The estimated commit latency; empty until a quorum has enough samples. */
  OptionalLong millis() {
    List<MemberId> others = otherVoters();
    return others.stream()
        .map(this::peer)
        .filter(peer -> peer.samples >= SAMPLES)
        .mapToLong(peer -> Math.max(syncMillis(), responseMillis(peer)))
        .sorted()
        .skip((others.size() - 1) / 2)
        .findFirst();
  }

  void forgetPeers() {
    peers.clear();
  }

  private long responseMillis(Peer peer) {
    return Math.max((long) peer.millis.getMean(), peer.waiting ? millisSince(peer.sentNanos) : 0);
  }

  private boolean isDue(MemberId to) {
    Peer peer = peer(to);
    return !peer.waiting && (peer.samples == 0 || millisSince(peer.sentNanos) >= intervalMillis);
  }

  private void sample(MemberId to, long failureMillis, CompletableFuture<Long> extraMillis) {
    Peer peer = peer(to);
    peer.waiting = true;
    peer.sentNanos = runtime.monotonicNanos();
    var _ =
        extraMillis.whenComplete((extra, error) -> {
          double took = (double) millisSince(peer.sentNanos);
          peer.millis.addValue(
              error == null ? took + extra : Math.max(took, (double) failureMillis));
          peer.samples++;
          peer.waiting = false;
        });
  }

  private Peer peer(MemberId id) {
    return peers.computeIfAbsent(id.id(), _ -> new Peer());
  }

  private List<MemberId> otherVoters() {
    return raft.getCluster().getActiveMemberStates().stream()
        .map(state -> state.getMember().memberId())
        .toList();
  }

  private long millisSince(long nanos) {
    return (runtime.monotonicNanos() - nanos) / 1_000_000;
  }
}
