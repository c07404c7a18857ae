package io.weft.overlay.registry.services;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.services.ServiceCommands.SetBackend;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.vxlan.desired.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rules for load-balanced services. No lease ever covers a virtual address (INV-IPAM-1). */
final class BalancerRules {
  /** The top of an IPv6 subnet is for anycast (RFC 2526). */
  private static final int ANYCAST_ADDRESSES = 128;

  private static final int FIRST_AGENT_PORT = 7940;
  private static final int LAST_AGENT_PORT = 7943;

  private BalancerRules() {}

  private static @Nullable Refused checkSpec(
      RegistryData data, Network network, String name, ServiceSpec spec) {
    if (network.kind() == NetworkKind.POOL
        || (spec.publishes() && network.kind() != NetworkKind.OVERLAY)) {
      return Refusals.invalid(
          "network '%s' is of kind %s and cannot %s; use an overlay network"
              .formatted(
                  network.name(),
                  network.kind().text(),
                  spec.publishes() ? "publish ports" : "balance services"));
    }
    boolean servesIpv6 =
        network.subnet6() != null
            || (Capability.IPV6_PROXY.availableAt(data.featureLevel) && !spec.preserveClient());
    for (ServicePort port : spec.ports()) {
      for (HostPort host : port.published()) {
        if (!host.hasFamily(false) && !servesIpv6) {
          return Refusals.invalid(
              "network '%s' has no IPv6 subnet for %s; publish on an IPv4 address, or %s"
                  .formatted(
                      network.name(),
                      host,
                      spec.preserveClient()
                          ? "omit --preserve-client"
                          : "upgrade to feature level 4"));
        }
        Refused bad = checkHostPort(data, name, port, host);
        if (bad != null) {
          return bad;
        }
      }
    }
    return null;
  }

  static CommandResult update(RegistryData data, ServiceCommands.UpdateService c) {
    Service old = data.services.get(c.name());
    if (old == null || !old.isBalanced()) {
      return unknown(c.name());
    }
    Refused bad =
        checkSpec(
            data, Objects.requireNonNull(data.networks.named(old.network())), c.name(), c.spec());
    if (bad != null) {
      return bad;
    }
    Service service =
        new Service(
            old.name(), old.network(), old.address(), old.address6(), c.spec(), old.settings());
    ServiceRules.put(data, service);
    return new Done(new CommandResult.ServiceAnswer(service));
  }

  static CommandResult create(
      RegistryData data, Network network, CreateService c, ServiceSpec spec) {
    Refused bad = checkSpec(data, network, c.name(), spec);
    if (bad != null) {
      return bad;
    }
    if (data.isRecovering(network)) {
      return Refusals.recovering(
          data, "an address that seems free may be in use: try again in %d s");
    }

    IpAddress address = c.address() != null ? c.address() : choose(data, network);
    IpPrefix subnet6 = network.subnet6();
    IpAddress address6 = subnet6 == null ? null : highestFree(data, network, subnet6);
    if (address == null || (subnet6 != null && address6 == null)) {
      return new Refused(
          RefusalCode.EXHAUSTED,
          "network '%s' has no unleased address for a service; use a larger --subnet, or --reserve"
              .formatted(network.name()));
    }
    if (!network.subnet().contains(address)
        || LocalAddresses.isNeverGiven(network.subnet(), address)) {
      return Refusals.invalid(
          "%s is not a usable address of %s; choose another".formatted(address, network.subnet()));
    }
    if (!data.servicesByAddress.get(address).isEmpty()
        || data.leases.at(network.id(), address).isPresent()) {
      return new Refused(
          RefusalCode.CONFLICT,
          "%s belongs to a service or is leased to a host; choose another, or omit --ip"
              .formatted(address));
    }
    Service service = new Service(c.name(), network.name(), address, address6, spec, List.of());
    ServiceRules.put(data, service);
    return new Done(new CommandResult.ServiceAnswer(service));
  }

  private static @Nullable Refused checkHostPort(
      RegistryData data, String name, ServicePort port, HostPort host) {
    if (host.port() >= FIRST_AGENT_PORT && host.port() <= LAST_AGENT_PORT) {
      return Refusals.invalid("port %d is Weft's own; publish another".formatted(host.port()));
    }
    for (Service other : data.servicesByHostPort.get(host.port())) {
      if (!other.name().equals(name) && other.balancing().occupies(port.protocol(), host)) {
        return new Refused(
            RefusalCode.CONFLICT,
            "service '%s' already publishes port %d; choose another"
                .formatted(other.name(), host.port()));
      }
    }
    return null;
  }

  private static @Nullable IpAddress choose(RegistryData data, Network network) {
    IpPrefix reserved = network.reserved();
    IpAddress address = reserved == null ? null : ServiceRules.lowestFree(data, network, reserved);
    return address != null ? address : highestFree(data, network, network.subnet());
  }

  /** Finds a free address from the top of the IP range, because hosts lease from the bottom. */
  private static @Nullable IpAddress highestFree(
      RegistryData data, Network network, IpPrefix subnet) {
    IpAddress above = subnet.last().plus(subnet.isIpv6() ? 1 - ANYCAST_ADDRESSES : 0);
    IpPrefix range = network.ranges().within(subnet);
    if (range.last().compareTo(above) < 0 || range.base().compareTo(above) >= 0) {
      above = range.last().plus(range.last().equals(subnet.last()) ? 0 : 1);
    }
    IpAddress lowest = range.base().plus(range.base().equals(subnet.base()) ? 1 : 0);
    IpAddress next = data.skipServices(above.plus(-1), -1);
    while (next.compareTo(lowest) >= 0) {
      if (!network.ranges().isAuxiliary(next)) {
        Optional<Lease> lease = data.leases.at(network.id(), next);
        if (lease.isEmpty()) {
          return next;
        }
        next = lease.get().block().base();
      }
      next = data.skipServices(next.plus(-1), -1);
    }
    return null;
  }

  static CommandResult setBackend(RegistryData data, SetBackend c) {
    Service old = data.services.get(c.service());
    if (old == null || !old.isBalanced()) {
      return unknown(c.service());
    }
    List<BackendSetting> settings = new ArrayList<>(old.settings());
    settings.removeIf(s ->
        s.endpointId().equals(c.setting().endpointId()) || c.forget().contains(s.endpointId()));
    if (c.setting().drained() || c.setting().weight() != 0) {
      settings.add(c.setting());
    }
    if (settings.size() > RegistryLimits.MAX_BACKEND_SETTINGS) {
      return new Refused(
          RefusalCode.LIMIT,
          "at most %d backends of a service can be drained or reweighted; use the label %s"
              .formatted(RegistryLimits.MAX_BACKEND_SETTINGS, ServiceSpec.WEIGHT_LABEL));
    }
    ServiceRules.put(
        data,
        new Service(
            old.name(),
            old.network(),
            old.address(),
            old.address6(),
            old.spec(),
            List.copyOf(settings)));
    return new Done(new CommandResult.Nothing());
  }

  private static Refused unknown(String name) {
    return new Refused(
        RefusalCode.UNKNOWN,
        "there is no load-balanced service '%s'; see 'weft service ls'".formatted(name));
  }
}
