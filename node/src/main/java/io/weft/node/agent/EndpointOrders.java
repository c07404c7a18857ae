package io.weft.node.agent;

import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.LocalEndpoint;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** What the API's commands about endpoints do. */
final class EndpointOrders {
  private static final int ENDPOINT_ID_BYTES = 16;
  private static final String DEFAULT_IFNAME = "weft";

  private final InterfaceNames interfaceNames = new InterfaceNames();
  private final CoreCalls calls;
  private final AgentViews views;
  private final SecureRandom random = new SecureRandom();

  EndpointOrders(CoreCalls calls, AgentViews views) {
    this.calls = calls;
    this.views = views;
  }

  CompletableFuture<EndpointView> attach(AttachRequest request) {
    if (calls.look(core -> core.registry().network(request.network()).isEmpty())) {
      var _ = calls.confirm(); // it may just have been made on another host
    }
    String ifName = request.ifname();
    return ifName != null
        ? attach(request, ifName)
        : interfaceNames.claim(
            request.netns(),
            DEFAULT_IFNAME,
            namesIn(request.netns()),
            free -> attach(request, free));
  }

  private CompletableFuture<EndpointView> attach(AttachRequest request, String ifName) {
    byte[] id = new byte[ENDPOINT_ID_BYTES];
    random.nextBytes(id);
    AttachOrder order =
        new AttachOrder(
            HexFormat.of().formatHex(id),
            request.network(),
            request.netns(),
            ifName,
            request.ip(),
            request.name(),
            request.labels());
    return calls
        .<LocalEndpoint>ask(answer -> new HostInput.Attach(order, answer))
        .thenApply(views::view);
  }

  /** Those of our endpoints in there. */
  private Set<String> namesIn(String netns) {
    return calls.look(HostCore::localEndpoints).stream()
        .filter(e -> e.netns().equals(netns))
        .map(LocalEndpoint::ifName)
        .collect(Collectors.toSet());
  }

  CompletableFuture<EndpointView> detach(String endpoint) {
    return calls
        .<LocalEndpoint>ask(answer -> new HostInput.Detach(endpoint, answer))
        .thenApply(views::view);
  }
}
