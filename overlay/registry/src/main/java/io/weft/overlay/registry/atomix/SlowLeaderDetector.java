package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import io.weft.overlay.registry.atomix.proto.AppendCall;
import io.weft.overlay.registry.atomix.proto.AppendReply;
import io.weft.raft.RaftRuntime;
import java.util.Comparator;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a leader that {@link AdaptiveTimeout} tolerates although another voter would be much
 * faster (design/registry.md). A slow leader surveys its followers' {@link CommitLatency}. A
 * follower of a silent leader measures its own, and stops waiting if that is low.
 */
final class SlowLeaderDetector implements AppendExtension {
  private static final Logger LOG = LoggerFactory.getLogger(SlowLeaderDetector.class);

  /** How many times faster a successor must be. */
  private static final int ADVANTAGE = 4;

  // All in election timeouts.
  private static final int SILENCE = 2;
  private static final int CONFIRMATION = 10;
  private static final int SURVEY = 15;
  private static final int SURVEY_PAUSE = 30;
  private static final int MEMORY = 600;

  /** A follower's commit latency, and since when it has been sufficiently below the leader's. */
  private record Offer(long millis, long sinceNanos) {}

  private final EngineConfig config;
  private final RaftRuntime runtime;
  private final AdaptiveTimeout timeouts;
  private final CommitLatency latency;
  private final LeaderTransfer transfer;
  private final TreeMap<String, Offer> offers = new TreeMap<>();

  /** Whether this leader, or this follower's leader, runs a survey. */
  private boolean surveying;

  private long surveyEndNanos;
  private long leaderHeardNanos;

  /** This voter's latency when it last resigned. The load of leading may have been the cause. */
  private long resignedMillis;

  private long resignedNanos;

  SlowLeaderDetector(
      EngineConfig config,
      RaftRuntime runtime,
      AdaptiveTimeout timeouts,
      CommitLatency latency,
      LeaderTransfer transfer) {
    this.config = config;
    this.runtime = runtime;
    this.timeouts = timeouts;
    this.latency = latency;
    this.transfer = transfer;
    onLeaderChanged();
  }

  void onLeaderChanged() {
    surveying = false;
    surveyEndNanos = in(-SURVEY_PAUSE);
    leaderHeardNanos = in(0);
    offers.clear();
    latency.forgetPeers();
  }

  boolean isSurveying() {
    return surveying;
  }

  void tickAsLeader() {
    long millis = latency.millis().orElse(0);
    if (isSlow(millis) && (!offers.isEmpty() || hasPassed(surveyEndNanos, SURVEY_PAUSE))) {
      surveyEndNanos = in(SURVEY);
    }
    surveying = !hasPassed(surveyEndNanos, 0);
    if (!surveying || !isSlow(millis)) {
      offers.clear();
      return;
    }
    transfer
        .successors()
        .filter(
            id -> offers.containsKey(id.id()) && hasPassed(offer(id).sinceNanos(), CONFIRMATION))
        .min(Comparator.comparingLong(id -> offer(id).millis()))
        .ifPresent(successor -> resign(successor, millis));
  }

  void tickAsFollower() {
    boolean silent = hasPassed(leaderHeardNanos, SILENCE);
    boolean stretched = timeouts.slowestMillis() > config.requestTimeoutMillis();
    if (!(silent ? stretched : surveying)) {
      latency.forgetPeers();
    } else if (silent && !isSlow(latency.millis().orElse(Long.MAX_VALUE))) {
      timeouts.reset();
    } else {
      latency.probe();
    }
  }

  private void resign(MemberId successor, long millis) {
    LOG.warn(
        "event=leader-slow commitMillis={} syncMillis={} successor={} successorMillis={}",
        millis,
        latency.syncMillis(),
        Members.node(successor).shortForm(),
        offer(successor).millis());
    resignedMillis = millis;
    resignedNanos = in(0);
    offers.clear();
    var _ = transfer.begin(successor, config.electionTimeoutMillis() + 3 * millis);
  }

  @Override
  public void onSend(MemberId to, AppendCall.Builder call) {
    call.setSurvey(surveying);
  }

  @Override
  public void onSent(MemberId to, CompletableFuture<AppendReply> response) {
    latency.onAppendSent(to, response);
    if (surveying) {
      var _ = response.thenAccept(reply -> onOffer(to, reply.getCommitMillis()));
    }
  }

  private void onOffer(MemberId from, long millis) {
    if (millis > 0 && millis <= latency.millis().orElse(0) / ADVANTAGE) {
      offers.merge(
          from.id(), new Offer(millis, in(0)), (old, _) -> new Offer(millis, old.sinceNanos()));
    } else {
      offers.remove(from.id());
    }
  }

  @Override
  public void onAccepted(AppendCall call, AppendReply.Builder reply) {
    leaderHeardNanos = in(0);
    surveying = call.getSurvey();
    if (surveying) {
      long least = Math.max(1, hasPassed(resignedNanos, MEMORY) ? 0 : resignedMillis);
      latency.millis().ifPresent(millis -> reply.setCommitMillis(Math.max(least, millis)));
    }
  }

  private Offer offer(MemberId from) {
    return Objects.requireNonNull(offers.get(from.id()));
  }

  private boolean isSlow(long millis) {
    return millis > config.heartbeatMillis();
  }

  private long in(int electionTimeouts) {
    return runtime.monotonicNanos() + electionTimeouts * config.electionTimeoutMillis() * 1_000_000;
  }

  private boolean hasPassed(long sinceNanos, int electionTimeouts) {
    return in(-electionTimeouts) - sinceNanos >= 0;
  }
}
