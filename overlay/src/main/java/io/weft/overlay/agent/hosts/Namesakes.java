package io.weft.overlay.agent.hosts;

import com.google.protobuf.ByteString;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.overlay.agent.proto.JoinRequest;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.hosts.Replacements;
import io.weft.overlay.registry.hosts.TokenRules;
import io.weft.security.identity.NodeId;
import io.weft.security.token.TokenSecrets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells a joining host of the earlier host of its name, and checks whether it may replace that one.
 */
final class Namesakes {
  private final ClusterContext cluster;
  private final HostAdminController admin;

  Namesakes(ClusterContext cluster, HostAdminController admin) {
    this.cluster = cluster;
    this.admin = admin;
  }

  /** Adds the namesake to a response, if it has left something to take over. */
  void mention(JoinRequest request, NodeId joiner, JoinReply.Builder response) {
    RegistryView view = cluster.replica().view();
    Replacements.predecessors(view, request.getName(), joiner).stream()
        .filter(host ->
            Replacements.leavesWork(view, host)
                || (request.getReplace() && !view.grant(joiner).equals(Optional.of(host.grant()))))
        .findFirst()
        .ifPresent(host -> response.setNamesake(ByteString.copyFrom(host.id().bytes())));
  }

  /** Returns why a host that is out could not join under a new identity, or null. */
  @Nullable String checkReadmission(JoinRequest request, NodeId former) {
    String error = checkToken(request, former);
    return error != null || !request.getReplace()
        ? error
        : Replacements.predecessors(cluster.replica().view(), request.getName(), former).stream()
            .map(admin::checkStopped)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  private @Nullable String checkToken(JoinRequest request, NodeId former) {
    RegistryView view = cluster.replica().view();
    Token token =
        view.tokens().stream()
            .filter(each -> each.id().equals(request.getTokenId()))
            .findFirst()
            .orElse(null);
    Refused bad;
    try {
      bad =
          TokenRules.check(
              token == null || !token.usedBy().contains(former) ? token : token.asRevoked(),
              Blob.of(TokenSecrets.hash(request.getSecret())),
              former,
              cluster.localCa().now().toEpochMilli());
    } catch (IllegalArgumentException e) {
      return String.valueOf(e.getMessage());
    }
    if (token == null || bad != null) {
      return Objects.requireNonNull(bad).message();
    }
    return request.getReplace() && token.grant().isWorker() ? Replacements.NEEDS_CONSENT : null;
  }

  /** Adds the host to replace and its routes to a response. Returns why there is none, or null. */
  @Nullable String prepareReplacement(
      JoinRequest request, NodeId joiner, JoinReply.Builder response) {
    String error = checkToken(request, joiner);
    RegistryView view = cluster.replica().view();
    List<Host> found = Replacements.predecessors(view, request.getName(), joiner);
    if (view.host(joiner).isEmpty() && error != null) {
      return error;
    }
    if (found.size() != 1) {
      return found.isEmpty()
          ? "no other host is named %s: give the failed host's name with --set name=NAME, or omit --replace"
              .formatted(request.getName())
          : "several hosts are named %s: remove the failed ones with 'weft node remove', except the one to replace"
              .formatted(request.getName());
    }
    Host old = found.getFirst();
    response.setReplaced(true).setNamesake(ByteString.copyFrom(old.id().bytes()));
    for (EndpointRecord endpoint : cluster.directory().endpoints().known().of(old.id()).values()) {
      GatewayRole role = endpoint.gateway();
      Network network = view.networkById(endpoint.networkId()).orElse(null);
      if (role != null && network != null) {
        role.routes().stream()
            .filter(route -> !route.isDeclared())
            .forEach(route ->
                response
                    .addRouteBuilder()
                    .setNetwork(network.name())
                    .setSubnet(route.subnet().toString())
                    .setMetric(route.metric())
                    .setMasquerade(route.masquerade()));
      }
    }
    return admin.checkReplaceable(old);
  }
}
