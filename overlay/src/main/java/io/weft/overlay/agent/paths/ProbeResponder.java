package io.weft.overlay.agent.paths;

import com.google.protobuf.ByteString;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.paths.proto.ProbeRequest;
import io.weft.overlay.agent.paths.proto.ProbeResponse;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.RelayRoute;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Answers the probes that end at this host, and forwards those that it relays. */
final class ProbeResponder {
  private static final int MAX_ROUTE = RelayRoute.MAX_RELAYS + 2;

  private final ClusterContext cluster;
  private final ProbeAuthenticator authenticator;
  private final ProbeTransport transport;
  private final PeerPaths paths;
  private final Circuits circuits;

  ProbeResponder(
      ClusterContext cluster,
      ProbeAuthenticator authenticator,
      ProbeTransport transport,
      PeerPaths paths,
      Circuits circuits) {
    this.cluster = cluster;
    this.authenticator = authenticator;
    this.transport = transport;
    this.paths = paths;
    this.circuits = circuits;
  }

  void received(Neighbour from, ProbeRequest request) {
    List<NodeId> route = route(request);
    int position = route.indexOf(cluster.context().self);
    // A probe for a private address at another site may well reach the wrong host.
    if (position < 1
        || !route.get(position - 1).equals(from.id())
        || !cluster.routing().directAllowed(from.id())) {
      return;
    }
    if (!authenticator.isFrom(route.getFirst(), request, position)) {
      cluster.context().reject("PATH_PROBE_REFUSED");
      return;
    }
    if (position == route.size() - 1) {
      answer(from, route.getFirst(), request);
    } else if (cluster.access().spend(from.id(), Budget.RELAYED_PROBES, 1)) {
      forward(from, route, route.get(position + 1), request);
    }
    PeerAddress source = from.udp();
    if (source != null && source.port() != 0) {
      paths.find(from.id()).ifPresent(prober -> prober.heardFrom(source));
    }
  }

  /** Parses a request's route; empty if it is malformed or has a loop. */
  private List<NodeId> route(ProbeRequest request) {
    List<NodeId> route = new ArrayList<>();
    for (ByteString bytes : request.getRouteList()) {
      NodeId id = bytes.size() == NodeId.BYTES ? NodeId.ofBytes(bytes.toByteArray()) : null;
      if (id == null || route.size() == MAX_ROUTE || route.contains(id)) {
        cluster.context().reject("MALFORMED_PATH_PROBE");
        return List.of();
      }
      route.add(id);
    }
    return Collections.unmodifiableList(route);
  }

  private void answer(Neighbour from, NodeId origin, ProbeRequest request) {
    if (request.getMutual() || request.getDetour()) {
      paths.open(origin);
    }
    paths
        .find(origin)
        .ifPresent(prober -> {
          if (request.getMutual()) {
            prober.requested();
          }
          prober.peerAnnounced(request.getDetour());
        });
    transport.respond(
        from, request, ProbeResponse.newBuilder().setDetour(paths.needsDetour(origin)));
  }

  private void forward(Neighbour from, List<NodeId> route, NodeId next, ProbeRequest request) {
    Neighbour to = mayRelay(route) ? paths.hopTo(next, request.getUrgent()) : null;
    if (to == null) {
      return;
    }
    transport.request(
        to,
        request.toBuilder(),
        response -> {
          Runnable confirm = () -> transport.respond(from, request, response.toBuilder());
          if (!request.hasSetup()) {
            confirm.run();
          } else if (mayRelay(route)) {
            circuits.install(route, request.getSetup(), from, to, confirm);
          }
        });
  }

  private boolean mayRelay(List<NodeId> route) {
    NodeId self = cluster.context().self;
    return cluster.routing().willRelay(self)
        && circuits.hasRoomFor(route)
        && route.stream()
            .allMatch(host -> host.equals(self) || cluster.directory().host(host) != null);
  }
}
