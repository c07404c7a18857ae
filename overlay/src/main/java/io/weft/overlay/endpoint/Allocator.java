package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.endpoint.EndpointRequest.Allocate;
import io.weft.overlay.endpoint.EndpointRequest.Families;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.records.EndpointMac;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Allocates addresses from committed leases (INV-IPAM-2) and stores them before it responds, so
 * that a crash cannot hand them out twice (INV-IPAM-1).
 */
final class Allocator {
  static final String LEAVING = "this host is leaving its cluster";

  private static final Set<Families> BOTH = Set.of(Families.IPV4, Families.IPV6);

  private final EndpointHost host;
  private final EndpointTable table;
  private final AddressRing ring;
  private final ReservedAddresses reserved;
  private final BlockRequests blocks;
  private final RangeReturns returns;

  /** A supplier, because a move itself allocates. */
  private final Supplier<GatewayMoves> moves;

  private boolean closed;

  Allocator(
      EndpointHost host,
      EndpointTable table,
      AddressRing ring,
      ReservedAddresses reserved,
      RangeReturns returns,
      Supplier<GatewayMoves> moves) {
    this.moves = moves;
    this.returns = returns;
    this.host = host;
    this.table = table;
    this.ring = ring;
    this.reserved = reserved;
    this.blocks = new BlockRequests(host);
  }

  void closed(boolean leaving) {
    closed = leaving;
  }

  void allocate(Allocate request) {
    host.whenMayAllocate(() -> allocateNow(request), request.reply()::refused);
  }

  private void allocateNow(Allocate request) {
    Reply<LocalEndpoint> reply = request.reply();
    Network network = admit(request, reply);
    if (network == null) {
      return;
    }
    IpAddress wanted6 = request.wanted6();
    if (wanted6 != null && network.splitsBlocks(true)) {
      obtain(request, network, wanted6, reply, (now, next) -> allocateIn(request, now, next));
    } else {
      allocateIn(request, network, reply);
    }
  }

  private void allocateIn(Allocate request, Network network, Reply<LocalEndpoint> reply) {
    IpAddress wanted = request.wanted();
    if (wanted != null && (network.reserves(wanted) || needsLease(request, network, wanted))) {
      obtain(request, network, wanted, reply, (now, next) -> choose(request, now, BOTH, next));
    } else if (!network.ranges().isEmpty() || holdsBlocks(network, request.families())) {
      choose(request, network, BOTH, reply);
    } else {
      leaseBlock(request, network, false, reply);
    }
  }

  /** Leases a requested address unless this host holds it, and then continues. */
  private void obtain(
      Allocate request,
      Network network,
      IpAddress wanted,
      Reply<LocalEndpoint> reply,
      BiConsumer<Network, Reply<LocalEndpoint>> then) {
    if (!network.reserves(wanted)) {
      if (needsLease(request, network, wanted)) {
        host.lease(
            network,
            new LeaseCommands.LeaseBlockAt(network.name(), host.self(), wanted),
            afterWait(request, reply, then));
      } else {
        then.accept(network, reply);
      }
    } else if (table.taken(network).contains(wanted)) {
      reply.refused(new Refusal(Refusal.Kind.REFUSED, LocalAddresses.inUseHere(wanted)));
    } else {
      Reply<LocalEndpoint> guarded = reserved.during(request.id(), network, wanted, reply);
      if (reserved.isHeld(network, wanted)) {
        then.accept(network, guarded);
      } else {
        host.submit(
            new LeaseCommands.LeaseAddress(network.name(), host.self(), wanted),
            afterWait(request, guarded, then));
      }
    }
  }

  private boolean needsLease(Allocate request, Network network, IpAddress wanted) {
    return (request.owner().isEngine() || isLeasable(network, wanted))
        && returns.usable(network).stream().noneMatch(block -> block.contains(wanted));
  }

  /**
   * Whether to request a lease for the wanted address. If not, {@link #choose} explains why it
   * cannot be assigned.
   */
  private boolean isLeasable(Network network, IpAddress wanted) {
    return Stream.of(network.subnet(), network.subnet6())
        .anyMatch(s -> s != null && s.contains(wanted) && !LocalAddresses.isNeverGiven(s, wanted));
  }

  /**
   * The addresses that must not be allocated. After a recovery these include remote endpoints'
   * addresses, since the registry may list a range here that has since gone to another host. Until
   * every peer has confirmed its release, a gateway's address goes to an endpoint only on request.
   */
  private SortedSet<IpAddress> unavailable(Network network, Owner owner, List<IpAddress> wanted) {
    List<IpAddress> withheld = new ArrayList<>();
    if (owner.runtime() != Owner.Kind.GATEWAY) {
      table
          .releases()
          .ofGateways(network)
          .filter(ip -> !wanted.contains(ip))
          .forEach(withheld::add);
    }
    if (host.registry().isRecovering()) {
      host.remoteAddresses(network).stream()
          .filter(ip -> !network.reserves(ip))
          .forEach(withheld::add);
    }
    if (withheld.isEmpty()) {
      return table.taken(network);
    }
    TreeSet<IpAddress> taken = new TreeSet<>(table.taken(network));
    taken.addAll(withheld);
    return taken;
  }

  /** The network to allocate in, or null if the request has had its response. */
  private @Nullable Network admit(Allocate request, Reply<LocalEndpoint> reply) {
    LocalEndpoint existing = table.of(request.owner());
    Network network = host.registry().network(request.network()).orElse(null);
    Refusal refusal =
        existing != null ? AttachValidator.differs(request, existing) : check(request, network);
    if (refusal != null) {
      reply.refused(refusal);
    } else if (existing != null) {
      reply.done(existing);
    } else {
      return network;
    }
    return null;
  }

  private @Nullable Refusal check(Allocate request, @Nullable Network network) {
    Refusal invalid = AttachValidator.invalid(request.id(), request.metadata());
    if (invalid != null) {
      return invalid;
    }
    if (closed) {
      return new Refusal(Refusal.Kind.REFUSED, LEAVING);
    }
    if (table.releaseAsked()) {
      return new Refusal(
          Refusal.Kind.NO_QUORUM,
          "this host was asked to leave or lost its endpoint file, so its blocks may have been"
              + " released; try again in 30 s, once the registry has a quorum");
    }
    if (network == null) {
      return new Refusal(
          Refusal.Kind.NOT_FOUND,
          Network.notFound(
              request.network(), host.registry().networks().stream().map(Network::name)));
    }
    Refusal outside = ScopeCheck.allocation(host, request, network);
    if (outside != null) {
      return outside;
    }
    IpAddress wanted = request.wanted();
    if (network.subnet6() == null
        && (request.families() == Families.IPV6
            || request.wanted6() != null
            || (wanted != null && wanted.isIpv6()))) {
      return new Refusal(Refusal.Kind.INVALID, "network " + network.name() + " has no IPv6 subnet");
    }
    for (LocalEndpoint other : table.rivals(request.id(), request.metadata().name())) {
      Refusal taken = AttachValidator.taken(request, other);
      if (taken != null) {
        return taken;
      }
    }
    Refusal unsaved = host.unsaved();
    return unsaved != null ? unsaved : table.quota().checkCount();
  }

  private List<Lease> leases(Network network) {
    return host.registry().leasesOf(network.id(), host.self());
  }

  private boolean holdsBlocks(Network network, Families families) {
    List<IpPrefix> held =
        leases(network).stream().map(Lease::block).filter(b -> !network.reserves(b)).toList();
    return subnets(network, families).stream().allMatch(s -> held.stream().anyMatch(s::contains));
  }

  private static List<IpPrefix> subnets(Network network, Families families) {
    IpPrefix subnet6 = network.subnet6();
    if (subnet6 == null || families == Families.IPV4) {
      return List.of(network.subnet());
    }
    return families == Families.IPV6 ? List.of(subnet6) : List.of(network.subnet(), subnet6);
  }

  /**
   * Leases another block. A network with ranges can run out in either family, so there the block is
   * only of the family that is needed.
   */
  private void leaseBlock(
      Allocate request, Network network, boolean ipv6, Reply<LocalEndpoint> reply) {
    Families needed = ipv6 ? Families.IPV6 : Families.IPV4;
    IpPrefix only = network.ranges().isEmpty() ? null : subnets(network, needed).getFirst();
    // The IPv6 address is chosen second, so it may need a block next.
    Set<Families> unleased = only != null && !ipv6 ? Set.of(Families.IPV6) : Set.of();
    // A request that waits for another's block may find it full again.
    Set<Families> mayLease = blocks.isUnderWay(network, only) ? BOTH : unleased;
    blocks.ask(
        network,
        only,
        holdsBlocks(network, only == null ? request.families() : needed),
        afterWait(request, reply, (now, next) -> choose(request, now, mayLease, next)));
  }

  private <T> Reply<T> afterWait(
      Allocate request,
      Reply<LocalEndpoint> reply,
      BiConsumer<Network, Reply<LocalEndpoint>> then) {
    return Reply.of(
        _ -> {
          // Another request, or the network's removal, may have overtaken this one.
          Network network = admit(request, reply);
          if (network != null) {
            then.accept(network, reply);
          }
        },
        reply::refused);
  }

  /**
   * Allocates from this host's leases.
   *
   * @param mayLease the families in which a lack of addresses leads to another lease
   */
  private void choose(
      Allocate request, Network network, Set<Families> mayLease, Reply<LocalEndpoint> reply) {
    List<IpAddress> wanted =
        Stream.of(request.wanted(), request.wanted6()).filter(Objects::nonNull).toList();
    for (IpAddress address : wanted) {
      if (moves.get().holds(network, address)) {
        moves
            .get()
            .vacate(
                network,
                address,
                afterWait(request, reply, (now, next) -> choose(request, now, mayLease, next)));
        return;
      }
    }
    List<InetAddress> ips;
    try {
      ips =
          ring.give(
              network,
              subnets(network, request.families()),
              returns.usable(network),
              unavailable(network, request.owner(), wanted),
              new AddressRing.Preference(
                  wanted,
                  preferred(network, request),
                  table.releases().lastResort(network, table.claims().stopped(network))));
    } catch (LocalAddresses.UnavailableException e) {
      if (e.exhausted() && mayLease.contains(e.ipv6() ? Families.IPV6 : Families.IPV4)) {
        leaseBlock(request, network, e.ipv6(), reply);
      } else {
        reply.refused(new Refusal(Refusal.Kind.REFUSED, String.valueOf(e.getMessage())));
      }
      return;
    }
    Metadata metadata = request.metadata();
    EndpointRecord record =
        new EndpointRecord(
            request.id(),
            metadata.name(),
            network.id(),
            network.vni(),
            ips,
            EndpointMac.of(network.id(), IpAddress.of(ips.getFirst())),
            metadata.labels(),
            fence(network, ips),
            metadata.aliases(),
            metadata.ports());
    Refusal tooMuch = table.quota().checkSize(null, record);
    if (tooMuch != null) {
      reply.refused(tooMuch);
      return;
    }
    LocalEndpoint endpoint =
        new LocalEndpoint(
            record, network.name(), "", "", Stage.ALLOCATED, request.owner(), EndpointOptions.NONE);
    if (table.commit(endpoint, reply)) {
      reply.done(endpoint);
    }
  }

  /**
   * The addresses to try first. A gateway takes those that users are least likely to fix, so that
   * it rarely has to move: the one that a bridge's gateway has, or else the end of a block. Compose
   * files often fix consecutive addresses, so the next free one would be the next container's.
   */
  private List<IpAddress> preferred(Network network, Allocate request) {
    if (request.owner().runtime() != Owner.Kind.GATEWAY
        || table.all().stream()
            .noneMatch(e ->
                (e.owner().isEngine() || e.record().gateway() != null)
                    && e.record().networkId().equals(network.id()))) {
      return table.claims().preferred(network, request);
    }
    List<IpAddress> claimed =
        table.claims().idle(network.id()).stream().map(AddressClaim::address).toList();
    Stream<IpAddress> ends =
        returns.usable(network).stream()
            .sorted(Comparator.comparingInt(IpPrefix::length))
            .flatMap(
                block -> Stream.of(block.last(), block.last().plus(-1)).filter(block::contains));
    return Stream.concat(network.subnets().stream().map(subnet -> subnet.base().plus(1)), ends)
        .filter(ip ->
            network.subnets().stream()
                .anyMatch(s -> s.contains(ip) && !LocalAddresses.isNeverGiven(s, ip)))
        .filter(ip -> !claimed.contains(ip))
        .toList();
  }

  /** The newest fence among the leases that the addresses came from. */
  private long fence(Network network, List<InetAddress> ips) {
    return leases(network).stream()
        .filter(lease -> ips.stream().anyMatch(ip -> lease.block().contains(IpAddress.of(ip))))
        .mapToLong(Lease::fence)
        .max()
        .orElse(0);
  }
}
