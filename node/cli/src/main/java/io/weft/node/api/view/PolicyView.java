package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A network policy, in requests and listings.
 *
 * @param select the labels that an endpoint must have; empty selects all
 * @param allow the permitted ingress, in addition to replies
 * @param spec for a Kubernetes NetworkPolicy; {@code select} then repeats its labels, and {@code
 *     allow} is empty
 * @param audit true if it only reports what it would deny
 * @param egress the permitted egress; if absent, egress is not isolated
 * @param egressOnly true if ingress is not isolated; implied by {@code egress} without {@code
 *     allow}
 * @param reject true if denied outbound connections fail at once
 * @param tests what the network's policies must allow and deny. With these, {@code select} and
 *     {@code allow} may both be absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PolicyView(
    String name,
    String network,
    @Nullable SortedMap<String, String> select,
    @Nullable List<PolicyRuleView> allow,
    @Nullable PolicySpecView spec,
    @Nullable Boolean audit,
    @Nullable List<EgressRuleView> egress,
    @Nullable Boolean egressOnly,
    @Nullable Boolean reject,
    @Nullable List<AssertionView> tests) {
  /** A request may omit {@code allow}, but every response with {@code select} has it. */
  public PolicyView {
    if (allow == null && egress != null) {
      allow = List.of();
      egressOnly = Objects.requireNonNullElse(egressOnly, true);
    }
  }

  /** A copy with the given audit mode. False is omitted from the JSON. */
  public PolicyView withAudit(boolean wanted) {
    return new PolicyView(
        name,
        network,
        select,
        allow,
        spec,
        wanted ? true : null,
        egress,
        egressOnly,
        reject,
        tests);
  }
}
