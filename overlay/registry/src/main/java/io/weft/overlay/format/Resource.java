package io.weft.overlay.format;

import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;

/** A resource as a manifest describes it. */
public sealed interface Resource {
  ResourceId id();

  /** The name of the resource's network, or its own name if it is a network. */
  String network();

  /**
   * A network.
   *
   * @param stated the settings that can change; an omitted one has its default
   */
  record OfNetwork(CreateNetwork settings, NetworkSettings stated) implements Resource {
    public OfNetwork {
      settings = settings.withSettings(stated);
    }

    public boolean optsIn() {
      return stated.valueOf(NetworkSetting.LABEL_SERVICES);
    }

    public static OfNetwork of(Network n) {
      return new OfNetwork(
          new CreateNetwork(
                  n.name(), n.subnet(), n.subnet6(), n.vni(), n.mtu(), n.hostBlockLength())
              .reserving(n.reserved())
              .withComposeKey(n.composeKey())
              .withRanges(n.ranges()),
          n.migrated().settings());
    }

    @Override
    public ResourceId id() {
      return ResourceId.network(settings.name());
    }

    @Override
    public String network() {
      return settings.name();
    }
  }

  /** A load-balanced service or a movable address. */
  record OfService(CreateService settings) implements Resource {
    public static OfService of(Service service) {
      return new OfService(
          new CreateService(service.name(), service.network(), service.address(), service.spec()));
    }

    @Override
    public ResourceId id() {
      return ResourceId.service(settings.name());
    }

    @Override
    public String network() {
      return settings.network();
    }
  }

  /** A policy in either format. */
  record OfPolicy(Policy policy) implements Resource {
    public OfPolicy {
      policy = policy.migrated();
    }

    @Override
    public ResourceId id() {
      return ResourceId.of(policy);
    }

    @Override
    public String network() {
      return policy.network();
    }
  }

  /** A DNS record set or forwarded zone. */
  record OfDns(DnsRecordSet records) implements Resource {
    @Override
    public ResourceId id() {
      return records.id();
    }

    @Override
    public String network() {
      return records.network();
    }
  }

  /** A workload identity, without pins. */
  record OfIdentity(WorkloadIdentity identity) implements Resource {
    @Override
    public ResourceId id() {
      return identity.id();
    }

    @Override
    public String network() {
      return identity.network();
    }
  }

  /** An advertised subnet. */
  record OfRoute(DeclaredRoute route) implements Resource {
    @Override
    public ResourceId id() {
      return route.id();
    }

    @Override
    public String network() {
      return route.network();
    }
  }
}
