package io.weft.node.agent;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.CreateNetworkRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkView;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostOptions;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.vxlan.ip.IpPrefix;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What the API's commands about networks do. */
final class NetworkOrders {
  private final HostOptions options;
  private final CoreCalls calls;
  private final AgentViews views;

  NetworkOrders(HostOptions options, CoreCalls calls, AgentViews views) {
    this.options = options;
    this.calls = calls;
    this.views = views;
  }

  CompletableFuture<NetworkView> create(CreateNetworkRequest request) {
    RegistryCommand.CreateNetwork command =
        new RegistryCommand.CreateNetwork(
                request.name(),
                block("subnet", request.subnet()),
                block("subnet6", request.subnet6()),
                orZero(request.vni()),
                orZero(request.mtu()),
                orZero(request.hostBlock()))
            .reserving(block("reserved", request.reserved()))
            .ofKind(kind(request.kind()));
    Integer mtu = request.mtu();
    if (mtu != null && mtu > options.innerMtu()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "MTU %d exceeds this host's tunnel MTU (%d); lower it or omit it"
              .formatted(mtu, options.innerMtu()));
    }
    return calls.submit(command).thenApply(this::networkOf);
  }

  private static NetworkKind kind(@Nullable String text) {
    return text == null
        ? NetworkKind.OVERLAY
        : NetworkKind.of(text)
            .orElseThrow(
                () -> new ApiException(ErrorKind.USAGE, "kind must be overlay, internal or pool"));
  }

  private static int orZero(@Nullable Integer value) {
    return value == null ? 0 : value;
  }

  private static @Nullable IpPrefix block(String what, @Nullable String text) {
    if (text == null) {
      return null;
    }
    try {
      return IpPrefix.parseSubnet(text);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, what + ": " + e.getMessage(), e);
    }
  }

  private NetworkView networkOf(CommandResult.Answer answer) {
    if (answer instanceof CommandResult.NetworkAnswer network) {
      return views.view(network.network());
    }
    throw new IllegalStateException("unexpected registry response: expected a network");
  }

  CompletableFuture<NetworkView> remove(String network) {
    String name =
        calls.look(core -> core.registry().networkById(network).map(Network::name).orElse(network));
    List<EndpointView> used =
        calls.look(views::endpoints).stream().filter(e -> e.network().equals(name)).toList();
    if (!used.isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "network %s has %d endpoints; detach them first ('weft endpoints')"
              .formatted(name, used.size()));
    }
    if (calls.look(HostCore::allocations).stream()
        .anyMatch(e -> e.owner().isEngine() && e.networkName().equals(name))) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "containers on this host hold addresses of network %s; stop them first".formatted(name));
    }
    return calls.submit(new RegistryCommand.RemoveNetwork(name)).thenApply(this::networkOf);
  }
}
