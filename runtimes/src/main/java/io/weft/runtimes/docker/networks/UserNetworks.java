package io.weft.runtimes.docker.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.ComposeOrigin;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.ComposeLabels;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.NetworkOptions;
import io.weft.runtimes.docker.networks.Bindings.Binding;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Finds, creates and removes the Weft networks behind those that users create in the engine. */
public record UserNetworks(ControlPlane control, AutomaticSubnets subnets) {
  /**
   * The limit on attempts to create a network. Each lost race means that another host created a
   * network.
   */
  private static final int MAX_CREATE_ATTEMPTS = 16;

  /**
   * Finds or creates the Weft network for a Docker network, retrying after a conflict. Other hosts
   * may be creating a network of the same name, or on the same automatic subnet.
   */
  Binding adopt(EngineNetwork docker) {
    for (int attempt = 1; ; attempt++) {
      List<Network> before = control.registry(RegistryView::networks);
      try {
        return findOrCreate(docker);
      } catch (ApiException e) {
        if (attempt == MAX_CREATE_ATTEMPTS
            || !control.confirm()
            || before.equals(control.registry(RegistryView::networks))) {
          throw e;
        }
      }
    }
  }

  private static Binding binding(EngineNetwork docker, Network network, boolean creator) {
    List<IpPrefix> placeholders = new ArrayList<>(docker.subnets());
    placeholders.removeAll(EngineNetwork.subnetsOf(network));
    return new Binding(
        network.id(),
        creator,
        docker.excluded(),
        placeholders,
        docker.kind(),
        docker.interfacePrefix());
  }

  private Binding findOrCreate(EngineNetwork docker) {
    List<IpPrefix> ranges = docker.subnets();
    if (ranges.size() > 2 || ranges.stream().filter(r -> !r.isIpv6()).count() != 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "a network needs one IPv4 subnet and at most one IPv6 subnet; recreate '%s'"
              .formatted(docker.name()));
    }
    boolean quorum = control.confirm();
    NetworkOptions options = docker.options();
    String name = options.network() != null ? options.network() : defaultName(docker);
    Network existing = control.registry(view -> view.network(name)).orElse(null);
    if (existing != null) {
      new NetworkComparison(docker, existing).requireMatch(subnets::isOffer);
      optIn(options, existing);
      return binding(docker, existing, false);
    }
    if (!quorum) {
      throw noQuorum();
    }
    boolean keepsKey = CreateNetwork.isComposeKey(docker.composeKey());
    ComposeOrigin origin = ComposeLabels.originOf(docker);
    boolean keepsOrigin = keepsKey && origin.isValid();
    IpPrefix subnet =
        docker.kind() == NetworkKind.POOL ? ranges.getFirst() : subnets.settle(ranges.getFirst());
    AddressRanges limits = docker.addressRanges();
    RegistryCommand create =
        new CreateNetwork(
                name,
                subnet,
                ranges.size() > 1 ? ranges.getLast() : null,
                options.vni(),
                options.mtu(),
                options.hostBlock() != 0
                    ? options.hostBlock()
                    : SubnetPool.hostBlock(limits.within(subnet)))
            .reserving(options.reserve())
            .withRanges(limits)
            .withComposeKey(keepsKey ? docker.composeKey() : "")
            .withComposeOrigin(keepsOrigin ? origin : ComposeOrigin.NONE)
            .withSettings(options.settings())
            .ofKind(docker.kind());
    CommandResult.Answer created =
        ControlPlane.await(
            control.<CommandResult.Answer>ask(reply -> new HostInput.Submit(create, reply)));
    Network network = ((CommandResult.NetworkAnswer) created).network();
    optIn(options, network);
    return binding(docker, network, true);
  }

  /**
   * Enables services from labels, if the options request that and this host is an admin. A worker
   * can still use the network; its containers' labels are then reported.
   */
  private void optIn(NetworkOptions options, Network network) {
    NodeId self = control.self();
    if (options.settings().valueOf(NetworkSetting.LABEL_SERVICES)
        && !network.labelServices()
        && control.registry(view -> view.isAdmin(self))) {
      var update = new NetworkCommands.UpdateNetwork(network.name(), true);
      ControlPlane.await(
          control.<CommandResult.Answer>ask(reply -> new HostInput.Submit(update, reply)));
    }
  }

  public static ApiException noQuorum() {
    return new ApiException(
        ErrorKind.REFUSED, "creating a network needs a quorum of voters; check 'weft voters'");
  }

  /**
   * The Weft network's default name. Other drivers' networks are matched by range, as their names
   * may differ between hosts.
   */
  private String defaultName(EngineNetwork docker) {
    if (docker.kind() != NetworkKind.POOL) {
      return docker.name().toLowerCase(Locale.ROOT);
    }
    IpPrefix range = docker.ranges().getFirst();
    return control.registry(RegistryView::networks).stream()
        .filter(n -> n.subnet().equals(range))
        .findFirst()
        .map(Network::name)
        .orElse("pool-" + range.toString().replaceAll("[./]", "-"));
  }

  /**
   * Removes a network unless it is shared or in use. One host's {@code docker system prune} must
   * not take what the cluster relies on.
   */
  void removeIfPrivate(Network network) {
    NodeId self = control.self();
    String kept = null;
    if (!control.confirm()) {
      kept = "there is no quorum";
    } else if (control.registry(view -> isShared(view, self, network))) {
      kept = "it has a manifest, policies or services, or another host has used it";
    } else {
      try {
        control.removeNetwork(network.name());
      } catch (ApiException e) {
        kept = e.line();
      }
    }
    if (kept != null) {
      control.event(
          "docker-network-kept",
          network.name(),
          "%s; remove it with 'weft network rm %s'".formatted(kept, network.name()));
    }
  }

  private static boolean isShared(RegistryView registry, NodeId self, Network network) {
    return registry.owners().containsKey(ResourceId.network(network.name()))
        || registry.policyIndex().networksWithAudited().contains(network.name())
        || registry.services().stream()
            .anyMatch(s ->
                s.network().equals(network.name())
                    && !ResourceId.LABELS.equals(
                        registry.owners().get(ResourceId.service(s.name()))))
        || registry.routes().values().stream()
            .anyMatch(route -> route.network().equals(network.name()))
        || registry.leases().stream()
            .anyMatch(
                lease -> lease.networkId().equals(network.id()) && !lease.holder().equals(self));
  }
}
