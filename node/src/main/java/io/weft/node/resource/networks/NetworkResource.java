package io.weft.node.resource.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkList;
import io.weft.node.api.view.NetworkUpdate;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.SchemaName;
import io.weft.node.config.HostNetwork;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.NetworkUseController;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.registry.BandwidthOptions;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves networks. */
public final class NetworkResource {

  private final CoreClient calls;
  private final List<RuntimeAdapter> runtimes;

  public NetworkResource(CoreClient calls, List<RuntimeAdapter> runtimes) {
    this.calls = calls;

    this.runtimes = runtimes;
  }

  @Route(value = "GET /v1/networks", summary = "List networks", description = "Ordered by name.")
  public NetworkList listNetworks(@Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new NetworkList(
        calls.peers(core ->
            core.registry().networks().stream()
                .map(network -> view(network, core.networkMtu(network)))
                .toList()),
        freshness.stale(),
        freshness.ageSeconds());
  }

  @Route(
      value = "POST /v1/networks",
      summary = "Create a network",
      description = "Idempotent: the same request returns the existing network.")
  @SchemaName("NetworkDetails")
  public CompletableFuture<NetworkView> createNetwork(NetworkCreation request) {
    NetworkCommands.CreateNetwork command =
        new NetworkCommands.CreateNetwork(
                request.name(),
                block("subnet", request.subnet()),
                block("subnet6", request.subnet6()),
                orZero(request.vni()),
                orZero(request.mtu()),
                orZero(request.hostBlock()))
            .reserving(block("reserved", request.reserved()))
            .withSettings(
                settings(
                    new NetworkUpdate(
                        null,
                        request.dockerInterfaces(),
                        request.kind(),
                        request.ingressBandwidth(),
                        request.egressBandwidth())));
    return calls
        .submit(prepare(command, null, this::hostRoutes))
        .thenApply(NetworkResource::networkOf)
        .thenCompose(created -> mirrored(view(created, tunnelMtu(created))));
  }

  /**
   * Checks and completes a new network with what only this host knows.
   *
   * @param planned the registry as it will be by then; null for the current one
   */
  public NetworkCommands.CreateNetwork prepare(
      NetworkCommands.CreateNetwork request,
      @Nullable RegistryView planned,
      Supplier<List<IpPrefix>> hostRoutes) {
    if (TemporaryNetwork.matches(request.name())) {
      throw new ApiException(
          ErrorKind.USAGE, "this name is reserved for 'weft verify'; choose another");
    }
    int mtu = request.mtu();
    int linkMtu = calls.peers(PeerQueries::linkMtu);
    if (mtu > linkMtu) {
      throw new ApiException(
          ErrorKind.USAGE,
          "MTU %d exceeds this host's tunnel MTU (%d); lower it or omit it"
              .formatted(mtu, linkMtu));
    }
    if (request.subnet() != null) {
      return request;
    }
    List<IpPrefix> routes = hostRoutes.get();
    if (planned != null) {
      return SubnetChoice.complete(request, planned, routes);
    }
    if (!calls.registry(RegistryView::created)) {
      var _ = calls.confirm(); // the choice depends on the existing networks
    }
    return calls.registry(registry -> SubnetChoice.complete(request, registry, routes));
  }

  public List<IpPrefix> hostRoutes() {
    List<IpPrefix> routes = new ArrayList<>(HostNetwork.routes());
    calls.members().forEach(member -> routes.add(IpPrefix.host(member.address().ip())));
    return routes;
  }

  private CompletableFuture<NetworkView> mirrored(NetworkView network) {
    var created = CompletableFuture.completedFuture(network);
    for (RuntimeAdapter runtime : runtimes) {
      created = created.thenCompose(runtime::mirrored);
    }
    return created;
  }

  /** Waits until this host's runtimes have this network, and so all earlier ones. */
  public void awaitMirror(String name) {
    calls
        .peers(core ->
            core.registry().network(name).map(network -> view(network, core.networkMtu(network))))
        .ifPresent(network -> mirrored(network).join());
  }

  @Route(
      value = "PATCH /v1/networks/{network}",
      summary = "Change a network",
      description =
          "Omitted settings stay. dockerInterfaces (hidden or one) applies to each container when it next starts."
              + " kind (overlay or internal) changes only while the network has no endpoints."
              + " ingressBandwidth and egressBandwidth (such as 10mbit, or unlimited) apply at once.")
  @SchemaName("NetworkDetails")
  public NetworkView updateNetwork(
      @Param(name = "network", description = "The network name.") String name,
      NetworkUpdate request) {
    if (request.setsNothing()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "nothing to change: set labelServices, dockerInterfaces, ingressBandwidth, egressBandwidth or kind");
    }
    NetworkSettings settings = settings(request);
    if (settings.states(NetworkSetting.KIND)) {
      // Repeating the current kind does not need an unused network.
      var _ = calls.<Long>await(HostInput.Confirm::new);
      Network current = calls.network(name);
      if (settings.valueOf(NetworkSetting.KIND) == current.kind()) {
        settings = settings.without(NetworkSetting.KIND::equals);
      }
      if (settings.stated().isEmpty()) {
        return view(current, tunnelMtu(current));
      }
    }
    if (settings.states(NetworkSetting.KIND)) {
      beforeKindChange(name);
    }
    var update = new NetworkCommands.UpdateNetwork(name, settings);
    CommandResult.Answer answer = calls.await(reply -> new HostInput.Submit(update, reply));
    if (settings.states(NetworkSetting.KIND)) {
      afterKindChange(name);
    }
    Network updated = networkOf(answer);
    return view(updated, tunnelMtu(updated));
  }

  /** Throws if the network is in use, because endpoints keep the routes that they started with. */
  public void beforeKindChange(String name) {
    var _ =
        calls.<List<String>>await(reply ->
            new NetworkUseController.RequireUnused(
                List.of(name), NetworkUseController.Purpose.KIND_CHANGE, reply));
  }

  /** Throws if an endpoint may have started between the first check and the change. */
  public void afterKindChange(String name) {
    try {
      beforeKindChange(name);
    } catch (ApiException e) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "network %s was changed, but a container that started meanwhile may have the old routes; restart those in 'weft endpoints -f network=%<s'"
              .formatted(name),
          e);
    }
  }

  private static NetworkSettings settings(NetworkUpdate request) {
    try {
      return NetworkSettings.of(NetworkSetting.LABEL_SERVICES, request.labelServices())
          .parse(NetworkSetting.DOCKER_INTERFACES, request.dockerInterfaces())
          .parse(NetworkSetting.KIND, request.kind())
          .parse(NetworkSetting.INGRESS_BANDWIDTH, request.ingressBandwidth())
          .parse(NetworkSetting.EGRESS_BANDWIDTH, request.egressBandwidth());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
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

  private static Network networkOf(CommandResult.Answer answer) {
    if (answer instanceof CommandResult.NetworkAnswer network) {
      return network.network();
    }
    throw new IllegalStateException("unexpected registry response: expected a network");
  }

  private int tunnelMtu(Network network) {
    return calls.peers(core -> core.networkMtu(network));
  }

  public static NetworkView view(Network n, int tunnelMtu) {
    var limits = BandwidthOptions.of(n.bandwidth()).texts();
    return new NetworkView(
        n.name(),
        n.id(),
        n.vni(),
        n.subnet().toString(),
        Objects.toString(n.subnet6(), null),
        Math.min(n.mtu(), tunnelMtu),
        n.hostBlockLength(),
        Objects.toString(n.reserved(), null),
        n.kind().text(),
        n.labelServices(),
        n.kind() == NetworkKind.POOL ? null : n.migrated().dockerInterfaces().text(),
        limits.get(BandwidthOptions.INGRESS),
        limits.get(BandwidthOptions.EGRESS));
  }

  @Route(
      value = "DELETE /v1/networks/{network}",
      summary = "Remove a network",
      description =
          "Refused while the network has endpoints, or a host that may have some does not respond.")
  public CompletableFuture<NetworkView> removeNetwork(
      @Param(name = "network", description = "The network name or ID.") String network,
      @Param(name = "force", description = "Ignore hosts that do not respond.") boolean force) {
    return calls
        .<List<String>>ask(
            reply -> new NetworkUseController.RequireUnused(List.of(network), force, reply))
        .thenCompose(names -> calls.submit(new NetworkCommands.RemoveNetwork(names.getFirst())))
        .thenApply(NetworkResource::networkOf)
        .thenApply(removed -> view(removed, tunnelMtu(removed)));
  }
}
