package io.weft.runtimes.docker.plugin;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.EndpointRequest.Families;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.Releases;
import io.weft.runtimes.docker.containers.ReturningContainers;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.NetworkOptions;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.networks.AutomaticSubnets;
import io.weft.runtimes.docker.networks.Bindings;
import io.weft.runtimes.docker.networks.NetworkController;
import io.weft.runtimes.docker.networks.UserNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Docker's remote IPAM protocol. Addresses come from this host's blocks, so they need no quorum.
 */
public final class IpamDriver {
  /**
   * The limit on pools that no container has used. Docker keeps asking for pools while the one it
   * got overlaps a route of the host.
   */
  private static final int MAX_UNUSED_POOLS = 16;

  private static final int ID_BYTES = 16;

  private final ControlPlane control;
  private final Releases releases;
  private final NetworkController networks;
  private final Bindings bindings;
  private final AutomaticSubnets subnets;
  private final ReturningContainers returning;
  private final SecureRandom random = new SecureRandom();

  /** Pools that no container has used, whose network the engine may still be creating. */
  private final Set<Pool> unused = ConcurrentHashMap.newKeySet();

  /** The unused pools for which Weft's network driver has had no CreateNetwork yet. */
  private final Set<Pool> creating = ConcurrentHashMap.newKeySet();

  public IpamDriver(
      ControlPlane control,
      Releases releases,
      NetworkController networks,
      Bindings bindings,
      AutomaticSubnets subnets,
      ReturningContainers returning) {
    this.control = control;
    this.releases = releases;
    this.networks = networks;
    this.bindings = bindings;
    this.subnets = subnets;
    this.returning = returning;
  }

  public ObjectNode requestPool(JsonNode request) {
    Pool pool =
        request.path("V6").asBoolean(false)
            ? grantPool(request)
            : networks.pending().track(() -> grantPool(request));
    return Engine.JSON
        .createObjectNode()
        .put("PoolID", pool.id())
        .put("Pool", pool.subnet().toString());
  }

  private Pool grantPool(JsonNode request) {
    String name = NetworkOptions.parse(request.path("Options")).network();
    String given = request.path("Pool").asString("");
    String subPool = request.path("SubPool").asString("");
    Pool pool =
        given.isEmpty()
            ? choosePool(name, request.path("V6").asBoolean(false))
            : new Pool(
                Pool.cidr(given), Pool.cidr(subPool.isEmpty() ? given : subPool), randomId());
    IpPrefix subnet = pool.subnet();
    if (given.isEmpty()
        && unused.stream().filter(p -> p.range().equals(subnet)).count() >= MAX_UNUSED_POOLS) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "%s overlaps a route of this host; pass --subnet %s to use it anyway"
              .formatted(subnet, subnet));
    }
    if (!pool.isAutomatic() && networks.withRange(pool).isEmpty()) {
      checkNew(pool);
    }
    unused.add(pool);
    creating.add(pool);
    return pool;
  }

  /**
   * Validates a new network's range. The registry decides later; this reports the usual mistakes
   * while the user still waits.
   */
  private void checkNew(Pool pool) {
    IpPrefix range = pool.range();
    if (range.base().toInetAddress().isAnyLocalAddress()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "%s gives only a size; specify the whole subnet, or omit it for an automatic one"
              .formatted(range));
    }
    if (!control.confirm()) {
      throw UserNetworks.noQuorum();
    }
    int longest =
        range.isIpv6() ? RegistryLimits.MAX_SUBNET6_LENGTH : RegistryLimits.MAX_SUBNET_LENGTH;
    // Only a pool's range has a minimum size, and Docker does not say which driver will use this
    // one.
    if (pool.subnet().length() > longest) {
      throw new ApiException(
          ErrorKind.USAGE,
          "%s is too small; use a /%d or larger".formatted(pool.subnet(), longest));
    }
    Network same = networks.withSubnet(pool.subnet()).orElse(null);
    if (same != null && same.kind() != NetworkKind.POOL && networks.withRange(pool).isEmpty()) {
      IpPrefix actual = same.ranges().within(pool.subnet());
      throw new ApiException(
          ErrorKind.REFUSED,
          "Weft network '%s' has this subnet, and differs from this Docker network (ip_range is %s, not %s); to apply the change, remove its containers on every host and run 'weft network rm %s', which also removes its policies and services"
              .formatted(
                  same.name(),
                  actual.equals(pool.subnet()) ? "unset" : actual,
                  range,
                  same.name()));
    }
    if (same == null || same.ranges().isEmpty()) { // else the quorum read brought this network
      checkFree(range);
    }
  }

  private void checkFree(IpPrefix range) {
    for (Network other : control.registry(RegistryView::networks)) {
      if (EngineNetwork.subnetsOf(other).stream()
          .anyMatch(s -> s.overlaps(range) && !s.equals(range))) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "%s overlaps Weft network '%s'; choose another subnet, or remove that network's containers on every host and run 'weft network rm %s'"
                .formatted(range, other.name(), other.name()));
      }
    }
    for (IpAddress host : control.hostAddresses()) {
      if (range.contains(host)) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "%s contains the host address %s; choose a --subnet or --ip-range without hosts"
                .formatted(range, host));
      }
    }
  }

  private Pool choosePool(@Nullable String name, boolean ipv6) {
    // Replacing a mirror creates nothing in the registry, so it needs no quorum.
    boolean allowed = (name == null && networks.expectsReplacement()) || control.confirm();
    Network named = name == null ? null : networks.named(name).orElse(null);
    if (named != null) {
      IpPrefix subnet = ipv6 ? named.subnet6() : named.subnet();
      if (subnet == null) {
        throw new ApiException(
            ErrorKind.USAGE, "Weft network '%s' has no IPv6 subnet; omit --ipv6".formatted(name));
      }
      return new Pool(subnet, subnet, randomId());
    }
    if (!allowed) {
      throw UserNetworks.noQuorum();
    }
    return Pool.automatic(subnets.offer(ipv6), randomId());
  }

  /**
   * Finishes the checks of a new network, once it is known to use Weft's network driver. It then
   * occupies its whole subnet, and not only its {@code --ip-range}.
   */
  void checkOverlay(IpPrefix subnet) {
    creating.removeIf(pool -> pool.subnet().equals(subnet));
    if (isNarrowed(subnet) && networks.withSubnet(subnet).isEmpty()) {
      checkFree(subnet);
    }
  }

  /** Whether a network that is being created on this subnet has an {@code --ip-range}. */
  boolean isNarrowed(IpPrefix subnet) {
    return unused.stream().anyMatch(p -> p.subnet().equals(subnet) && !p.range().equals(subnet));
  }

  public void releasePool(JsonNode request) {
    Pool pool = Pool.parse(request.path("PoolID").asString(""));
    unused.remove(pool);
    creating.remove(pool);
    networks.pending().released(pool);
    if (pool.isAutomatic()) {
      subnets.withdraw(pool.range());
    }
    held(pool).forEach(e -> control.release(e.owner(), false));
  }

  public ObjectNode requestAddress(JsonNode request) throws IOException {
    Pool pool = Pool.parse(request.path("PoolID").asString(""));
    String given = request.path("Address").asString("");
    IpAddress wanted = given.isEmpty() ? null : Pool.address(given);
    // Every host has the same gateway, so it is excluded and not allocated.
    IpAddress address =
        request.path("Options").has("RequestAddressType")
            ? Objects.requireNonNullElse(wanted, Pool.defaultGateway(pool.subnet()))
            : assign(pool, wanted);
    // An automatic pool's subnet may be a placeholder.
    IpPrefix subnet =
        pool.isAutomatic() && !request.path("Options").has("RequestAddressType")
            ? networks
                .of(pool)
                .map(n -> address.isIpv6() ? n.subnet6() : n.subnet())
                .orElse(pool.subnet())
            : pool.subnet();
    return Engine.JSON.createObjectNode().put("Address", address + "/" + subnet.length());
  }

  private IpAddress assign(Pool pool, @Nullable IpAddress wanted) throws IOException {
    Network network = networks.of(pool).orElse(null);
    if (wanted != null
        && network != null
        && network.ranges().isAuxiliary(wanted)
        && creating.contains(pool)) {
      return wanted; // an --aux-address of another Docker network for this one, such as a mirror
    }
    if (network == null || bound(network).isEmpty() || unused.contains(pool)) {
      NetworkController.Survey survey = networks.bindAll();
      Predicate<EngineNetwork> users = n -> n.usesWeftIpam() && n.ranges().contains(pool.range());
      if (wanted != null && survey.listed().stream().noneMatch(users)) {
        return wanted; // an --aux-address of a network that is being created
      }
      network =
          networks
              .of(pool)
              .filter(n -> !bound(n).isEmpty())
              .orElseThrow(() -> survey.refusal(users));
    }
    unused.remove(pool);
    creating.remove(pool);
    List<IpAddress> excluded = bound(network).stream().flatMap(b -> b.excluded().stream()).toList();
    if (wanted != null && (excluded.contains(wanted) || network.ranges().isAuxiliary(wanted))) {
      throw new ApiException(
          ErrorKind.REFUSED,
          wanted + " is the network's gateway or an auxiliary address; choose another");
    }
    if (wanted != null
        && !pool.isAutomatic()
        && !network.overlaps(new IpPrefix(wanted, wanted.bits()))) {
      return wanted; // outside a pool's --ip-range the user manages addresses
    }
    List<IpAddress> former =
        wanted != null ? List.of() : returning.formerAddresses(network, pool.range().isIpv6());
    // Excluded addresses are held meanwhile, so that a block with no others left counts as full.
    List<Owner> skipped = new ArrayList<>();
    try {
      while (true) {
        LocalEndpoint allocation = allocate(pool, network, wanted, former);
        IpAddress address = IpAddress.of(allocation.record().ips().getFirst());
        if (!excluded.contains(address)) {
          return address;
        }
        skipped.add(allocation.owner());
      }
    } finally {
      skipped.forEach(owner -> control.release(owner, false));
    }
  }

  private List<Bindings.Binding> bound(Network network) {
    return bindings.all().values().stream()
        .filter(b -> b.networkId().equals(network.id()))
        .toList();
  }

  private LocalEndpoint allocate(
      Pool pool, Network network, @Nullable IpAddress wanted, List<IpAddress> former) {
    String id = randomId();
    Owner owner = new Owner(Owner.Kind.DOCKER_IPAM, pool.id(), id);
    Families family = pool.range().isIpv6() ? Families.IPV6 : Families.IPV4;
    return ControlPlane.await(
        control.<LocalEndpoint>step(reply ->
            new EndpointRequest.Allocate(
                owner,
                id,
                network.name(),
                family,
                wanted,
                null,
                former,
                Metadata.anonymous(id),
                reply)));
  }

  /**
   * Handles ReleaseAddress. An address that the network driver took over was released with its
   * endpoint.
   */
  void releaseAddress(JsonNode request) {
    InetAddress address = Pool.address(request.path("Address").asString("")).toInetAddress();
    held(Pool.parse(request.path("PoolID").asString(""))).stream()
        .filter(e -> e.record().ips().contains(address))
        .forEach(e -> releases.release(e.owner()));
  }

  private List<LocalEndpoint> held(Pool pool) {
    return control.ownedBy(Owner.Kind.DOCKER_IPAM).stream()
        .filter(e -> e.owner().id().equals(pool.id()))
        .toList();
  }

  private String randomId() {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    return HexFormat.of().formatHex(id);
  }

  /** Forgets the unused pools, since a stopped engine is not creating any network. */
  public void engineStopped() {
    unused.clear();
    creating.clear();
  }
}
