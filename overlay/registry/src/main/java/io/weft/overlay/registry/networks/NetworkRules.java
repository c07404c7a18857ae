package io.weft.overlay.registry.networks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.BitRate;
import io.weft.overlay.ipam.BlockPool;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.NetworkAnswer;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.dns.DnsRules;
import io.weft.overlay.registry.identities.IdentityRules;
import io.weft.overlay.registry.leases.ReservedRules;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.NetworkCommands.RemoveNetwork;
import io.weft.overlay.registry.policies.PolicyRules;
import io.weft.overlay.registry.routes.RouteRules;
import io.weft.overlay.registry.services.ServiceRules;
import io.weft.overlay.registry.state.NetworkTable.Retired;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.vxlan.desired.Bandwidth;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rules for networks, their subnets and their VNIs. */
final class NetworkRules {
  private static final int MIN_SUBNET_LENGTH = 8;

  private static final int MIN_SUBNET6_LENGTH = 16;

  /** A subnet has room for at least this many host blocks (as a power of two), where it can. */
  private static final int SPARE_HOST_BITS = 4;

  private NetworkRules() {}

  static CommandResult create(RegistryData data, CreateNetwork c) {
    Refused bad = Refusals.label("network", c.name());
    if (bad != null) {
      return bad;
    }
    if (!CreateNetwork.isComposeKey(c.composeKey())) {
      return Refusals.invalid("a Compose key has at most 255 letters, digits, '.', '_' or '-'");
    }
    if (!c.composeOrigin().isValid()) {
      return Refusals.invalid("the Compose project or configuration hash is malformed");
    }
    Network same = data.networks.named(c.name());
    if (same != null) {
      return new Refused(
          RefusalCode.EXISTS,
          "network '%s' already exists with subnet %s".formatted(c.name(), same.subnet()));
    }
    if (data.networks.size() >= RegistryLimits.MAX_NETWORKS) {
      return new Refused(
          RefusalCode.LIMIT, "the limit of %d networks is reached".formatted(data.networks.size()));
    }
    if (c.subnet() == null && data.isRecovering()) {
      return Refusals.recovering(
          data,
          "a subnet that seems free may be in use: specify one with --subnet, or wait for %d s");
    }
    IpPrefix subnet = c.subnet() != null ? c.subnet() : automaticSubnet(data, c).orElse(null);
    if (subnet == null) {
      return new Refused(RefusalCode.EXHAUSTED, SubnetPool.EXHAUSTED);
    }
    bad = checkSubnet(data, c, subnet, false);
    bad = bad != null || c.subnet6() == null ? bad : checkSubnet(data, c, c.subnet6(), true);
    bad = bad != null ? bad : checkVni(data, c.vni());
    bad = bad != null ? bad : checkMtu(c);
    bad = bad != null ? bad : checkBandwidth(c.kind(), c.settings().bandwidth());
    bad = bad != null ? bad : checkInterfaces(c.kind(), dockerInterfaces(data, c));
    if (bad != null) {
      return bad;
    }
    int vni =
        c.vni() != 0 ? c.vni() : data.networks.freeVni(RecoveryEpoch.firstVni(data.recoveryEpoch));
    if (vni == 0) {
      return new Refused(RefusalCode.EXHAUSTED, "no automatic VNI is left; specify one with --vni");
    }
    IpPrefix subnet6 = c.subnet6();
    AddressRanges ranges = c.ranges().normalized(subnet, subnet6);
    bad = checkRanges(c);
    if (bad != null) {
      return bad;
    }
    int blockLength = hostBlock(c, ranges.within(subnet));
    if (blockLength < subnet.length() || blockLength > RegistryLimits.MAX_HOST_BLOCK_LENGTH) {
      return Refusals.invalid(
          "a host block of /%d does not fit %s: choose /%d to /%d"
              .formatted(
                  blockLength, subnet, subnet.length(), RegistryLimits.MAX_HOST_BLOCK_LENGTH));
    }
    IpPrefix reserved = c.reserved();
    bad = reserved == null ? null : ReservedRules.check(subnet, blockLength, reserved);
    if (bad != null) {
      return bad;
    }
    Network network =
        new Network(
            c.name(),
            "net-" + data.sequence,
            vni,
            subnet,
            subnet6,
            c.mtu() != 0 ? c.mtu() : RegistryLimits.DEFAULT_MTU,
            blockLength,
            subnet6 == null ? 0 : hostBlock6(subnet6, ranges),
            reserved,
            c.composeKey(),
            c.composeOrigin(),
            ranges,
            c.settings().with(NetworkSetting.DOCKER_INTERFACES, dockerInterfaces(data, c)));
    for (IpPrefix whole : network.subnets()) {
      if (network.dynamicCapacity(whole).signum() == 0) {
        return Refusals.invalid(
            "%s has no address left to assign; choose a larger IP range, or reserve less of it"
                .formatted(ranges.within(whole)));
      }
    }
    data.networks.add(network);
    return new Done(new NetworkAnswer(network));
  }

  private static DockerInterfaces dockerInterfaces(RegistryData data, CreateNetwork c) {
    return Objects.requireNonNullElse(
        c.dockerInterfaces(), DockerInterfaces.defaultFor(c.kind(), data.featureLevel));
  }

  private static @Nullable Refused checkBandwidth(NetworkKind kind, Bandwidth limits) {
    if (kind == NetworkKind.POOL && limits.isLimited()) {
      return Refusals.invalid("a pool has no interfaces to limit; omit the bandwidth");
    }
    return BitRate.isValid((double) limits.ingressBitsPerSecond())
            && BitRate.isValid((double) limits.egressBitsPerSecond())
        ? null
        : Refusals.invalid("a bandwidth limit must be from 1kbit to 1pbit");
  }

  private static @Nullable Refused checkInterfaces(NetworkKind kind, DockerInterfaces interfaces) {
    return kind == NetworkKind.POOL && interfaces != DockerInterfaces.TWO
        ? Refusals.invalid("a pool provides no interfaces; omit docker-interfaces")
        : null;
  }

  private static @Nullable Refused checkRanges(CreateNetwork c) {
    AddressRanges ranges = c.ranges();
    if (c.kind() == NetworkKind.POOL && !ranges.isEmpty()) {
      return Refusals.invalid(
          "a pool's subnet is its IP range; omit ranges and auxiliary addresses");
    }
    Refused bad = checkPart(ranges.range(), c.subnet());
    bad = bad != null ? bad : checkPart(ranges.range6(), c.subnet6());
    if (bad != null) {
      return bad;
    }
    if (ranges.auxiliary().size() > RegistryLimits.MAX_AUXILIARY_ADDRESSES) {
      return Refusals.invalid(
          "a network has at most %d auxiliary addresses; leave them out of its IP range instead"
              .formatted(RegistryLimits.MAX_AUXILIARY_ADDRESSES));
    }
    for (AddressRanges.Auxiliary one : ranges.auxiliary()) {
      IpAddress address = one.address();
      bad =
          one.name().matches("[^\\p{Cntrl}]{1,255}")
              ? checkPart(
                  new IpPrefix(address, address.bits()),
                  address.isIpv6() ? c.subnet6() : c.subnet())
              : Refusals.invalid("the name of %s must have 1 to 255 characters".formatted(address));
      if (bad != null) {
        return bad;
      }
    }
    return null;
  }

  private static @Nullable Refused checkPart(@Nullable IpPrefix part, @Nullable IpPrefix subnet) {
    return part == null || (subnet != null && subnet.contains(part))
        ? null
        : Refusals.invalid(
            "%s is outside the network's subnet; specify a subnet that contains it"
                .formatted(part));
  }

  /** A small IPv6 range spends half of its bits on blocks, and half on addresses. */
  private static int hostBlock6(IpPrefix subnet6, AddressRanges ranges) {
    IpPrefix range = ranges.range6();
    return range == null
        ? subnet6.length() + RegistryLimits.HOST_BITS_IPV6
        : range.length()
            + Math.min(RegistryLimits.HOST_BITS_IPV6, (range.ip().bits() - range.length()) / 2);
  }

  private static int hostBlock(CreateNetwork c, IpPrefix subnet) {
    if (c.hostBlockLength() != 0) {
      return c.hostBlockLength();
    }
    if (c.subnet() == null && SubnetPool.hostBlock(subnet) != 0) {
      return SubnetPool.hostBlock(subnet);
    }
    return defaultHostBlock(subnet);
  }

  static int defaultHostBlock(IpPrefix subnet) {
    return Math.min(
        RegistryLimits.MAX_HOST_BLOCK_LENGTH,
        Math.max(RegistryLimits.HOST_BLOCK_LENGTH, subnet.length() + SPARE_HOST_BITS));
  }

  private static Optional<IpPrefix> automaticSubnet(RegistryData data, CreateNetwork c) {
    if (Capability.SUBNET_POOL.availableAt(data.featureLevel)) {
      List<IpPrefix> used = data.networks.all().stream().map(Network::subnet).toList();
      return new SubnetPool(used, data.networks.quarantinedSubnets(), c.avoid())
          .lowest(SubnetPool.RANGES, c.hostBlockLength());
    }
    return BlockPool.lowestFree(
        RegistryLimits.AUTOMATIC_SUBNETS,
        RegistryLimits.AUTOMATIC_SUBNET_LENGTH,
        block ->
            data.networks.overlaps(block)
                || data.networks.overlapsRetired(block)
                || c.avoid().stream().anyMatch(block::overlaps));
  }

  private static @Nullable Refused checkSubnet(
      RegistryData data, CreateNetwork c, IpPrefix subnet, boolean ipv6) {
    if (subnet.isIpv6() != ipv6) {
      return Refusals.invalid("%s is not an %s subnet".formatted(subnet, ipv6 ? "IPv6" : "IPv4"));
    }
    int min = ipv6 ? MIN_SUBNET6_LENGTH : MIN_SUBNET_LENGTH;
    int max = ipv6 ? RegistryLimits.MAX_SUBNET6_LENGTH : RegistryLimits.MAX_SUBNET_LENGTH;
    if (subnet.length() < min || subnet.length() > max) {
      return Refusals.invalid(
          "subnet %s: the prefix length must be %d to %d".formatted(subnet, min, max));
    }
    if (SpecialRanges.contains(subnet)) {
      return Refusals.invalid(
          "subnet %s lies in a range that no network can use (loopback, link-local, multicast or"
                  .formatted(subnet)
              + " unspecified); choose one such as 10.32.0.0/16 or fd00:32::/64");
    }
    for (IpPrefix hosts : c.avoid()) {
      if (hosts.overlaps(subnet)) {
        return new Refused(
            RefusalCode.CONFLICT,
            "subnet %s overlaps the hosts' underlay address %s; choose another subnet"
                .formatted(subnet, hosts));
      }
    }
    if (!data.networks.overlaps(subnet)) {
      return null;
    }
    // The refusal names the first conflict in name order.
    for (Network other : data.networks.all()) {
      IpPrefix theirs = ipv6 ? other.subnet6() : other.subnet();
      if (theirs != null && theirs.overlaps(subnet)) {
        return new Refused(
            RefusalCode.CONFLICT,
            "subnet %s overlaps with %s of network '%s'".formatted(subnet, theirs, other.name()));
      }
    }
    return null;
  }

  private static @Nullable Refused checkVni(RegistryData data, int vni) {
    if (vni < 0 || vni > RegistryLimits.MAX_VNI) {
      return Refusals.invalid("the VNI must be 1 to %d".formatted(RegistryLimits.MAX_VNI));
    }
    Network user = data.networks.withVni(vni);
    if (user != null) {
      return new Refused(
          RefusalCode.CONFLICT,
          "VNI %d is used by network '%s'; choose another".formatted(vni, user.name()));
    }
    Retired former = data.networks.retiredWithVni(vni);
    if (former != null) {
      return new Refused(
          RefusalCode.CONFLICT,
          "VNI %d belonged to removed network '%s' and is quarantined for another %d s; choose another"
              .formatted(
                  vni,
                  former.network().name(),
                  Math.ceilDiv(former.reusableAtMillis() - data.timeMillis, 1000)));
    }
    return null;
  }

  private static @Nullable Refused checkMtu(CreateNetwork c) {
    if (c.mtu() != 0 && (c.mtu() < RegistryLimits.MIN_MTU || c.mtu() > RegistryLimits.MAX_MTU)) {
      return Refusals.invalid(
          "MTU %d is not within %d to %d bytes"
              .formatted(c.mtu(), RegistryLimits.MIN_MTU, RegistryLimits.MAX_MTU));
    }
    return null;
  }

  static CommandResult update(RegistryData data, NetworkCommands.UpdateNetwork c) {
    Network old = data.networks.named(c.name());
    if (old == null) {
      return Refusals.noNetwork(data, c.name());
    }
    Network network = old.with(c.settings());
    if ((old.kind() == NetworkKind.POOL) != (network.kind() == NetworkKind.POOL)) {
      return Refusals.invalid(
          "kind cannot change from %s to %s; remove the network and create it again"
              .formatted(old.kind().text(), network.kind().text()));
    }
    if (c.settings().get(NetworkSetting.KIND) == NetworkKind.INTERNAL && isRouted(data, c.name())) {
      return new Refused(
          RefusalCode.CONFLICT,
          "network '%s' has routes or published services, so it cannot be internal; remove them first"
              .formatted(c.name()));
    }
    if (network.labelServices() && old.kind() == NetworkKind.POOL) {
      return Refusals.invalid("a pool cannot have services; use an overlay network");
    }
    Refused bad = checkInterfaces(network.kind(), network.dockerInterfaces());
    bad = bad != null ? bad : checkBandwidth(network.kind(), network.bandwidth());
    if (bad != null) {
      return bad;
    }
    data.networks.replace(network);
    return new Done(new NetworkAnswer(network));
  }

  private static boolean isRouted(RegistryData data, String network) {
    return !data.routesByScope.get(network).isEmpty()
        || data.servicesByNetwork.get(network).stream()
            .anyMatch(s -> s.spec() != null && s.spec().publishes());
  }

  static CommandResult remove(RegistryData data, RemoveNetwork c) {
    Network network = data.networks.named(c.name());
    if (network == null) {
      return Refusals.noNetwork(data, c.name());
    }
    PolicyRules.removeAllOf(data, network);
    data.networks.retire(network, data.timeMillis + data.quarantineMillis);
    for (Lease lease : data.leases.of(network.id(), LeaseState.LEASED)) {
      if (Capability.TEMPORARY_NETWORKS.availableAt(data.featureLevel)
          && TemporaryNetwork.matches(c.name())) {
        data.leases.release(lease); // no workload ever had these addresses
      } else {
        data.quarantine(lease, LeaseState.QUARANTINED);
      }
    }
    ServiceRules.removeAll(data, network);
    RouteRules.removeAll(data, network);
    if (!data.identities.isEmpty()) {
      IdentityRules.removeAll(data, network);
    }
    DnsRules.removeAll(data, network);
    data.disown(ResourceId.network(c.name()));
    return new Done(new NetworkAnswer(network));
  }
}
