package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import io.weft.vxlan.ip.IpPrefix;
import java.util.ArrayList;
import java.util.List;

/**
 * One thing of the registry as it is after an entry of the log. Who applies all changes in order,
 * each to the thing of its {@link #key}, has the same networks, leases, policies and hosts as the
 * registry.
 */
public sealed interface RegistryChange {

  /** What the thing is found by, among those of its kind. */
  String key();

  /** A network is there, or is otherwise than before. */
  record NetworkIs(Network network) implements RegistryChange {
    @Override
    public String key() {
      return network.id();
    }
  }

  /** A network is gone. */
  record NetworkGone(String id) implements RegistryChange {
    @Override
    public String key() {
      return id;
    }
  }

  /** A block is leased, or rests. */
  record LeaseIs(Lease lease) implements RegistryChange {
    @Override
    public String key() {
      return lease.networkId() + "/" + lease.block();
    }
  }

  /** A block is free again. */
  record LeaseGone(String networkId, IpPrefix block) implements RegistryChange {
    @Override
    public String key() {
      return networkId + "/" + block;
    }
  }

  /** A service has an address. */
  record ServiceIs(Service service) implements RegistryChange {
    @Override
    public String key() {
      return service.name();
    }
  }

  /** A service is gone. */
  record ServiceGone(String name) implements RegistryChange {
    @Override
    public String key() {
      return name;
    }
  }

  /** A host has come, or stands otherwise than before. */
  record HostIs(Host host) implements RegistryChange {
    @Override
    public String key() {
      return host.id().hex();
    }
  }

  /** A departed host was pruned. */
  record HostGone(NodeId id) implements RegistryChange {
    @Override
    public String key() {
      return id.hex();
    }
  }

  /** A policy is there, or is otherwise than before. */
  record PolicyIs(Policy policy) implements RegistryChange {
    @Override
    public String key() {
      return policy.id();
    }
  }

  /** A policy is gone. */
  record PolicyGone(String name) implements RegistryChange {
    @Override
    public String key() {
      return name;
    }
  }

  /** All that there is, as changes to an empty registry. */
  static List<RegistryChange> all(RegistryView view) {
    List<RegistryChange> all = new ArrayList<>();
    view.hosts().forEach(host -> all.add(new HostIs(host)));
    view.networks().forEach(network -> all.add(new NetworkIs(network)));
    view.leases().forEach(lease -> all.add(new LeaseIs(lease)));
    view.policies().forEach(policy -> all.add(new PolicyIs(policy)));
    view.services().forEach(service -> all.add(new ServiceIs(service)));
    return all;
  }
}
