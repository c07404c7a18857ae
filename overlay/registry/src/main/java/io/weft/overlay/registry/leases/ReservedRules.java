package io.weft.overlay.registry.leases;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.LeaseAnswer;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseAddress;
import io.weft.overlay.registry.leases.LeaseCommands.ReleaseAddress;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules for reserved addresses: leased singly, and reusable as soon as released. */
public final class ReservedRules {
  private ReservedRules() {}

  /** Why this range cannot be reserved, or null. */
  public static @Nullable Refused check(IpPrefix subnet, int blockLength, IpPrefix reserved) {
    if (!subnet.contains(reserved) || reserved.length() == subnet.length()) {
      return Refusals.invalid(
          "%s cannot be reserved: it must be a part of the subnet %s".formatted(reserved, subnet));
    }
    // One half of the subnet is untouched, so blocks are left if more than one fits in.
    return blockLength > subnet.length()
        ? null
        : Refusals.invalid(
            "%s cannot be reserved, as no host's block would be left: choose blocks smaller than %s"
                .formatted(reserved, subnet));
  }

  static CommandResult lease(RegistryData data, LeaseAddress c) {
    Refused bad = Refusals.activeHost(data, c.host());
    if (bad != null) {
      return bad;
    }
    Network network = data.networks.named(c.network());
    if (network == null) {
      return Refusals.noNetwork(data, c.network());
    }
    bad = checkRequestable(network, c.address());
    if (bad != null) {
      return bad;
    }
    bad = LeaseRules.checkLeasable(data, network, c.address());
    bad =
        bad != null
            ? bad
            : WorkerQuota.check(data, c.host(), network, network.leasedWith(c.address()));
    if (bad != null) {
      return bad;
    }
    Lease known = data.leases.at(network.id(), c.address()).orElse(null);
    if (known != null && !known.holder().equals(c.host())) {
      return taken(data, known);
    }
    // After a recovery the lease may be stale, and the address in use elsewhere.
    if (data.isRecovering(network) && (known == null || known.fence() < data.recoveryEpoch)) {
      return Refusals.recovering(
          data, "an address that seems free may be in use: try again in %d s");
    }
    if (known == null && data.leases.size() >= RegistryLimits.MAX_LEASES) {
      return Refusals.leaseLimit();
    }
    Lease lease = LeaseRules.newLease(data, network, network.leasedWith(c.address()), c.host());
    data.leases.put(lease);
    return new Done(new LeaseAnswer(List.of(lease)));
  }

  /** Why this address cannot be requested, or null. */
  public static @Nullable Refused checkRequestable(Network network, IpAddress address) {
    IpPrefix subnet = network.subnetFor(address);
    if (subnet != null
        && network.reserves(address)
        && !LocalAddresses.isNeverGiven(subnet, address)) {
      return null;
    }
    return subnet != null && !network.ranges().isEmpty()
        ? Refusals.invalid(
            "%s is not a usable reserved address; choose one inside %s, but outside the IP range"
                .formatted(address, subnet))
        : Refusals.invalid(
            "%s is not a usable reserved address: network '%s' reserves %s"
                .formatted(
                    address,
                    network.name(),
                    network.reserved() == null ? "none" : network.reserved()));
  }

  private static Refused taken(RegistryData data, Lease lease) {
    String holder = LeaseRules.nameOf(data, lease.holder());
    IpAddress address = lease.block().base();
    return new Refused(
        RefusalCode.CONFLICT,
        lease.state() == LeaseState.LEASED
            ? ("%s is held by host %s: detach the endpoint that has it there; if that was just done,"
                    + " try again; if that host will not come back, 'weft node remove %s'")
                .formatted(address, holder, holder)
            : "%s was leased to host %s and is quarantined for another %d s"
                .formatted(
                    address,
                    holder,
                    Math.ceilDiv(lease.reusableAtMillis() - data.timeMillis, 1000)));
  }

  static CommandResult release(RegistryData data, ReleaseAddress c) {
    Refused bad = Refusals.knownHost(data, c.host());
    if (bad != null) {
      return bad;
    }
    Network network = data.networks.withId(c.networkId());
    if (network != null && network.reserves(c.address())) {
      data.leases
          .at(network.id(), c.address())
          .filter(l ->
              l.state() == LeaseState.LEASED
                  && l.holder().equals(c.host())
                  && l.fence() == c.fence())
          .ifPresent(data.leases::release);
    }
    return new Done(new Nothing());
  }
}
