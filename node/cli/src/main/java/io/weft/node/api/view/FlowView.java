package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sampled connection or denial.
 *
 * @param from the source endpoint's name, or else its address
 * @param toIp empty for a lookup
 * @param port the destination port, such as tcp/443, or only the protocol; dns for a lookup
 * @param verdict allowed or denied
 * @param direction the direction that denied it: ingress or egress
 * @param policies the policy that allowed it, or those that isolate the endpoint
 * @param wouldDeny the policies in audit mode that would have denied it
 * @param reason why it was denied, or would have been
 */
public record FlowView(
    long index,
    String time,
    String network,
    String from,
    String fromIp,
    String to,
    String toIp,
    String port,
    String verdict,
    @Nullable String direction,
    List<String> policies,
    List<String> wouldDeny,
    @Nullable String reason) {

  public boolean lookup() {
    return port.equals(WorkloadFlowView.LOOKUP);
  }

  public FlowView byAddress() {
    return new FlowView(
        index, time, network, from, fromIp, toIp, toIp, port, verdict, direction, policies,
        wouldDeny, reason);
  }
}
