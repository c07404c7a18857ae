package io.weft.node.agent;

import io.weft.gossip.Member;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.PayloadText;
import io.weft.node.api.view.FireRequest;
import io.weft.node.api.view.FiredView;
import io.weft.node.api.view.QueryRequest;
import io.weft.node.api.view.QueryView;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostInput;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** What the API's commands that send users' events and queries do. */
final class UserOrders {
  private final CoreCalls calls;

  UserOrders(CoreCalls calls) {
    this.calls = calls;
  }

  CompletableFuture<FiredView> fire(FireRequest request) {
    byte[] payload = PayloadText.bytes(request.payload(), request.encoding());
    return calls
        .<Long>ask(answer -> new HostInput.FireEvent(request.name(), payload, answer))
        .thenApply(ltime -> new FiredView(request.name(), ltime));
  }

  CompletableFuture<QueryView> query(QueryRequest request) {
    byte[] payload = PayloadText.bytes(request.payload(), request.encoding());
    Integer timeout = request.timeoutMillis();
    if (timeout != null && timeout < 1) {
      throw new ApiException(
          ErrorKind.USAGE, "the query timeout must be at least 1 ms, not " + timeout);
    }
    TreeSet<NodeId> nodes = new TreeSet<>();
    if (!request.nodes().isEmpty()) {
      List<Member> members = calls.look(HostCore::members);
      request.nodes().forEach(node -> nodes.add(MemberNames.find(members, node)));
    }
    QueryFilter filter = new QueryFilter(nodes, request.labels());
    int timeoutMillis = timeout == null ? 0 : timeout;
    return calls
        .<QueryResult>ask(
            answer -> new HostInput.Ask(request.name(), payload, filter, timeoutMillis, answer))
        .thenApply(result -> UserViews.view(request.name(), result));
  }
}
