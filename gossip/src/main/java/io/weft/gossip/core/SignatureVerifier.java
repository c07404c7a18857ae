package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.budget.TokenBucket;
import io.weft.gossip.budget.Work;
import io.weft.gossip.budget.WorkBudget;
import io.weft.gossip.signing.OwnerKey;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.gossip.wire.RecordItem;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signatures of received records, skipping those already held.
 *
 * <p>A signature takes about 0.2 ms on the thread that also probes, so a token bucket limits the
 * rate. A delta that exceeds it is truncated, and the rest is pulled again later.
 */
final class SignatureVerifier {
  /** The sustained rate: a quarter to half of a CPU core. */
  static final int PER_SECOND = 1_000;

  /** The largest burst of signature checks, which takes at most about 0.1 s. */
  static final int BURST = 256;

  private static final long NANOS_PER_TOKEN = 1_000_000_000L / PER_SECOND;

  private final RecordSigner signer;
  private long forged;

  private final WorkBudget budget;
  private final TokenBucket bucket = new TokenBucket(BURST, NANOS_PER_TOKEN);

  SignatureVerifier(RecordSigner signer, WorkBudget budget) {
    this.signer = signer;
    this.budget = budget;
  }

  enum Verdict {
    VALID,
    /** Cut short by the rate limit. */
    THROTTLED,
    /** Contains something that the owner did not sign. */
    FORGED
  }

  /**
   * A forged delta must be dropped entirely, since no honest peer forwards one.
   *
   * @param delta the input, truncated if the rate limit was reached
   * @param key the owner's key; null if it is unknown and the delta has no valid one
   */
  record Result(Verdict verdict, OwnerDelta delta, @Nullable OwnerKey key, int checked) {}

  /** Number of deltas and generations rejected as forged. */
  long forged() {
    return forged;
  }

  /** Number of signatures that may be verified now. */
  int tokens(long nowNanos) {
    return bucket.tokens(nowNanos) / budget.stretch();
  }

  /** Verifies the records that are newer than {@code held}. */
  Result verify(long nowNanos, OwnerRecords held, OwnerDelta delta, int allowance) {
    if (!held.continuedBy(delta)) {
      return new Result(Verdict.VALID, delta, held.ownerKey(), 0); // a gap: will not be applied
    }
    int tokens = Math.min(tokens(nowNanos), allowance);
    if (tokens <= 0) {
      return new Result(Verdict.THROTTLED, delta.first(0), held.ownerKey(), 0);
    }
    OwnerKey key = keyOf(held, delta);
    Verdict verdict = key == null ? Verdict.FORGED : Verdict.VALID;
    int checked = 0;
    int good = 0;
    while (key != null && verdict == Verdict.VALID && good < delta.records().size()) {
      RecordItem item = delta.records().get(good);
      if (item.version() <= held.head()) {
        good++;
      } else if (checked == tokens) {
        verdict = Verdict.THROTTLED;
      } else {
        checked++;
        byte[] statement = item.statement(delta.owner(), delta.generation());
        boolean signed = key.verifies(statement, item.signature());
        good += signed ? 1 : 0;
        verdict = signed ? Verdict.VALID : Verdict.FORGED;
      }
    }
    charge(nowNanos, checked, verdict == Verdict.FORGED);
    return new Result(
        verdict, verdict == Verdict.THROTTLED ? delta.first(good) : delta, key, checked);
  }

  void charge(long nowNanos, int checked, boolean foundForgery) {
    bucket.charge(nowNanos, (long) checked * budget.stretch());
    budget.charge(nowNanos, Work.SIGNATURE, checked);
    forged += foundForgery ? 1 : 0;
  }

  private @Nullable OwnerKey keyOf(OwnerRecords held, OwnerDelta delta) {
    OwnerKey known = held.ownerKey();
    ByteString received = delta.ownerKey();
    return known != null || received == null
        ? known
        : signer.key(delta.owner(), received.toByteArray());
  }
}
