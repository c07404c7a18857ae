package io.weft.node.agent;

import static java.util.Objects.requireNonNullElse;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.DeviceNames;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** What the API's commands about endpoints do. */
final class EndpointOrders {
  private static final int ENDPOINT_ID_BYTES = 16;
  private static final String DEFAULT_IFNAME = "weft";

  private final InterfaceNames interfaceNames = new InterfaceNames();
  private final String hostName;
  private final CoreCalls calls;
  private final AgentViews views;
  private final SecureRandom random = new SecureRandom();

  EndpointOrders(String hostName, CoreCalls calls, AgentViews views) {
    this.hostName = hostName;
    this.calls = calls;
    this.views = views;
  }

  CompletableFuture<EndpointView> attach(AttachRequest request) {
    catchUp(request.network());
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
    String id = newId();
    return submit(
        new AttachOrder(
            id,
            request.network(),
            request.netns(),
            ifName,
            request.ip(),
            request.name(),
            request.labels(),
            requireNonNullElse(request.aliases(), List.of()),
            Owner.attached(id, ifName),
            new EndpointOptions(
                requireNonNullElse(request.dns(), false),
                requireNonNullElse(request.defaultRoute(), false))));
  }

  CompletableFuture<EndpointView> expose(ExposeRequest request) {
    String name = request.network();
    catchUp(name);
    Network network =
        calls
            .look(core -> core.registry().network(name))
            .orElseThrow(() -> notFound("no network '%s'; see 'weft network ls'".formatted(name)));
    Metadata current =
        exposed(name).map(e -> Metadata.of(e.record())).orElseGet(() -> defaults(name));
    return submit(
        new AttachOrder(
            newId(),
            name,
            VethWirer.HOST_NETNS,
            DeviceNames.exposed(network.vni()),
            request.ip(),
            requireNonNullElse(request.name(), current.name()),
            requireNonNullElse(request.labels(), current.labels()),
            requireNonNullElse(request.aliases(), current.aliases()),
            hostOwner(name),
            EndpointOptions.NONE));
  }

  CompletableFuture<EndpointView> unexpose(String network) {
    LocalEndpoint endpoint =
        exposed(network)
            .orElseThrow(
                () ->
                    notFound(
                        "network '%s' is not exposed on this host; see 'weft endpoints'"
                            .formatted(network)));
    return calls
        .<Boolean>ask(
            reply ->
                new HostInput.EndpointStep(
                    new EndpointRequest.Release(endpoint.owner(), false, reply)))
        .thenApply(_ -> views.view(endpoint));
  }

  private Optional<LocalEndpoint> exposed(String network) {
    return calls.look(HostCore::allocations).stream()
        .filter(e -> e.owner().equals(hostOwner(network)))
        .findFirst();
  }

  private Metadata defaults(String network) {
    return new Metadata(hostName + "-" + network, new TreeMap<>(), List.of(), List.of());
  }

  private static Owner hostOwner(String network) {
    return new Owner(Owner.Kind.HOST, network, "");
  }

  private static ApiException notFound(String message) {
    return new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, message);
  }

  /** An unknown network may just have been created on another host. */
  private void catchUp(String network) {
    if (calls.look(core -> core.registry().network(network).isEmpty())) {
      var _ = calls.confirm();
    }
  }

  private String newId() {
    byte[] id = new byte[ENDPOINT_ID_BYTES];
    random.nextBytes(id);
    return HexFormat.of().formatHex(id);
  }

  private CompletableFuture<EndpointView> submit(AttachOrder order) {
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
