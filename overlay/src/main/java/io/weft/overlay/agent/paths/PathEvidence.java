package io.weft.overlay.agent.paths;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.time.Deadline;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.vxlan.desired.Encapsulation;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Debounces what tunnel probes and gossip show about the path to one peer. */
final class PathEvidence {
  /**
   * How long a tunnel must be silent for that to be confirmed. Tunnel probes notice a restarted
   * agent sooner.
   */
  private static final long SILENCE_MILLIS = 5_000;

  /**
   * How long raw ESP must be down to count as an outage. A tunnel recovers from a partition sooner.
   */
  private static final long ESP_OUTAGE_MILLIS = 10_000;

  private static final long UDP_OUTAGE_MILLIS = 30_000;

  /** Reports of an outage come every second, so a longer gap means that this host has stalled. */
  private static final long MAX_REPORT_GAP_MILLIS = 3_000;

  /**
   * How long gossip must come from an unadvertised address to indicate a NAT. A peer that is moving
   * also sends a few datagrams from another address.
   */
  private static final long MIN_NAT_MILLIS = 10_000;

  /** How long evidence of a NAT stays valid, so that stray datagrams do not add up. */
  private static final long MAX_NAT_MILLIS = 600_000;

  private record Outage(boolean rawEsp, long link, Deadline deadline) {}

  private record Translation(InetAddress source, long earliestNanos, long latestNanos) {}

  private final HostContext context;
  private @Nullable PathStatus tunnel;
  private @Nullable Outage outage;
  private @Nullable Translation translation;
  private long outageReport;
  private @Nullable Deadline nextReport;
  private @Nullable Deadline silence;

  PathEvidence(HostContext context) {
    this.context = context;
  }

  /** Takes the tunnel's status, or null to forget it. Returns whether it has just gone silent. */
  boolean update(@Nullable PathStatus status) {
    boolean before = isSilent();
    tunnel = status;
    if (!isSilent()) {
      silence = null;
    }
    return isSilent() && !before;
  }

  boolean isSilent() {
    return tunnel != null && tunnel.silent();
  }

  boolean isPoor() {
    return tunnel != null && tunnel.poor() && !context.budget.isLate();
  }

  /** Notes that a path probe got a response, so the peer's agent is running. */
  void peerResponded() {
    if (isSilent() && silence == null) {
      silence = context.timeout(SILENCE_MILLIS);
    }
  }

  /** Whether the tunnel has stayed silent although the peer's agent is running. */
  boolean isSilenceConfirmed() {
    return silence != null && context.passed(silence);
  }

  /**
   * Whether consecutive reports have shown the tunnel down in one encapsulation for too long.
   *
   * <p>A restarted peer may answer no tunnel probes until it has new keys, although frames still
   * pass (INV-SEC-3). So a new link restarts the wait, and the short wait for raw ESP does not
   * start during a key exchange. Later exchanges do not extend it, or frequent rotation would
   * prevent the fallback. A stall of this host restarts the wait too, because the reports that
   * queued up meanwhile are stale.
   *
   * @param link the ID of the direct link to the peer
   */
  boolean confirmsOutage(PathStatus down, long report, long link, boolean exchangingKeys) {
    boolean rawEsp = down.peer().encapsulation() == Encapsulation.ESP;
    if (outage == null
        || outage.rawEsp() != rawEsp
        || outage.link() != link
        || report != outageReport + 1
        || (nextReport != null && context.passed(nextReport))) {
      if (rawEsp && exchangingKeys) {
        outage = null;
        return false;
      }
      outage =
          new Outage(rawEsp, link, context.timeout(rawEsp ? ESP_OUTAGE_MILLIS : UDP_OUTAGE_MILLIS));
    }
    outageReport = report;
    nextReport = context.timeout(MAX_REPORT_GAP_MILLIS);
    if (!context.passed(outage.deadline())) {
      return false;
    }
    outage = null;
    return true;
  }

  /** Whether gossip keeps coming from this unadvertised source (RFC 7296, section 2.23). */
  boolean confirmsNat(InetAddress source) {
    if (translation == null
        || !translation.source().equals(source)
        || context.now() > translation.latestNanos()) {
      translation =
          new Translation(
              source, context.inMillis(MIN_NAT_MILLIS), context.inMillis(MAX_NAT_MILLIS));
    }
    return context.now() >= translation.earliestNanos();
  }

  void forgetNat() {
    translation = null;
  }
}
