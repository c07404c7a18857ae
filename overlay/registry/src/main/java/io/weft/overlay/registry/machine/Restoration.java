package io.weft.overlay.registry.machine;

import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.identities.IdentityRules;
import io.weft.overlay.registry.networks.NetworkCommands.RemoveNetwork;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.SnapshotCodec;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the registry that a restore begins with: the present state, with a backup's networks,
 * services, policies, routes, DNS records and identities. Everything else stays, so a restore
 * cannot bring back a key, a host or a role.
 */
public final class Restoration {
  private final RegistryData data;
  private final RegistryData backup;
  private final boolean foreign;
  private final long recoveryEpoch;

  private Restoration(RegistryState present, RegistryState backup, long recoveryEpoch)
      throws MalformedRegistryException {
    this.data = SnapshotCodec.decode(present.snapshot());
    this.backup = SnapshotCodec.decode(backup.snapshot());
    this.foreign = isForeign(present, backup);
    this.recoveryEpoch = recoveryEpoch;
  }

  /** Whether the backup is of another cluster. A CA rotates, so only the hosts can tell. */
  public static boolean isForeign(RegistryView present, RegistryView backup) {
    return backup.hosts().stream()
        .map(Host::id)
        .noneMatch(id -> present.host(id).isPresent() || present.revoked(id));
  }

  /** The state to begin this recovery epoch with. The backup's feature level must not be higher. */
  public static RegistryState of(RegistryState present, RegistryState backup, long recoveryEpoch)
      throws MalformedRegistryException {
    return RegistryState.restore(new Restoration(present, backup, recoveryEpoch).merge());
  }

  private byte[] merge() {
    List<Service> labelled = new ArrayList<>(servicesOf(data, true));
    labelled.addAll(servicesOf(backup, true));
    var identities = data.identities;
    restoreNetworks();
    data.policies = backup.policies;
    data.routes = backup.routes;
    data.dns = backup.dns;
    data.owners = backup.owners;

    data.services = PersistentMap.empty();
    data.recoveryUntilMillis = 0; // lets a service move; the new epoch starts its own quarantine
    servicesOf(backup, false).forEach(this::restoreService);
    // Running containers define these, and could not create them again during the quarantine.
    for (Service service : labelled) {
      Network network = data.networks.named(service.network());
      if (network != null
          && network.labelServices()
          && network.subnet().contains(service.address())
          && !data.services.containsKey(service.name())) {
        data.owners = data.owners.with(ResourceId.service(service.name()), ResourceId.LABELS);
        restoreService(service);
      }
    }

    if (identities.isEmpty()) {
      IdentityRules.dropFormerRoots(data);
    }
    data.identities = backup.identities;
    for (WorkloadIdentity identity : backup.identities.values()) {
      data.identities =
          data.identities.with(identity.name(), pinned(identity, identities.get(identity.name())));
    }
    data.raiseFeatureLevel(data.featureLevel); // migrates the settings of an older backup
    return SnapshotCodec.encode(data);
  }

  /** A network that is in both states keeps its ID, VNI and leases, and so its endpoints. */
  private void restoreNetworks() {
    for (Network network : List.copyOf(data.networks.all())) {
      Network saved = backup.networks.named(network.name());
      if (saved != null && addressing(saved).equals(addressing(network))) {
        data.networks.replace(saved.renumbered(network.id(), network.vni()));
      } else {
        var _ = new RemoveNetwork(network.name()).apply(data);
      }
    }
    for (Network saved : backup.networks.all()) {
      if (data.networks.named(saved.name()) == null) {
        bringBack(saved);
      }
    }
  }

  private static List<?> addressing(Network n) {
    return Arrays.asList(
        n.subnets(),
        n.hostBlockLength(),
        n.hostBlockLength6(),
        n.reserved(),
        n.ranges(),
        n.kind() == NetworkKind.POOL);
  }

  /**
   * Endpoints may remain of a removed network. They return to it by its ID, and must not get into
   * another one by an ID or a VNI that two clusters both chose (INV-NET-5).
   */
  private void bringBack(Network saved) {
    if (!foreign) {
      data.networks.endQuarantine(saved.id());
    }
    int vni = saved.vni();
    for (int next = RegistryLimits.LAST_AUTOMATIC_VNI;
        isTaken(vni) || (vni != saved.vni() && backup.networks.withVni(vni) != null);
        next--) {
      vni = next; // from the top, because networks that this replica missed count from the bottom
    }
    if (foreign || data.networks.withId(saved.id()) != null) {
      data.networks.add(
          saved.renumbered(RegistryData.newNetworkIdPrefix(recoveryEpoch) + vni, vni));
      return;
    }
    data.networks.add(saved.renumbered(saved.id(), vni));
    for (Lease lease : backup.leases.of(saved.id(), LeaseState.LEASED)) {
      if (isActive(lease.holder())
          && data.leases.overlapping(saved.id(), lease.block()).stream()
              .allMatch(
                  l -> l.holder().equals(lease.holder()) && l.block().equals(lease.block()))) {
        data.leases.put(lease);
      }
    }
  }

  private boolean isTaken(int vni) {
    return data.networks.withVni(vni) != null || data.networks.retiredWithVni(vni) != null;
  }

  private static List<Service> servicesOf(RegistryData from, boolean labelled) {
    return from.services.values().stream()
        .filter(s ->
            labelled == ResourceId.LABELS.equals(from.owners.get(ResourceId.service(s.name()))))
        .toList();
  }

  /** A service moves if a host has leased its address since, which may be in use (INV-IPAM-1). */
  private void restoreService(Service service) {
    if (!service.isBalanced() || isFree(service)) {
      data.services = data.services.with(service.name(), service);
    } else if (new CreateService(service.name(), service.network(), null, service.spec())
            .apply(data)
        instanceof Refused) {
      data.disown(ResourceId.service(service.name()));
    }
  }

  private boolean isFree(Service service) {
    String network = Objects.requireNonNull(data.networks.named(service.network())).id();
    return service.addresses().stream()
            .allMatch(ip ->
                data.leases.at(network, ip).isEmpty() && data.servicesByAddress.get(ip).isEmpty())
        && service.balancing().hostPorts().stream()
            .flatMap(port -> data.servicesByHostPort.get(port).stream())
            .noneMatch(other -> other.balancing().sharesHostPort(service.balancing()));
  }

  /**
   * A name keeps the backup's host if that is still a member, and otherwise its present one. Only
   * another cluster's backup is a new declaration, whose names mean today's hosts.
   */
  private WorkloadIdentity pinned(WorkloadIdentity saved, @Nullable WorkloadIdentity present) {
    SortedMap<String, NodeId> pins = new TreeMap<>();
    for (String name : saved.hosts()) {
      NodeId before = saved.pins().get(name);
      Host former = foreign && before != null ? backup.host(before) : null;
      List<Host> named =
          former != null && former.state() == HostState.ACTIVE && former.name().equals(name)
              ? data.hostList().stream()
                  .filter(h -> h.name().equals(name) && isActive(h.id()))
                  .toList()
              : List.of();
      Optional.ofNullable(before)
          .filter(this::isActive)
          .or(() -> Optional.ofNullable(present).map(identity -> identity.pins().get(name)))
          .or(() -> named.size() == 1 ? Optional.of(named.getFirst().id()) : Optional.empty())
          .ifPresent(id -> pins.put(name, id));
    }
    return saved.withPins(pins);
  }

  private boolean isActive(NodeId id) {
    return Refusals.activeHost(data, id) == null;
  }
}
