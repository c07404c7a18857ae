package io.weft.overlay.registry;

import io.weft.linux.ip.IpPrefix;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;

/** An object's state after a log entry. Applying all changes by key reproduces the registry. */
public sealed interface RegistryChange {

  /** Identifies the object within its kind. */
  String key();

  /** A network was created or updated. */
  record NetworkIs(Network network) implements RegistryChange {
    @Override
    public String key() {
      return network.id();
    }
  }

  record NetworkGone(String id) implements RegistryChange {
    @Override
    public String key() {
      return id;
    }
  }

  /** A block was leased or quarantined. */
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

  record ServiceGone(String name) implements RegistryChange {
    @Override
    public String key() {
      return name;
    }
  }

  /** A host was registered or updated. */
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

  /** A policy was created or updated. */
  record PolicyIs(String key, StoredPolicy stored) implements RegistryChange {
    public Policy policy() {
      return stored.policy();
    }
  }

  record PolicyGone(String name) implements RegistryChange {
    @Override
    public String key() {
      return name;
    }
  }

  /** A DNS record set or forwarded zone was created or updated. */
  record DnsIs(DnsRecordSet records) implements RegistryChange {
    @Override
    public String key() {
      return records.id().name();
    }
  }

  record DnsGone(String key) implements RegistryChange {}

  /** A workload identity was declared or replaced. */
  record IdentityIs(WorkloadIdentity identity) implements RegistryChange {
    @Override
    public String key() {
      return identity.name();
    }
  }

  record IdentityGone(String key) implements RegistryChange {}

  /** The whole state, as changes to an empty registry. */
  static List<RegistryChange> all(RegistryView view) {
    List<RegistryChange> all = new ArrayList<>();
    view.hosts().forEach(host -> all.add(new HostIs(host)));
    view.networks().forEach(network -> all.add(new NetworkIs(network)));
    view.leases().forEach(lease -> all.add(new LeaseIs(lease)));
    view.policyIndex().byId().forEach((id, policy) -> all.add(new PolicyIs(id, policy)));
    view.services().forEach(service -> all.add(new ServiceIs(service)));
    view.dnsRecords().values().forEach(set -> all.add(new DnsIs(set)));
    for (WorkloadIdentity identity : view.identities().values()) {
      all.add(new IdentityIs(identity));
    }
    return all;
  }
}
