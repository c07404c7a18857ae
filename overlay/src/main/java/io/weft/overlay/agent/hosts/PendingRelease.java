package io.weft.overlay.agent.hosts;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.endpoint.EndpointController;

/**
 * Tracks an unanswered release of this host's blocks, which may have committed or may yet commit.
 * The blocks were unused, and stay so until the outcome is known (INV-IPAM-2). This state survives
 * restarts. A host that lost its endpoint file also starts in this state.
 *
 * <p>The outcome is known once the registry answers a request sent after the release has expired on
 * every voter: a release not committed by then never will be.
 */
public final class PendingRelease {
  /** The time after which no voter still tries to commit the release. */
  public static final long SETTLED_MILLIS = 2 * Proposer.REQUEST_MILLIS;

  static final long PROBE_MILLIS = 5_000;

  private final HostContext context;
  private final Proposer proposer;
  private final EndpointController endpoints;
  private boolean open;

  private long settledNanos;

  private long probeNanos;

  /** Counts releases, so that a stale probe cannot resolve a later one. */
  private long round;

  PendingRelease(HostContext context, Proposer proposer, EndpointController endpoints) {
    this.context = context;
    this.proposer = proposer;
    this.endpoints = endpoints;
  }

  /** Resumes a release left pending by the previous run. */
  void start() {
    if (endpoints.releaseAsked()) {
      endpoints.close(); // only a file from an older version still has endpoints
      endpoints.open();
      begin();
    }
  }

  /** Persists the intent; call before sending the release. */
  void asked() {
    round++;
    endpoints.releaseAsked(true);
  }

  /** Marks the outcome as unknown. */
  void begin() {
    open = true;
    settledNanos = context.inMillis(SETTLED_MILLIS);
    probeNanos = settledNanos;
  }

  void end() {
    open = false;
    endpoints.releaseAsked(false);
  }

  boolean isOpen() {
    return open;
  }

  void runDue() {
    if (open && probeNanos <= context.now()) {
      probeNanos = Long.MAX_VALUE;
      long about = round;
      proposer.probe(
          () -> {
            if (about == round) {
              end();
            } else {
              scheduleProbe();
            }
          },
          unanswered -> scheduleProbe());
    }
  }

  private void scheduleProbe() {
    probeNanos = Math.max(settledNanos, context.inMillis(PROBE_MILLIS));
  }

  long nextDeadlineNanos() {
    return open ? probeNanos : Long.MAX_VALUE;
  }
}
