package io.weft.overlay.registry.services;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.CommandResult.ServiceAnswer;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.leases.LeaseRules;
import io.weft.overlay.registry.leases.ReservedRules;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.services.ServiceCommands.RemoveService;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules for service addresses: unique, and never released while in use. */
public final class ServiceRules {
  private ServiceRules() {}

  static CommandResult create(RegistryData data, CreateService c) {
    Refused bad = mayCreate(data, c.name());
    if (bad != null) {
      return bad;
    }
    Network network = data.networks.named(c.network());
    if (network == null) {
      return Refusals.noNetwork(data, c.network());
    }
    ServiceSpec spec = c.spec();
    if (spec != null) {
      return BalancerRules.create(data, network, c, spec);
    }
    IpPrefix reserved = network.reserved();
    if (reserved == null && (c.address() == null || !network.hasReserved())) {
      return Refusals.invalid(
          "network '%s' reserves no addresses for services: create one with 'weft network create --reserve'"
              .formatted(network.name()));
    }

    IpAddress address = c.address();
    if (address == null && data.isRecovering(network)) {
      return Refusals.recovering(
          data,
          "an address that seems free may be in use: specify one with --ip, or wait for %d s");
    }
    if (address == null && reserved != null) {
      address = lowestFree(data, network, reserved);
    }
    if (address == null) {
      return new Refused(
          RefusalCode.EXHAUSTED,
          "no address of %s is free; 'weft service ls' and 'weft leases' show who has them"
              .formatted(reserved));
    }
    bad =
        address.isIpv6() && network.reserves(address)
            ? Refusals.invalid("a service's address must be IPv4; choose another")
            : ReservedRules.checkRequestable(network, address);
    if (bad != null) {
      return bad;
    }
    List<Service> named = data.servicesByAddress.get(address); // subnets do not overlap
    if (!named.isEmpty()) {
      return new Refused(
          RefusalCode.CONFLICT,
          "%s is the address of service '%s'; choose another"
              .formatted(address, named.getLast().name()));
    }
    Service service = new Service(c.name(), network.name(), address);
    put(data, service);
    return new Done(new ServiceAnswer(service));
  }

  private static @Nullable Refused mayCreate(RegistryData data, String name) {
    Service same = data.services.get(name);
    if (same != null) {
      return new Refused(
          RefusalCode.EXISTS,
          "service '%s' already exists with address %s".formatted(name, same.address()));
    }
    return data.services.size() < RegistryLimits.MAX_SERVICES
        ? Refusals.label("service", name)
        : new Refused(
            RefusalCode.LIMIT,
            "the limit of %d services is reached".formatted(data.services.size()));
  }

  static @Nullable IpAddress lowestFree(RegistryData data, Network network, IpPrefix reserved) {
    return Stream.iterate(
            data.skipServices(reserved.base(), 1),
            reserved::contains,
            address -> data.skipServices(address.plus(1), 1))
        .filter(address ->
            !network.ranges().isAuxiliary(address)
                && ReservedRules.checkRequestable(network, address) == null)
        .filter(address -> data.leases.at(network.id(), address).isEmpty())
        .findFirst()
        .orElse(null);
  }

  static CommandResult remove(RegistryData data, RemoveService c) {
    Service service = data.services.get(c.name());
    if (service == null) {
      return new Refused(
          RefusalCode.UNKNOWN,
          "there is no service '%s'; 'weft service ls' lists them".formatted(c.name()));
    }
    Optional<NodeId> holder = holder(data, service);
    if (holder.isPresent()) {
      return new Refused(
          RefusalCode.CONFLICT,
          "service '%s' runs on host %s: detach its endpoint first"
              .formatted(c.name(), LeaseRules.nameOf(data, holder.get())));
    }
    drop(data, service);
    return new Done(new ServiceAnswer(service));
  }

  /** Removes a network's services. */
  public static void removeAll(RegistryData data, Network network) {
    data.servicesByNetwork.get(network.name()).forEach(service -> drop(data, service));
  }

  static void put(RegistryData data, Service service) {
    data.services = data.services.with(service.name(), service);
    data.changedByName.add(new RegistryChange.ServiceIs(service));
  }

  private static void drop(RegistryData data, Service service) {
    data.services = data.services.without(service.name());
    data.disown(ResourceId.service(service.name()));
    data.changedByName.add(new RegistryChange.ServiceGone(service.name()));
  }

  public static Optional<NodeId> holder(RegistryData data, Service service) {
    return Optional.ofNullable(data.networks.named(service.network()))
        .flatMap(network -> data.leases.at(network.id(), service.address()))
        .filter(lease -> lease.state() == LeaseState.LEASED)
        .map(Lease::holder);
  }
}
