package io.weft.overlay.registry.atomix;

import io.weft.security.identity.NodeId;
import java.nio.file.Path;

/**
 * Raft engine settings.
 *
 * @param directory for the log, snapshots, term and vote; must not be shared
 * @param self this node
 * @param electionTimeoutMillis a follower campaigns after one to two of these without a leader
 * @param heartbeatMillis at most a third of the election timeout
 * @param submitTimeoutMillis time limit for committing a command
 * @param membershipTimeoutMillis time limit for committing a join, leave or removal
 * @param segmentBytes the size of a log file; compaction removes whole files
 */
public record EngineConfig(
    Path directory,
    NodeId self,
    long electionTimeoutMillis,
    long heartbeatMillis,
    long submitTimeoutMillis,
    long membershipTimeoutMillis,
    int segmentBytes) {

  /** The shortest segment: it must hold several of the longest commands. */
  public static final int MIN_SEGMENT_BYTES = 1 << 20;

  private static final int MEMBERSHIP_ELECTIONS = 10;

  public EngineConfig {
    require(electionTimeoutMillis >= 50, "electionTimeoutMillis must be at least 50");
    require(
        heartbeatMillis >= 10 && heartbeatMillis * 3 <= electionTimeoutMillis,
        "heartbeatMillis must be between 10 and a third of electionTimeoutMillis");
    require(submitTimeoutMillis >= 100, "submitTimeoutMillis must be at least 100");
    require(membershipTimeoutMillis >= 100, "membershipTimeoutMillis must be at least 100");
    require(
        segmentBytes >= MIN_SEGMENT_BYTES, "segmentBytes must be at least " + MIN_SEGMENT_BYTES);
  }

  /** A 1 s election timeout, heartbeats every 250 ms, 5 s for a command. */
  public static EngineConfig defaults(Path directory, NodeId self) {
    return new EngineConfig(directory, self, 1_000, 250, 5_000, 30_000, 4 << 20);
  }

  /** The engine of an agent, real or simulated. A join takes several election timeouts. */
  public static EngineConfig of(long electionTimeoutMillis, Path directory, NodeId self) {
    EngineConfig defaults = defaults(directory, self);
    return new EngineConfig(
        directory,
        self,
        electionTimeoutMillis,
        electionTimeoutMillis / 4,
        defaults.submitTimeoutMillis,
        Math.max(defaults.membershipTimeoutMillis, MEMBERSHIP_ELECTIONS * electionTimeoutMillis),
        defaults.segmentBytes);
  }

  public EngineConfig withSegmentBytes(int bytes) {
    return new EngineConfig(
        directory,
        self,
        electionTimeoutMillis,
        heartbeatMillis,
        submitTimeoutMillis,
        membershipTimeoutMillis,
        bytes);
  }

  /**
   * The timeout of a Raft request. It is below the election timeout, so that a lost heartbeat is
   * retried before a follower campaigns.
   */
  long requestTimeoutMillis() {
    return electionTimeoutMillis / 2;
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }
}
