package io.weft.node.resource.hosts;

import io.weft.node.api.Param;
import io.weft.node.api.Route;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.HostLookup;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the ways a host exits the cluster: leave, removal and revocation. */
public final class HostResource {

  private final CoreClient calls;
  private final Runnable purge;

  public HostResource(CoreClient calls, Runnable purge) {
    this.calls = calls;
    this.purge = purge;
  }

  @Route(
      value = "POST /v1/nodes/{node}/revoke",
      summary = "Permanently revoke a host",
      description =
          "Closes its links, fences its leases and starts key rotations. Send it to a voter.")
  public CompletableFuture<RevokedView> revokeNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node) {
    Host host = calls.look(core -> HostLookup.find(core.registry(), node));
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RevokeHost(host.id(), answer))
        .thenApply(
            answer -> new RevokedView(host.id().hex(), host.name(), "revoked", fenced(answer)));
  }

  @Route(
      value = "POST /v1/nodes/{node}/remove",
      summary = "Remove a failed host",
      description = "Its leases are reused after quarantine. Send it to a voter.")
  public CompletableFuture<RemovedView> removeNode(
      @Param(name = "node", description = "A host name, ID or ID prefix.") String node) {
    Host host = calls.look(core -> HostLookup.find(core.registry(), node));
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RemoveHost(host.id(), answer))
        .thenApply(
            answer ->
                new RemovedView(
                    host.id().hex(),
                    host.name(),
                    "removed",
                    fenced(answer),
                    calls.look(core -> core.registry().quarantineMillis())));
  }

  @Route(
      value = "POST /v1/leave",
      summary = "Leave the cluster",
      description = "The agent exits after it responds.")
  public CompletableFuture<LeftView> leave(@Nullable LeaveRequest request) {
    boolean purging = request != null && request.purge();
    return calls
        .<NodeId>ask(answer -> new HostInput.Leave(purging ? purgingFirst(answer) : answer))
        .thenApply(id -> new LeftView(id.hex(), "left", purging));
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
