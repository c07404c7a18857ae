package io.weft.simulator.scenario;

import io.weft.overlay.config.SettingRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * The extra time that a scenario's settings add to the time bounds that hold at the defaults. It
 * reads the scenario's text, so that an agent that misreads a setting cannot move its own bound.
 *
 * @param detectionMillis to declare a stopped host failed
 * @param gossipMillis to spread an update, if necessary by anti-entropy
 * @param lingerMillis until a leaving host, or the records of a former generation, are gone
 * @param reconnectMillis to find a peer again and open a link to it
 * @param registryMillis to elect a leader and change the voters
 * @param dialFactor how many times as often a peer may be dialled
 */
public record TimeBounds(
    long detectionMillis,
    long gossipMillis,
    long lingerMillis,
    long reconnectMillis,
    long registryMillis,
    long dialFactor) {
  private static final long CONVERGENCE_MILLIS = 60_000;

  /**
   * Subtracted from the extra time, so that moderately slower settings must still meet the default
   * bounds.
   */
  private static final long SLACK_MILLIS = 20_000;

  /** The dial limit holds unchanged down to this {@code gossip.reconnectMax}. */
  private static final long BACKOFF_MILLIS = 3_000;

  private static final int GOSSIP_ROUNDS = 5;
  private static final int SYNC_ROUNDS = 2;

  /**
   * The number of election timeouts allowed for an election, a join that times out, and its retry.
   */
  private static final int ELECTIONS = 15;

  public static TimeBounds of(Scenario scenario) {
    List<Map<String, String>> overrides = new ArrayList<>();
    scenario.hosts().forEach(host -> overrides.add(host.config()));
    for (FaultSpec fault : scenario.faults()) {
      if (fault.effect() instanceof Effect.Upgrade upgrade) {
        overrides.add(upgrade.config());
      }
    }
    return of(new Values(scenario.config(), overrides), scenario.hosts().size());
  }

  static TimeBounds of(Map<String, String> config, int hosts) {
    return of(new Values(config, List.of()), hosts);
  }

  private static TimeBounds of(Values values, int hosts) {
    return new TimeBounds(
        values.added(v -> v.max("gossip.probeInterval") * probesToDetect(v, hosts)),
        values.added(v ->
            GOSSIP_ROUNDS * v.max("gossip.gossipInterval")
                + SYNC_ROUNDS * v.max("gossip.syncInterval")),
        values.added(v -> v.max("gossip.superseded"))
            + values.added(v -> v.max("gossip.leaveLinger")),
        values.added(v -> v.max("gossip.reconnectMax") + v.max("gossip.deadProbeMax")),
        values.added(v -> ELECTIONS * v.max("raft.electionTimeout")),
        dialFactor(values));
  }

  /**
   * The factor for the dial limit. A lower maximum backoff raises the steady rate; a lower initial
   * one adds a few dials to each burst.
   */
  private static long dialFactor(Values values) {
    boolean startsLower =
        values.min("gossip.reconnectMin") < Values.DEFAULTS.min("gossip.reconnectMin");
    return Math.ceilDiv(BACKOFF_MILLIS, values.min("gossip.reconnectMax")) + (startsLower ? 1 : 0);
  }

  /**
   * The probe intervals needed to detect a failure: a round of probes, one probe in the worst local
   * health, and an unconfirmed suspicion.
   */
  private static long probesToDetect(Values values, int hosts) {
    long suspicion =
        values.max("gossip.suspicionMultiplier") * values.max("gossip.suspicionMaxMultiplier");
    return hosts
        + 1
        + values.max("gossip.localHealthMax")
        + Math.round(suspicion * Math.max(1, Math.log10(hosts)));
  }

  /** The extra time for hosts to agree on the members and open their links. */
  private long meshMillis() {
    return detectionMillis + gossipMillis + reconnectMillis;
  }

  /** The extra time for frames to take a relayed path. */
  public long relayMillis() {
    return Math.max(0, meshMillis() - SLACK_MILLIS);
  }

  /** The least bound for services, policy, DNS and routes, which follow members and records. */
  public long featureMillis() {
    return CONVERGENCE_MILLIS / 2 + relayMillis() + lingerMillis;
  }

  /** The whole bound for convergence after the last fault. */
  long convergenceMillis() {
    long added = meshMillis() + lingerMillis + registryMillis;
    return CONVERGENCE_MILLIS + Math.max(0, added - SLACK_MILLIS);
  }

  /** The values that a key has on any host at any time. */
  private record Values(Map<String, String> base, List<Map<String, String>> overrides) {
    private static final Values DEFAULTS = new Values(Map.of(), List.of());

    long added(ToLongFunction<Values> time) {
      return Math.max(0, time.applyAsLong(this) - time.applyAsLong(DEFAULTS));
    }

    long max(String key) {
      return all(key).max().orElseThrow();
    }

    long min(String key) {
      return all(key).min().orElseThrow();
    }

    private LongStream all(String key) {
      SettingRange range = SettingRange.of(key);
      String common = base.getOrDefault(key, range.format(range.defaultValue()));
      return LongStream.concat(
          LongStream.of(range.parse(common)),
          overrides.stream().mapToLong(config -> range.parse(config.getOrDefault(key, common))));
    }
  }
}
