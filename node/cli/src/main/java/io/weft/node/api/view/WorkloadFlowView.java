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
 * @param policies those that decide the verdict
 * @param passed whether policy allowed one at the time
 * @param reason why it is denied, or would be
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

  /** Validates a peer's report. */
  public WorkloadFlowView {
    Stream.of(network, from, to, verdict).forEach(Objects::requireNonNull);
    port = port.startsWith("ip/") || port.equals(LOOKUP) ? port : PortRange.parse(port).toString();
    policies = List.copyOf(policies);
  }

  public boolean lookup() {
    return port.equals(LOOKUP);
  }

  public List<Object> key() {
    return List.of(network, from, to, port, verdict, published != null);
  }

  /** Merges the reports of several replicas or hosts into this map. */
  public void addTo(Map<List<Object>, WorkloadFlowView> flows) {
    flows.merge(
        key(),
        this,
        (old, _) ->
            new WorkloadFlowView(
                network,
                from,
                to,
                port,
                verdict,
                policies,
                passed || old.passed,
                Math.max(lastSeenMillis, old.lastSeenMillis),
                reason != null ? reason : old.reason,
                published));
  }
}
