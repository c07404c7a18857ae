package io.weft.node.resource.hosts;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.ApprovalRequest;
import io.weft.node.api.view.ApprovalView;
import io.weft.node.api.view.ApprovalsView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.HostLookup;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.AllowedAddresses;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.hosts.WorkerCommands;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Serves the approvals of workers' routes and gateway status. A change returns the host's list. */
public final class ApprovalResource {
  private final CoreClient calls;

  public ApprovalResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(
      value = "GET /v1/approvals",
      summary = "List approvals",
      description =
          "What workers have been granted, and what they are waiting for. Eventually consistent.")
  public ApprovalsView listApprovals() {
    return list(host -> host.state() != HostState.REVOKED);
  }

  @Route(
      value = "POST /v1/nodes/{node}/approve",
      summary = "Approve a worker's routes, or approve it as a region gateway",
      description = "The worker need not have requested them yet.")
  public ApprovalsView approveNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node,
      ApprovalRequest request) {
    return change(node, parse(request), false);
  }

  @Route(
      value = "POST /v1/nodes/{node}/unapprove",
      summary = "Withdraw a worker's approvals",
      description = "What it still advertises becomes pending again.")
  public ApprovalsView unapproveNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node,
      ApprovalRequest request) {
    return change(node, parse(request), true);
  }

  private ApprovalsView change(String node, List<Approval> approvals, boolean withdraw) {
    NodeId id = calls.cluster(core -> HostLookup.find(core, node)).id();
    calls.<CommandResult.Answer>await(
        reply -> new HostInput.Submit(new WorkerCommands.Approve(id, approvals, withdraw), reply));
    return list(host -> host.id().equals(id));
  }

  private ApprovalsView list(Predicate<Host> hosts) {
    return new ApprovalsView(
        calls.endpoints(core ->
            core.registry().hosts().stream()
                .filter(hosts)
                .flatMap(host -> views(core, host))
                .toList()));
  }

  private static Stream<ApprovalView> views(EndpointQueries core, Host host) {
    return Stream.concat(
        core.pendingApprovals(host.id()).stream().map(a -> view(host, a, "pending")),
        host.approvals().stream().map(a -> view(host, a, "approved")));
  }

  private static ApprovalView view(Host host, Approval approval, String state) {
    return switch (approval) {
      case Approval.Route(var network, var subnet) ->
          new ApprovalView(host.id().hex(), "route", network + "=" + subnet, state);
      case Approval.Gateway(var region) ->
          new ApprovalView(host.id().hex(), "gateway", region, state);
    };
  }

  private static List<Approval> parse(ApprovalRequest request) {
    List<Approval> approvals =
        Stream.<Approval>concat(
                Stream.ofNullable(request.routes())
                    .flatMap(List::stream)
                    .map(ApprovalResource::route),
                Stream.ofNullable(request.gateway()).map(Approval.Gateway::new))
            .toList();
    if (approvals.isEmpty()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "give a route or a region gateway's region; 'weft node approvals' lists the pending ones");
    }
    return approvals;
  }

  private static Approval route(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length < 2) {
      throw new ApiException(
          ErrorKind.USAGE,
          "route '%s' must be NETWORK=CIDR, such as blue=192.168.10.0/24"
              .formatted(InputText.excerpt(text)));
    }
    try {
      return new Approval.Route(parts[0], AllowedAddresses.parse(List.of(parts[1])).getFirst());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "route: " + e.getMessage(), e);
    }
  }
}
