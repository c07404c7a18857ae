package io.weft.node.resource.hosts;

import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.api.view.RoleView;
import io.weft.node.api.view.WorkerLimits;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Grants;
import io.weft.node.control.HostLookup;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.hosts.ExclusionController;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Serves changes to a host's membership: its role, leave, removal and revocation. */
public final class HostResource {

  private final CoreClient calls;
  private final Runnable purge;
  private final CompletableFuture<List<String>> erased;

  /** {@code erased} completes after a leave, with what remains in the data directory. */
  public HostResource(CoreClient calls, Runnable purge, CompletableFuture<List<String>> erased) {
    this.erased = erased;
    this.calls = calls;
    this.purge = purge;
  }

  @Route(
      value = "POST /v1/nodes/{node}/revoke",
      summary = "Permanently revoke a host",
      description = "Closes its links, fences its leases and starts key rotations.")
  public CompletableFuture<RevokedView> revokeNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node) {
    Host host = calls.cluster(core -> HostLookup.find(core, node));
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RevokeHost(host.id(), answer))
        .thenApply(
            answer -> new RevokedView(host.id().hex(), host.name(), "revoked", fenced(answer)));
  }

  @Route(
      value = "POST /v1/nodes/{node}/remove",
      summary = "Remove a failed host",
      description = "Revokes it, unless it is ephemeral. Its leases are reused after quarantine.")
  public CompletableFuture<RemovedView> removeNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node) {
    Host host = calls.cluster(core -> HostLookup.find(core, node));
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RemoveHost(host.id(), answer))
        .thenApply(answer ->
            new RemovedView(
                host.id().hex(),
                host.name(),
                "removed",
                fenced(answer),
                calls.registry(RegistryView::quarantineMillis)));
  }

  @Route(
      value = "POST /v1/nodes/{node}/promote",
      summary = "Make a host an admin",
      description = "Removes its quota and scope.")
  public CompletableFuture<RoleView> promoteNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node) {
    return setGrant(node, _ -> Grant.ADMIN);
  }

  @Route(
      value = "POST /v1/nodes/{node}/demote",
      summary = "Make a host a worker, or change a worker's limits",
      description = "Demoting an admin revokes all tokens and starts key rotations.")
  public CompletableFuture<RoleView> demoteNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node,
      @Nullable WorkerLimits limits) {
    return setGrant(
        node, before -> Grants.limited(before.isWorker() ? before : Grant.WORKER, limits));
  }

  private CompletableFuture<RoleView> setGrant(String node, UnaryOperator<Grant> change) {
    var _ = calls.confirm(); // stale limits would be written back
    Host host = calls.cluster(core -> HostLookup.find(core, node));
    Grant grant = change.apply(host.grant());
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.SetGrant(host.id(), grant, answer))
        .thenApply(_ ->
            new RoleView(host.id().hex(), host.name(), grant.role().label(), Grants.limits(grant)));
  }

  @Route(
      value = "POST /v1/leave",
      summary = "Leave the cluster",
      description =
          "The agent responds once it has cleaned up and erased its keys, and then exits.")
  public CompletableFuture<LeftView> leave(@Nullable LeaveRequest request) {
    boolean purging = request != null && request.purge();
    boolean refused =
        calls.read(core ->
            core.problems().stream()
                .anyMatch(problem -> problem.code().equals(ExclusionController.PROBLEM)));
    return calls
        .<NodeId>ask(answer -> new HostInput.Leave(purging ? purgingFirst(answer) : answer))
        .thenCompose(id ->
            erased.thenApply(
                kept -> new LeftView(id.hex(), refused ? "refused" : "left", purging, kept)));
  }

  private static int fenced(CommandResult.Answer answer) {
    return answer instanceof CommandResult.LeaseAnswer fenced ? fenced.leases().size() : 0;
  }

  private Reply<NodeId> purgingFirst(Reply<NodeId> answer) {
    return new Reply<>() {
      @Override
      public void done(NodeId id) {
        purge.run();
        answer.done(id);
      }

      @Override
      public void refused(Refusal refusal) {
        answer.refused(refusal);
      }
    };
  }
}
