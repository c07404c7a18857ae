package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A network policy, in requests and listings.
 *
 * @param select the labels that an endpoint must have; empty selects all
 * @param allow the permitted ingress, in addition to replies
 * @param spec for a Kubernetes NetworkPolicy; {@code select} then repeats its labels, and {@code
 *     allow} is empty
 */
public record PolicyView(
    String name,
    String network,
    SortedMap<String, String> select,
    List<PolicyRuleView> allow,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PolicySpecView spec) {
  /** A policy in Weft's own format. */
  public PolicyView(
      String name, String network, SortedMap<String, String> select, List<PolicyRuleView> allow) {
    this(name, network, select, allow, null);
  }
}
