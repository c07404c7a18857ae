package io.weft.overlay.registry.codec;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.proto.HostApproval;
import java.util.List;

/** Encodes approvals for commands and snapshots. */
public final class ApprovalCodec {
  private ApprovalCodec() {}

  public static List<HostApproval> encode(List<Approval> approvals) {
    return approvals.stream()
        .map(approval ->
            switch (approval) {
              case Approval.Route(var network, var subnet) ->
                  HostApproval.newBuilder()
                      .setNetwork(network)
                      .setSubnet(subnet.toString())
                      .build();
              case Approval.Gateway(var region) ->
                  HostApproval.newBuilder().setRegion(region).build();
            })
        .toList();
  }

  public static List<Approval> decode(List<HostApproval> encoded)
      throws MalformedRegistryException {
    try {
      return encoded.stream()
          .<Approval>map(a ->
              a.getSubnet().isEmpty()
                  ? new Approval.Gateway(a.getRegion())
                  : new Approval.Route(a.getNetwork(), IpPrefix.parseSubnet(a.getSubnet())))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new MalformedRegistryException("an approved subnet is invalid: " + e.getMessage());
    }
  }
}
