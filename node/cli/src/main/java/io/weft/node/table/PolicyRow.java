package io.weft.node.table;

import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A policy's rule in words, for {@code weft policy ls} and the dashboard.
 *
 * @param from null unless it is an ingress rule, as {@code to} is unless it is an egress rule
 * @param denied the packets that the policy has denied on this host, or "(audit)"; null if unknown
 */
public record PolicyRow(
    String name,
    String network,
    String select,
    @Nullable String from,
    @Nullable String ports,
    @Nullable String to,
    @Nullable String denied) {
  /** A row for each rule, and for each direction that has none. */
  public static List<PolicyRow> of(Policy policy, Map<String, Long> denied) {
    if (policy.directions().isEmpty()) {
      return List.of(
          new PolicyRow(policy.name(), policy.network(), "(only tests)", null, null, null, null));
    }
    String count = policy.audit() ? "(audit)" : Objects.toString(denied.get(policy.id()), null);
    List<PolicyRow> rows = new ArrayList<>();
    policy
        .directions()
        .forEach((direction, rules) -> {
          boolean ingress = direction == PolicyDirection.INGRESS;
          BiConsumer<String, @Nullable String> row =
              (peers, ports) ->
                  rows.add(
                      new PolicyRow(
                          policy.name(),
                          policy.network(),
                          policy.select().toString(),
                          ingress ? peers : null,
                          ports,
                          ingress ? null : peers,
                          count));
          if (rules.isEmpty()) {
            row.accept("nobody", null);
          }
          rules.forEach(rule -> row.accept(rule.peersText(), rule.portsText()));
        });
    return Collections.unmodifiableList(rows);
  }
}
