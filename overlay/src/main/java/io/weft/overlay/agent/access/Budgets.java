package io.weft.overlay.agent.access;

import io.weft.overlay.agent.control.HostContext;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;

/** The state of each host's {@link Budget}s. Full buckets are forgotten. */
final class Budgets {
  private static final long SWEEP_MILLIS = 60_000;

  private record Key(NodeId host, Budget budget) {}

  private final HostContext context;
  private final Map<Key, Long> fullNanos = new LinkedHashMap<>();
  private long sweepNanos = Long.MIN_VALUE;

  Budgets(HostContext context) {
    this.context = context;
  }

  int available(NodeId host, Budget budget) {
    return budget.burst()
        - (int) Math.ceilDiv(debtNanos(new Key(host, budget)), budget.nanosPerToken);
  }

  /** Takes all of the tokens or none. */
  boolean take(NodeId host, Budget budget, int tokens) {
    if (available(host, budget) < tokens) {
      return false;
    }
    charge(host, budget, tokens);
    return true;
  }

  /** For work that is already done, so the balance may become negative. */
  void charge(NodeId host, Budget budget, int tokens) {
    if (sweepNanos <= context.now()) {
      sweepNanos = context.inMillis(SWEEP_MILLIS);
      fullNanos.values().removeIf(full -> full <= context.now());
    }
    Key key = new Key(host, budget);
    fullNanos.put(key, context.now() + debtNanos(key) + tokens * budget.nanosPerToken);
  }

  private long debtNanos(Key key) {
    return Math.max(0, fullNanos.getOrDefault(key, context.now()) - context.now());
  }
}
