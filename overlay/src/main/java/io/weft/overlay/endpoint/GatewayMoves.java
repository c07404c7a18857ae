package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointMac;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives this host's gateway other addresses when a user requests one of its own. Weft chose those,
 * and could not know which addresses a Compose file would fix next.
 *
 * <p>A move allocates spare addresses, and exchanges them with the gateway's once no container is
 * about to get a route through the old ones. The spare owner then holds the old addresses until the
 * data plane has stopped using them (INV-IPAM-1). A restart releases the spare owner, and so leaves
 * the gateway with exactly one set.
 */
final class GatewayMoves {
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long POLL_MILLIS = 50;

  private record Move(
      Network network, IpAddress address, long deadlineNanos, Reply<Boolean> reply) {}

  private final EndpointHost host;
  private final EndpointTable table;
  private final Allocator allocator;
  private final Lifecycle lifecycle;
  private final PlanWait plans;

  /** The pending moves. Only the first of each network advances. */
  private final List<Move> queue = new ArrayList<>();

  /** The IDs of the networks whose first move waits for a reply. */
  private final Set<String> busy = new TreeSet<>();

  private long dueNanos = Long.MAX_VALUE;

  GatewayMoves(
      EndpointHost host,
      EndpointTable table,
      Allocator allocator,
      Lifecycle lifecycle,
      PlanWait plans) {
    this.host = host;
    this.table = table;
    this.allocator = allocator;
    this.lifecycle = lifecycle;
    this.plans = plans;
  }

  /** Whether the gateway has this address, or is moving to or from it. */
  boolean holds(Network network, IpAddress address) {
    return has(table.of(Owner.gateway(network.id())), address)
        || has(table.of(spareOwner(network)), address);
  }

  /** Frees an address that the gateway {@link #holds}. */
  void vacate(Network network, IpAddress address, Reply<Boolean> reply) {
    queue.add(new Move(network, address, host.inMillis(TIMEOUT_MILLIS), reply));
    dueNanos = host.now();
  }

  void runDue() {
    if (dueNanos > host.now()) {
      return;
    }
    dueNanos = Long.MAX_VALUE;
    Set<String> seen = new TreeSet<>(busy);
    for (Move move : List.copyOf(queue)) {
      if (seen.add(move.network().id())) {
        advance(move);
      }
    }
  }

  long nextDeadlineNanos() {
    return dueNanos;
  }

  private void advance(Move move) {
    LocalEndpoint gateway = table.of(Owner.gateway(move.network().id()));
    LocalEndpoint spare = table.of(spareOwner(move.network()));
    boolean expired = move.deadlineNanos() <= host.now();
    if (spare != null && (expired || !has(gateway, move.address()))) {
      lifecycle.release(spare, "the gateway has moved", table::save, step(move));
    } else if (gateway == null || !has(gateway, move.address())) {
      finish(move, null);
    } else if (expired) {
      finish(move, "containers that use it are still starting; try again");
    } else if (spare == null) {
      allocateSpare(move, gateway);
    } else if (isSettled(gateway)) {
      exchange(move, gateway, spare);
    } else {
      dueNanos = Math.min(dueNanos, host.inMillis(POLL_MILLIS));
    }
  }

  private void allocateSpare(Move move, LocalEndpoint gateway) {
    // A core has no randomness, so the ID is a hash.
    String id =
        HexFormat.of().formatHex(EndpointMac.of(gateway.record().id() + " " + host.now()).octets());
    allocator.allocate(
        new EndpointRequest.Allocate(
            spareOwner(move.network()),
            id,
            move.network().name(),
            // Both families move: the MAC follows the IPv4 address, and neighbours cache it.
            EndpointRequest.Families.ALL,
            null,
            Metadata.anonymous(id),
            step(move)));
  }

  /** Whether every container that was told the gateway's addresses has its interface. */
  private boolean isSettled(LocalEndpoint gateway) {
    return !plans.isWaiting(gateway)
        && table.all().stream()
            .filter(e -> e.record().networkId().equals(gateway.record().networkId()))
            .filter(
                e -> e.usesDockerGateway() || (e.owner().isPlugin() && e.options().defaultRoute()))
            .allMatch(e -> e.stage() == Stage.JOINED);
  }

  private void exchange(Move move, LocalEndpoint gateway, LocalEndpoint spare) {
    LocalEndpoint moved = gateway.with(gateway.record().withAddressesOf(spare.record()));
    replace(moved, spare.with(spare.record().withAddressesOf(gateway.record())));
    Refusal unsaved = host.unsaved();
    if (unsaved != null) {
      replace(gateway, spare);
      finish(move, unsaved.message());
      return;
    }
    EndpointRecord record = moved.record();
    host.publish(record);
    host.event(
        "gateway-moved",
        moved.networkName(),
        "to %s, because %s was requested"
            .formatted(IpAddress.of(record.ips().getFirst()), move.address()));
    plans.begin(moved, step(move));
  }

  private void replace(LocalEndpoint gateway, LocalEndpoint spare) {
    table.remove(spare); // first, since the table indexes each address once
    table.put(gateway);
    table.put(spare);
    table.save();
  }

  /** Suspends a move until the returned reply is called. */
  private Reply<LocalEndpoint> step(Move move) {
    busy.add(move.network().id());
    return Reply.of(_ -> resume(move), refusal -> finish(move, refusal.message()));
  }

  private void resume(Move move) {
    busy.remove(move.network().id());
    dueNanos = host.now();
  }

  private void finish(Move move, @Nullable String failure) {
    resume(move);
    queue.remove(move);
    if (failure == null) {
      move.reply().done(true);
      return;
    }
    LocalEndpoint spare = table.of(spareOwner(move.network()));
    if (spare != null) {
      lifecycle.release(spare, failure, table::save, null);
    }
    move.reply()
        .refused(
            new Refusal(
                Refusal.Kind.REFUSED,
                "%s is in use by this host's gateway, which cannot move: %s"
                    .formatted(move.address(), failure)));
  }

  private static Owner spareOwner(Network network) {
    return new Owner(Owner.Kind.GATEWAY, network.id(), "spare");
  }

  private static boolean has(@Nullable LocalEndpoint endpoint, IpAddress address) {
    return endpoint != null && endpoint.record().ips().contains(address.toInetAddress());
  }
}
