package io.weft.vxlan.gateway;

import io.weft.vxlan.kernel.PolicyRouting;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps this host's address blocks in the routing tables that a routing daemon reads. */
final class ExportedBlocks {
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private @Nullable Set<PolicyRouting.Entry> applied;
  private long checkedNanos;

  void apply(List<GatewayRules> gateways) {
    Set<PolicyRouting.Entry> wanted = new HashSet<>();
    for (GatewayRules rules : gateways) {
      int table = rules.gateway().exportTable();
      rules
          .gateway()
          .blocks()
          .forEach(block -> wanted.add(new PolicyRouting.Entry(table, block, rules.bridge())));
    }
    boolean due = !wanted.isEmpty() && System.nanoTime() - checkedNanos > RECHECK_NANOS;
    if (applied == null ? gateways.isEmpty() : wanted.equals(applied) && !due) {
      return;
    }
    try (PolicyRouting routing = new PolicyRouting()) {
      Set<PolicyRouting.Entry> actual = routing.entries();
      wanted.stream().filter(entry -> !actual.contains(entry)).forEach(routing::put);
      // The tunnels have routes of the same protocol on other devices.
      Set<Integer> bridges = new HashSet<>(gateways.stream().map(GatewayRules::bridge).toList());
      if (applied != null) {
        applied.forEach(entry -> bridges.add(entry.device()));
      }
      actual.stream()
          .filter(entry -> bridges.contains(entry.device()) && !wanted.contains(entry))
          .forEach(routing::remove);
    }
    applied = wanted;
    checkedNanos = System.nanoTime();
  }
}
