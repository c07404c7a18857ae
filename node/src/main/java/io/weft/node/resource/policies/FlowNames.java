package io.weft.node.resource.policies;

import io.weft.hostnet.flow.FlowSample;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A snapshot that gives flow samples their network, endpoint names and policies. */
final class FlowNames {
  private static final int ICMPV6 = 58;

  private final List<NetworkEndpoints> networks;
  private final PolicyIndex policies;
  private final Map<String, Optional<Origin>> origins = new HashMap<>();

  /** {@code sender} is null for a packet from another host. */
  private record Origin(NetworkEndpoints network, @Nullable EndpointRecord sender) {}

  FlowNames(HostCore core) {
    networks = core.controller(PlanController.class).networks();
    policies = core.policies();
  }

  /** Empty if the bridge port that the packet came from is gone. */
  Optional<FlowView> describe(long index, String port, FlowSample sample) {
    return origins.computeIfAbsent(port, this::origin).map(origin -> view(index, origin, sample));
  }

  private FlowView view(long index, Origin origin, FlowSample sample) {
    String network = origin.network().known().map(Network::name).orElse(origin.network().id());
    Party from =
        origin.sender() != null
            ? new Party(IpAddress.of(sample.source()), origin.sender())
            : party(origin.network(), sample.source());
    Party to = party(origin.network(), sample.destination());
    PortRange port = port(sample);
    Verdict verdict = PolicyEvaluator.evaluate(policies.in(network), from, to, port);
    PolicyDirection denied = sample.denied();
    // The destination's host enforces ingress, so a packet that passed here may be dropped there.
    if (denied == null
        && !verdict.ingress().allowed()
        && to.endpoint() != null
        && !origin.network().local().containsKey(to.endpoint().id())) {
      denied = PolicyDirection.INGRESS;
    }
    Verdict.Decision decision =
        denied == null
            ? verdict.deciding()
            : denied == PolicyDirection.EGRESS ? verdict.egress() : verdict.ingress();
    return new FlowView(
        index,
        Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
        network,
        from.name(),
        from.address().toString(),
        to.name(),
        to.address().toString(),
        port != null ? port.toString() : "ip/" + sample.protocol(),
        denied == null ? "allowed" : "denied",
        denied == null ? null : denied.toString(),
        decision.allowed() == (denied == null) ? decision.policies() : List.of());
  }

  private Optional<Origin> origin(String port) {
    for (NetworkEndpoints network : networks) {
      if (DeviceNames.tunnelOf(port).equals(DeviceNames.vxlan(network.vni()))) {
        return Optional.of(new Origin(network, null));
      }
      for (EndpointRecord endpoint : network.local().values()) {
        if (port.regionMatches(
            DeviceNames.PORT.length(), endpoint.id(), 0, DeviceNames.ENDPOINT_DIGITS)) {
          return Optional.of(new Origin(network, endpoint));
        }
      }
    }
    return Optional.empty();
  }

  private static Party party(NetworkEndpoints network, InetAddress ip) {
    PlacedEndpoint holder = network.holders().get(ip);
    return new Party(IpAddress.of(ip), holder == null ? null : holder.endpoint());
  }

  private static @Nullable PortRange port(FlowSample sample) {
    int number = sample.protocol() == ICMPV6 ? PortRange.Protocol.ICMP.number() : sample.protocol();
    return Stream.of(PortRange.Protocol.values())
        .filter(p -> p.number() == number && (p == PortRange.Protocol.ICMP || sample.port() > 0))
        .map(p -> new PortRange(p, sample.port(), sample.port()))
        .findFirst()
        .orElse(null);
  }
}
