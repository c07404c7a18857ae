package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections from one workload to one port of another.
 *
 * @param port such as tcp/443; dns for lookups of the destination's name
 * @param verdict under the current policies: allowed, denied, or would-deny for audit mode
 * @param policies those that denied them, or else those that decide the verdict
 * @param passed whether policy allowed them at the time; allowed and denied ones are listed apart
 * @param reason why they were denied, or would be
 * @param published true if they came through a port that Docker publishes
 */
public record WorkloadFlowView(
    String network,
    WorkloadView from,
    WorkloadView to,
    String port,
    String verdict,
    List<String> policies,
    boolean passed,
    long lastSeenMillis,
    @Nullable String reason,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean published) {
  public static final String ALLOWED = "allowed";
  public static final String DENIED = "denied";
  public static final String WOULD_DENY = "would-deny";
  public static final String LOOKUP = "dns";

  /** Ends the destination's name in a lookup that failed for a reason other than policy. */
  public static final String UNRESOLVED = " (unresolved)";

  /** Validates a peer's report. */
  public WorkloadFlowView {
    Stream.of(network, from, to, verdict).forEach(Objects::requireNonNull);
    port = port.startsWith("ip/") || port.equals(LOOKUP) ? port : PortRange.parse(port).toString();
    policies = List.copyOf(policies);
  }

  public boolean lookup() {
    return port.equals(LOOKUP);
  }

  /** What happened to these connections. Only an audit's prediction replaces "allowed". */
  public String outcome() {
    if (!passed && !to.name().endsWith(UNRESOLVED)) {
      return DENIED;
    }
    return verdict.equals(WOULD_DENY) ? WOULD_DENY : ALLOWED;
  }

  /** The deciding policies, and whether a new connection would fare differently. */
  public String policyText() {
    String names = String.join(",", policies);
    if (outcome().equals(DENIED)) {
      return verdict.equals(DENIED) ? names : (names + " (since lifted)").strip();
    }
    return verdict.equals(DENIED) ? "now blocked by " + names : names;
  }

  public List<Object> key() {
    return List.of(network, from, to, port, verdict, passed, published != null);
  }

  /** Merges the reports of several replicas or hosts into this map. */
  public void addTo(Map<List<Object>, WorkloadFlowView> flows) {
    flows.merge(key(), this, (old, _) -> old.lastSeenMillis > lastSeenMillis ? old : this);
  }
}
