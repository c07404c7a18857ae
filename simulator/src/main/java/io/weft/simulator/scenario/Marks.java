package io.weft.simulator.scenario;

import java.util.List;

/** Coverage marks that a run records, and that a scenario may require of a sweep. */
public final class Marks {
  public static final List<String> ALL =
      List.of(
          "address-relabelled",
          "answers-in-order",
          "attached-offline",
          "backend-avoided",
          "block-leased",
          "ca-rotated",
          "certificate-renewed",
          "copy-refused",
          "delta-truncated",
          "disk-restored",
          "disk-write-failed",
          "endpoint-attached",
          "endpoint-given-up",
          "esp-fallback",
          "feature-level-raised",
          "flow-denied",
          "frame-multi-hop",
          "frame-over-link",
          "frame-relayed",
          "gossip-key-rotated",
          "hole-punched",
          "host-failed",
          "host-left",
          "host-migrated",
          "host-rejoined",
          "host-removed",
          "host-returned",
          "leader-changed",
          "link-direct",
          "link-relayed",
          "minority-refused",
          "mtu-lowered",
          "mtu-raised",
          "names-kept",
          "nat-found",
          "nat-rebound",
          "path-changed",
          "policy-inherited",
          "stale-frame-held",
          "raft-log-failed",
          "refutation-withheld",
          "region-outlived",
          "reserved-moved",
          "route-outlived-advertiser",
          "service-without-backend",
          "snapshot-restored",
          "standby-appointed",
          "standby-replaced",
          "started-offline",
          "started-on-full-disk",
          "suspicion-refuted",
          "traffic-healed",
          "tunnel-idle",
          "tunnel-rekeyed",
          "tunnel-up");

  /** The marks that every sweep of generated scenarios must reach. */
  public static final List<String> OF_EVERY_SWEEP =
      List.of(
          "answers-in-order",
          "block-leased",
          "delta-truncated",
          "disk-write-failed",
          "endpoint-attached",
          "gossip-key-rotated",
          "host-failed",
          "host-rejoined",
          "leader-changed",
          "link-relayed",
          "minority-refused",
          "path-changed",
          "raft-log-failed",
          "standby-appointed",
          "started-offline",
          "started-on-full-disk",
          "suspicion-refuted",
          "tunnel-rekeyed",
          "tunnel-up");

  private Marks() {}
}
