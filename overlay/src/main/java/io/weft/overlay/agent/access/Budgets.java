package io.weft.overlay.agent.access;

import io.weft.gossip.budget.TokenBucket;
import io.weft.gossip.budget.Work;
import io.weft.gossip.budget.WorkBudget;
import io.weft.overlay.agent.control.HostContext;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;

/** The state of each host's {@link Budget}s. Full buckets are forgotten. */
final class Budgets {
  private static final long SWEEP_MILLIS = 60_000;

  /**
   * The price multiplier for heavy users while the host's budget is low. Without it, a few workers
   * together could drain the budget.
   */
  private static final int SURCHARGE = 8;

  private static final int MAX_BURSTS = 2;

  private record Key(NodeId host, Budget budget) {}

  private final HostContext context;
  private final Map<Key, TokenBucket> buckets = new LinkedHashMap<>();
  private long sweepNanos = Long.MIN_VALUE;

  Budgets(HostContext context) {
    this.context = context;
  }

  /** The available tokens, rounded up so that even the highest price allows some progress. */
  int available(NodeId host, Budget budget) {
    int tokens = tokens(new Key(host, budget));
    return Math.ceilDiv(tokens, price(budget, tokens));
  }

  /** Takes all of the tokens or none. */
  boolean take(NodeId host, Budget budget, int tokens) {
    if (available(host, budget) < tokens) {
      return false;
    }
    charge(host, budget, tokens);
    return true;
  }

  /** Charges for work that is already done, so the balance may become negative. */
  void charge(NodeId host, Budget budget, int tokens) {
    if (sweepNanos <= context.now()) {
      sweepNanos = context.inMillis(SWEEP_MILLIS);
      buckets.keySet().removeIf(key -> tokens(key) == key.budget().burst());
    }
    TokenBucket bucket =
        buckets.computeIfAbsent(
            new Key(host, budget), _ -> new TokenBucket(budget.burst(), budget.nanosPerToken));
    bucket.charge(context.now(), (long) tokens * price(budget, bucket.tokens(context.now())));
  }

  private int tokens(Key key) {
    TokenBucket bucket = buckets.get(key);
    return bucket == null ? key.budget().burst() : bucket.tokens(context.now());
  }

  private int price(Budget budget, int tokens) {
    WorkBudget host = context.budget;
    return switch (budget.scale) {
      case FIXED -> 1;
      case STRETCH -> host.stretch();
      case PRICE -> {
        boolean heavy = tokens < budget.burst() / 2 && host.readyNanos(Work.PROBE) > context.now();
        // Capped, so that an honest worker does not wait long after the host has recovered.
        yield Math.min(host.price() * (heavy ? SURCHARGE : 1), MAX_BURSTS * budget.burst());
      }
    };
  }
}
