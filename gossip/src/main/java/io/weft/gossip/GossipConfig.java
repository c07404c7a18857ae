package io.weft.gossip;

import java.util.function.Consumer;

/**
 * Settings of the gossip and link cores. Times are in milliseconds.
 *
 * @param probeIntervalMillis time between probes. A probe still unacknowledged after one interval
 *     (longer on slow paths) raises a suspicion. A confirmed silence triggers up to 20 extra probes
 * @param probeTimeoutMillis wait for a direct ack before probing indirectly and over the link. Once
 *     a member's round-trip time is known, the wait is three round trips: at least the smaller of
 *     100 ms and this value, at most the larger of three probe intervals and 2 s
 * @param indirectProbes number of members that probe indirectly
 * @param suspicionMultiplier the minimum timeout of an uncorroborated suspicion is this times
 *     max(1, log10(members)) probe intervals. With five or more members, three accusers cut it to
 *     2.5 intervals, but at least max(1, log10(members) / 2) intervals follow the third accusation
 * @param suspicionMaxMultiplier ratio of the initial suspicion timeout to the minimum (Lifeguard,
 *     section IV-B)
 * @param localHealthMax poor local health multiplies probe times by at most 1 + this
 * @param gossipIntervalMillis time between gossip rounds while updates are queued
 * @param gossipNodes fanout of a round; doubled while records are backlogged
 * @param retransmitMultiplier each update is sent this times ceil(log10(members + 1)) times
 * @param syncIntervalMillis time between anti-entropy exchanges with a random member
 * @param datagramBudgetBytes maximum datagram size before encryption (INV-SYN-3)
 * @param deadRetentionMillis how long a member that left is retained; for failed members, see
 *     {@code Builder.expireAfter}
 * @param tombstoneMillis how long a deleted record's tombstone is retained
 * @param supersededMillis how long a previous generation's records stay visible after the last
 *     republished record arrived
 * @param reconnectMinMillis initial reconnect backoff; doubles on each failure, with full jitter
 * @param reconnectMaxMillis maximum backoff for links
 * @param deadProbeMaxMillis maximum backoff for pings to failed members and seeds
 * @param leaveLingerMillis how long a leaving node keeps announcing its departure
 * @param refutationHoldMillis flap damping: how long a flapping node must stay healthy before it
 *     refutes again; 0 disables damping. A node is flapping if it is accused repeatedly within
 *     minutes while about 40% or more of its own probes get no direct ack
 * @param detector the enabled failure detector extensions
 */
public record GossipConfig(
    long probeIntervalMillis,
    long probeTimeoutMillis,
    int indirectProbes,
    int suspicionMultiplier,
    int suspicionMaxMultiplier,
    int localHealthMax,
    long gossipIntervalMillis,
    int gossipNodes,
    int retransmitMultiplier,
    long syncIntervalMillis,
    int datagramBudgetBytes,
    long deadRetentionMillis,
    long tombstoneMillis,
    long supersededMillis,
    long reconnectMinMillis,
    long reconnectMaxMillis,
    long deadProbeMaxMillis,
    long leaveLingerMillis,
    long refutationHoldMillis,
    Detector detector) {

  /** The smallest budget that fits the largest ping and its two member items. */
  public static final int MIN_DATAGRAM_BUDGET_BYTES = 600;

  public GossipConfig {
    positive("probeIntervalMillis", probeIntervalMillis);
    positive("probeTimeoutMillis", probeTimeoutMillis);
    positive("suspicionMultiplier", suspicionMultiplier);
    positive("suspicionMaxMultiplier", suspicionMaxMultiplier);
    positive("gossipIntervalMillis", gossipIntervalMillis);
    positive("gossipNodes", gossipNodes);
    positive("retransmitMultiplier", retransmitMultiplier);
    positive("syncIntervalMillis", syncIntervalMillis);
    positive("deadRetentionMillis", deadRetentionMillis);
    positive("tombstoneMillis", tombstoneMillis);
    positive("supersededMillis", supersededMillis);
    positive("reconnectMinMillis", reconnectMinMillis);
    positive("deadProbeMaxMillis", deadProbeMaxMillis);
    positive("leaveLingerMillis", leaveLingerMillis);
    if (indirectProbes < 0 || localHealthMax < 0 || refutationHoldMillis < 0) {
      throw new IllegalArgumentException(
          "indirectProbes, localHealthMax and refutationHoldMillis must not be negative");
    }
    if (probeTimeoutMillis >= probeIntervalMillis) {
      throw new IllegalArgumentException(
          "probeTimeoutMillis "
              + probeTimeoutMillis
              + " must be below probeIntervalMillis "
              + probeIntervalMillis);
    }
    if (reconnectMaxMillis < reconnectMinMillis) {
      throw new IllegalArgumentException(
          "reconnectMaxMillis "
              + reconnectMaxMillis
              + " must not be below reconnectMinMillis "
              + reconnectMinMillis);
    }
    if (datagramBudgetBytes < MIN_DATAGRAM_BUDGET_BYTES) {
      throw new IllegalArgumentException(
          "datagramBudgetBytes "
              + datagramBudgetBytes
              + " must be at least "
              + MIN_DATAGRAM_BUDGET_BYTES);
    }
  }

  private static void positive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + " " + value + " must be above 0");
    }
  }

  /** Returns settings for a data centre or campus network. */
  public static GossipConfig defaults() {
    return new Settings().config();
  }

  /** Returns a copy with the given probe interval and timeout. */
  public GossipConfig withProbe(long intervalMillis, long timeoutMillis) {
    return with(settings -> {
      settings.probeIntervalMillis = intervalMillis;
      settings.probeTimeoutMillis = timeoutMillis;
    });
  }

  /** Returns a copy with the given maximum datagram size. */
  public GossipConfig withDatagramBudgetBytes(int bytes) {
    return with(settings -> settings.datagramBudgetBytes = bytes);
  }

  /** Returns a copy with the given retention of departed members and tombstones. */
  public GossipConfig withRetention(long deadMillis, long tombstonesMillis) {
    return with(settings -> {
      settings.deadRetentionMillis = deadMillis;
      settings.tombstoneMillis = tombstonesMillis;
    });
  }

  /** Returns a copy with the given suspicion settings. */
  public GossipConfig withSuspicion(int multiplier, int maxMultiplier, int maxLocalHealth) {
    return with(settings -> {
      settings.suspicionMultiplier = multiplier;
      settings.suspicionMaxMultiplier = maxMultiplier;
      settings.localHealthMax = maxLocalHealth;
    });
  }

  /** Returns a copy with the given hold time for flap damping. */
  public GossipConfig withRefutationHoldMillis(long millis) {
    return with(settings -> settings.refutationHoldMillis = millis);
  }

  /** Returns a copy with the given failure detector extensions. */
  public GossipConfig withDetector(Detector parts) {
    return with(settings -> settings.detector = parts);
  }

  private GossipConfig with(Consumer<Settings> change) {
    Settings settings = new Settings();
    settings.probeIntervalMillis = probeIntervalMillis;
    settings.probeTimeoutMillis = probeTimeoutMillis;
    settings.indirectProbes = indirectProbes;
    settings.suspicionMultiplier = suspicionMultiplier;
    settings.suspicionMaxMultiplier = suspicionMaxMultiplier;
    settings.localHealthMax = localHealthMax;
    settings.gossipIntervalMillis = gossipIntervalMillis;
    settings.gossipNodes = gossipNodes;
    settings.retransmitMultiplier = retransmitMultiplier;
    settings.syncIntervalMillis = syncIntervalMillis;
    settings.datagramBudgetBytes = datagramBudgetBytes;
    settings.deadRetentionMillis = deadRetentionMillis;
    settings.tombstoneMillis = tombstoneMillis;
    settings.supersededMillis = supersededMillis;
    settings.reconnectMinMillis = reconnectMinMillis;
    settings.reconnectMaxMillis = reconnectMaxMillis;
    settings.deadProbeMaxMillis = deadProbeMaxMillis;
    settings.leaveLingerMillis = leaveLingerMillis;
    settings.refutationHoldMillis = refutationHoldMillis;
    settings.detector = detector;
    change.accept(settings);
    return settings.config();
  }

  /** Mutable settings, initialized to the defaults. */
  private static final class Settings {
    private long probeIntervalMillis = 1_000;
    private long probeTimeoutMillis = 500;
    private int indirectProbes = 3;
    private int suspicionMultiplier = 4;
    private int suspicionMaxMultiplier = 3;
    private int localHealthMax = 4;
    private long gossipIntervalMillis = 200;
    private int gossipNodes = 3;
    private int retransmitMultiplier = 4;
    private long syncIntervalMillis = 10_000;
    private int datagramBudgetBytes = 1_200;
    private long deadRetentionMillis = 86_400_000;
    private long tombstoneMillis = 3_600_000;
    private long supersededMillis = 30_000;
    private long reconnectMinMillis = 500;
    private long reconnectMaxMillis = 10_000;
    private long deadProbeMaxMillis = 3_000;
    private long leaveLingerMillis = 1_000;
    private long refutationHoldMillis = 30_000;
    private Detector detector = Detector.WEFT;

    private GossipConfig config() {
      return new GossipConfig(
          probeIntervalMillis,
          probeTimeoutMillis,
          indirectProbes,
          suspicionMultiplier,
          suspicionMaxMultiplier,
          localHealthMax,
          gossipIntervalMillis,
          gossipNodes,
          retransmitMultiplier,
          syncIntervalMillis,
          datagramBudgetBytes,
          deadRetentionMillis,
          tombstoneMillis,
          supersededMillis,
          reconnectMinMillis,
          reconnectMaxMillis,
          deadProbeMaxMillis,
          leaveLingerMillis,
          refutationHoldMillis,
          detector);
    }
  }
}
