package io.weft.identity.core;

import io.weft.overlay.agent.control.Backoff;
import io.weft.overlay.agent.control.HostContext;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** This host's certificate for one identity, and its requests for the next. */
final class Renewal {
  /** How long a new container waits for a certificate with its name, if an older one exists. */
  private static final long NAME_WAIT_MILLIS = 1_000;

  /** How long a certificate may be overdue before that is reported. An election ends sooner. */
  private static final long GRACE_MILLIS = 10_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final HostContext context;
  private final Backoff backoff = new Backoff(50, 10_000);
  @Nullable Held held;
  boolean requesting;
  int attempts;
  private long retryNanos = Long.MIN_VALUE;
  private long waitNanos = NEVER;
  private long overdueNanos = NEVER;
  private String cause = "the voters have not published the root yet";

  Renewal(HostContext context, @Nullable Held saved) {
    this.context = context;
    held = saved;
  }

  /** Records whether a new certificate is needed, and returns whether to request it now. */
  boolean review(boolean due) {
    if (!due) {
      backoff.reset();
      attempts = 0;
      retryNanos = Long.MIN_VALUE;
      waitNanos = NEVER;
      overdueNanos = NEVER;
    } else if (overdueNanos == NEVER) {
      waitNanos = context.inMillis(NAME_WAIT_MILLIS);
      overdueNanos = context.inMillis(GRACE_MILLIS);
    }
    return due && !requesting && retryNanos <= context.now();
  }

  /** Ends a request. It backs off after a success too, in case a wrong clock keeps it due. */
  void finished(String outcome) {
    requesting = false;
    cause = outcome;
    retryNanos = context.inStretchedMillis(backoff.millis());
    backoff.increase();
  }

  /** Whether a new certificate is expected in a moment. */
  boolean isImminent() {
    return waitNanos != NEVER && waitNanos > context.now();
  }

  /** Why the certificate is overdue; empty if it is not. */
  Optional<String> failure() {
    return overdueNanos <= context.now() ? Optional.of(cause) : Optional.empty();
  }

  long nextDeadlineNanos() {
    return LongStream.of(retryNanos, waitNanos)
        .filter(nanos -> nanos > context.now())
        .min()
        .orElse(NEVER);
  }
}
