package io.weft.hostnet.policy;

import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.kernel.Kernel;
import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the TCP connections that are older than a network's first policy to conntrack. Conntrack
 * would otherwise take whichever side sends next for the client, and policy would drop a server's
 * data.
 */
final class EarlierConnections {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierConnections.class);

  /** Bounds how long reading the sockets delays the policy. */
  private static final long BUDGET_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Kernel host;
  private final OpenSockets sockets;

  /** The VNIs without a policy. An endpoint under policy must not vouch for its own connections. */
  private Set<Integer> unrestricted = Set.of();

  EarlierConnections(Kernel host, OpenSockets sockets) {
    this.host = host;
    this.sockets = sockets;
  }

  /** Adds existing connections to conntrack. Call it before the layout's rules are installed. */
  void track(DesiredPolicy desired, Layout layout) {
    for (FilterNetwork network : desired.networks()) {
      if (layout.kernel().hostSide()
          && network.hasPolicies()
          && unrestricted.contains(network.vni())) {
        trackNetwork(network, layout.zones().getOrDefault(network.vni(), 0));
      }
    }
  }

  /** Also tracks the connections that opened while the rules were being installed. */
  void installed(DesiredPolicy desired, Layout layout) {
    track(desired, layout);
    unrestricted =
        layout.networks().stream()
            .filter(network -> !network.restricted())
            .map(Layout.Network::vni)
            .collect(Collectors.toSet());
  }

  /** The servers of an endpoint's established TCP connections. */
  Set<InetAddress> peersOf(FilterNetwork.Port port) {
    try {
      return sockets.in(port.port().netns()).stream()
          .map(flow -> flow.destination().ip())
          .collect(Collectors.toSet());
    } catch (RuntimeException e) {
      LOG.warn(
          "event=sockets-not-read endpoint={} cause=\"{}\"",
          port.port().endpointId(),
          e.getMessage());
      return Set.of();
    }
  }

  private void trackNetwork(FilterNetwork network, int zone) {
    long start = System.nanoTime();
    for (FilterNetwork.Port port : network.ports().values()) {
      if (System.nanoTime() - start > BUDGET_NANOS) {
        LOG.warn("event=connections-not-tracked vni={} cause=\"timed out\"", network.vni());
        return;
      }
      try {
        if (!port.port().netns().isEmpty()) {
          host.conntrack()
              .establish(
                  sockets.in(port.port().netns()).stream()
                      .filter(flow -> speaksFor(network, port, flow))
                      .toList(),
                  zone);
        }
      } catch (RuntimeException e) {
        LOG.warn(
            "event=connections-not-tracked endpoint={} cause=\"{}\"",
            port.port().endpointId(),
            e.getMessage());
      }
    }
  }

  /**
   * Whether this endpoint's sockets are trusted as evidence of the flow. Replies skip the client's
   * ingress rules, so a local client's flows are taken only from its own sockets.
   */
  private static boolean speaksFor(
      FilterNetwork network, FilterNetwork.Port port, ConntrackEntry.Flow flow) {
    FilterNetwork.Identity client = network.addresses().get(flow.source().ip());
    InetAddress own =
        (client != null && client.localId() != null ? flow.source() : flow.destination()).ip();
    FilterNetwork.Identity owner = network.addresses().get(own);
    return owner != null
        ? port.port().endpointId().equals(owner.localId())
        : port.identity().allowed().stream().anyMatch(range -> range.contains(IpAddress.of(own)));
  }
}
