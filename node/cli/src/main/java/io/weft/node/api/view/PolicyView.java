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
 */
public record PolicyView(
    String name,
    String network,
    SortedMap<String, String> select,
    List<PolicyRuleView> allow,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PolicySpecView spec,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean audit,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<EgressRuleView> egress,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean egressOnly) {
  /** A request may omit {@code allow}, but released clients expect it in every response. */
  public PolicyView {
    if (allow == null && egress != null) {
      allow = List.of();
      egressOnly = Objects.requireNonNullElse(egressOnly, true);
    }
  }

  /** A policy without {@code egress}. */
  public PolicyView(
      String name,
      String network,
      SortedMap<String, String> select,
      List<PolicyRuleView> allow,
      @Nullable PolicySpecView spec,
      @Nullable Boolean audit) {
    this(name, network, select, allow, spec, audit, null, null);
  }

  /** An enforced policy. */
  public PolicyView(
      String name,
      String network,
      SortedMap<String, String> select,
      List<PolicyRuleView> allow,
      @Nullable PolicySpecView spec) {
    this(name, network, select, allow, spec, null);
  }

  /** A policy in Weft's own format. */
  public PolicyView(
      String name, String network, SortedMap<String, String> select, List<PolicyRuleView> allow) {
    this(name, network, select, allow, null);
  }

  /**
   * A copy with the given audit mode. False is omitted from the JSON, because older agents reject
   * the key.
   */
  public PolicyView withAudit(boolean wanted) {
    return new PolicyView(
        name, network, select, allow, spec, wanted ? true : null, egress, egressOnly);
  }
}
