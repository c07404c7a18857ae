package io.weft.overlay.manifest;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.format.ManifestException;
import io.weft.overlay.format.Resource;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.state.FeatureLevel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A resource in which a manifest and the cluster differ.
 *
 * @param before null if it is to be created
 * @param after null if it is to be pruned
 * @param adopts whether it exists without an owner, and gets one
 */
public record Difference(
    ResourceId id, @Nullable Resource before, @Nullable Resource after, boolean adopts) {
  /** Whether anything other than the resource's owner changes. */
  public boolean changesContent() {
    return !Objects.equals(before, after);
  }

  /** The new values of an existing network's settings that change. */
  public NetworkSettings changedSettings() {
    return before instanceof Resource.OfNetwork old && after instanceof Resource.OfNetwork next
        ? next.stated().changesFrom(old.stated())
        : NetworkSettings.NONE;
  }

  public boolean changes(NetworkSetting<?> setting) {
    return changedSettings().states(setting);
  }

  /**
   * Compares a manifest with the cluster.
   *
   * @throws ManifestException if a difference cannot be applied
   */
  public static List<Difference> between(
      Inventory cluster,
      Collection<Resource> manifest,
      String owner,
      boolean prune,
      boolean adopt) {
    SortedMap<ResourceId, Resource> undeclared = cluster.resources();
    List<Difference> differences = new ArrayList<>();
    for (Resource wanted : manifest) {
      ResourceId id = wanted.id();
      Resource before = undeclared.remove(id);
      Resource after = before == null ? wanted : updated(before, wanted);
      String current = cluster.owners().getOrDefault(id, owner);
      boolean differs = !after.equals(before);
      if (current.equals(ResourceId.LABELS) || (differs && !current.equals(owner))) {
        throw new ManifestException(id, "it " + Batch.describeOwner(current));
      }
      // The registry records one owner, whose prune would lift the policy for both.
      if (wanted instanceof Resource.OfPolicy && !current.equals(owner)) {
        throw new ManifestException(
            id,
            "it belongs to --owner %s, which can prune it; omit it, or use another name"
                .formatted(current));
      }
      boolean adopts = adopt && before != null && !cluster.owners().containsKey(id);
      if (adopts && cluster.isDerived(after)) {
        throw new ManifestException(
            id, "Kubernetes or 'weft verify' maintains it, so it cannot be adopted; omit it");
      }
      if (differs || adopts) {
        differences.add(new Difference(id, before, after, adopts));
      }
    }
    if (prune) {
      differences.addAll(pruned(cluster, undeclared.values(), manifest, owner));
    }
    differences.sort(Comparator.comparing(Difference::id));
    return differences;
  }

  /** Compares two states of a cluster. */
  public static List<Difference> between(Inventory before, Inventory after) {
    SortedMap<ResourceId, Resource> old = before.resources();
    SortedMap<ResourceId, Resource> next = after.resources();
    return Stream.concat(old.keySet().stream(), next.keySet().stream())
        .distinct()
        .sorted()
        .map(id -> new Difference(id, old.get(id), next.get(id), false))
        .filter(Difference::changesContent)
        .toList();
  }

  private static Collection<Difference> pruned(
      Inventory cluster,
      Collection<Resource> undeclared,
      Collection<Resource> manifest,
      String owner) {
    Map<ResourceId, Difference> pruned = new TreeMap<>();
    List<Resource> kept = new ArrayList<>(manifest);
    for (Resource resource : undeclared) {
      if (owner.equals(cluster.owners().get(resource.id()))) {
        pruned.put(resource.id(), new Difference(resource.id(), resource, null, false));
      } else if (!cluster.isDerived(resource)) {
        kept.add(resource);
      }
    }
    for (Resource resource : kept) {
      ResourceId network = ResourceId.network(resource.network());
      if (pruned.containsKey(network)) {
        throw new ManifestException(
            network,
            "pruning it would also remove "
                + resource.id()
                + "; remove that first, or declare the network");
      }
    }
    return pruned.values();
  }

  /**
   * The resource after an update from the manifest. An omitted setting has its default. Where the
   * default is the cluster's choice, as for an address, any value that it could have chosen stays.
   */
  private static Resource updated(Resource before, Resource wanted) {
    ResourceId id = wanted.id();
    if (before instanceof Resource.OfNetwork(CreateNetwork old, _)
        && wanted instanceof Resource.OfNetwork(CreateNetwork next, NetworkSettings stated)) {
      IpPrefix subnet = Objects.requireNonNull(old.subnet());
      if (next.subnet() != null || SubnetPool.RANGES.stream().noneMatch(r -> r.contains(subnet))) {
        fixed(id, "subnet", subnet, next.subnet());
      }
      fixed(id, "subnet6", old.subnet6(), next.subnet6());
      fixed(id, "vni", old.vni(), next.vni(), RegistryLimits.isAutomaticVni(old.vni()));
      fixed(id, "mtu", old.mtu(), next.mtu(), old.mtu() == RegistryLimits.DEFAULT_MTU);
      fixed(
          id,
          "host-block",
          old.hostBlockLength(),
          next.hostBlockLength(),
          old.hasDefaultHostBlock());
      fixed(id, "reserve", old.reserved(), next.reserved());
      AddressRanges ranges = next.ranges().normalized(subnet, old.subnet6());
      fixed(id, "ip-range", old.ranges().range(), ranges.range());
      fixed(id, "ip-range6", old.ranges().range6(), ranges.range6());
      fixed(id, "aux-addresses", old.ranges().auxiliaryTexts(false), ranges.auxiliaryTexts(false));
      fixed(id, "aux-addresses6", old.ranges().auxiliaryTexts(true), ranges.auxiliaryTexts(true));
      if (old.kind() == NetworkKind.POOL || next.kind() == NetworkKind.POOL) {
        fixed(id, "kind", old.kind().text(), next.kind().text());
      }
      fixed(id, "compose-key", old.composeKey(), next.composeKey());
      NetworkSettings defaults =
          NetworkSettings.of(
              NetworkSetting.DOCKER_INTERFACES,
              DockerInterfaces.defaultFor(next.kind(), FeatureLevel.OLDEST));
      return new Resource.OfNetwork(old, stated.orElse(defaults).withoutDefaults());
    }
    if (before instanceof Resource.OfService(CreateService old)
        && wanted instanceof Resource.OfService(CreateService next)) {
      fixed(id, "network", old.network(), next.network());
      fixed(id, "ip", old.address(), next.address() == null ? old.address() : next.address());
      fixed(
          id,
          "load balancing",
          old.spec() == null ? "off" : "on",
          next.spec() == null ? "off" : "on");
      return new Resource.OfService(
          new CreateService(old.name(), old.network(), old.address(), next.spec()));
    }
    return wanted;
  }

  /** For a number that is 0 if the manifest omits it. */
  private static void fixed(ResourceId id, String key, int old, int next, boolean isDefault) {
    if (next != 0 || !isDefault) {
      fixed(id, key, old, next == 0 ? null : next);
    }
  }

  private static void fixed(
      ResourceId id, String key, @Nullable Object old, @Nullable Object next) {
    if (!Objects.equals(old, next)) {
      throw new ManifestException(
          id,
          "%s cannot change from %s to %s; state the present value, or first run 'weft %s rm %s'"
              .formatted(
                  key, text(old, "none"), text(next, "its default"), id.kind().text(), id.name()));
    }
  }

  private static String text(@Nullable Object value, String omitted) {
    return value == null || value.equals("") ? omitted : value.toString();
  }
}
