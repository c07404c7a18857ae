package io.weft.node.bootstrap;

import io.weft.node.api.view.AdvertiseRequest;
import io.weft.node.api.view.MembershipView;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What the cluster has told a joining host.
 *
 * @param namesake the short ID of the host that this one has replaced, or else could; may be empty
 * @param routes what the replaced host advertised by itself
 */
public record Admission(
    MembershipView view, String namesake, boolean replaced, List<AdvertiseRequest> routes) {
  static Admission of(MembershipView view, JoinReply reply) {
    return new Admission(
        view,
        reply.getNamesake().size() == NodeId.BYTES
            ? NodeId.ofBytes(reply.getNamesake().toByteArray()).shortForm()
            : "",
        reply.getReplaced(),
        reply.getRouteList().stream()
            .map(route ->
                new AdvertiseRequest(
                    route.getNetwork(),
                    List.of(route.getSubnet()),
                    route.getMetric(),
                    route.getMasquerade()))
            .toList());
  }

  /** What to tell the user about the namesake. */
  public Optional<String> note() {
    return Optional.of(namesake)
        .filter(id -> !id.isEmpty())
        .map(id ->
            replaced
                ? "this host has replaced host " + id + ", and has its role, identities and routes"
                : ("warning: host %1$s has this name too. If this host is its successor, run 'weft up ADDRESS --token TOKEN --replace' with a token for admins;"
                        + " otherwise run 'weft leave', and join with --set name=NAME")
                    .formatted(id));
  }
}
