package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import java.util.random.RandomGenerator;

/**
 * Rate-limits anti-entropy with reconnected members, so that a heal causes no storm (INV-SYN-4).
 * After a burst, one exchange starts per gossip interval, in random order. These begin with a
 * single hash, since the tables usually match by then.
 */
final class SyncThrottle {
  static final int BURST = 8;

  /** Responses get a higher limit, since every peer contacts a seed or a returning member. */
  static final int RESPONSE_FACTOR = 4;

  private final AntiEntropy sync;
  private final Schedule schedule;
  private final PacedWork requests;
  private final PacedWork responses;

  SyncThrottle(GossipConfig config, AntiEntropy sync, Schedule schedule, RandomGenerator random) {
    this.sync = sync;
    this.schedule = schedule;
    long interval = config.gossipIntervalMillis() * Step.NANOS_PER_MILLI;
    requests = new PacedWork(BURST, interval, schedule.budget, random);
    responses =
        new PacedWork(RESPONSE_FACTOR * BURST, interval / RESPONSE_FACTOR, schedule.budget, random);
  }

  /** Called when a link opens or a reconnect ping is acknowledged. */
  void onReconnect(Step step, MemberEntry peer) {
    if (requests.tryAcquire(step)) {
      sync.digest(step, peer);
    } else {
      requests.enqueue(peer.id(), then -> request(then, peer));
      updateSchedule();
    }
  }

  private boolean request(Step step, MemberEntry peer) {
    if (peer.present()) {
      sync.sendTotalHash(step, peer);
    }
    return peer.present();
  }

  /**
   * Responds to a peer's hashes. Only responses over links are rate-limited, since they can hold
   * the whole table.
   */
  void onSummary(Step step, Route route, MemberEntry peer, Body.Summary summary) {
    if (route instanceof Route.Datagram || responses.tryAcquire(step)) {
      sync.onSummary(step, peer, summary);
    } else {
      responses.enqueue(peer.id(), then -> sync.onSummary(then, peer, summary));
      updateSchedule();
    }
  }

  void runDue(Step step) {
    requests.runDue(step);
    responses.runDue(step);
    updateSchedule();
  }

  private void updateSchedule() {
    schedule.deferredSyncNanos =
        Math.min(requests.nextDeadlineNanos(), responses.nextDeadlineNanos());
  }
}
