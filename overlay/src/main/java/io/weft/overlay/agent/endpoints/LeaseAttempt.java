package io.weft.overlay.agent.endpoints;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.math.BigInteger;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Proposes a lease. While the pool is empty, asks one holder after another for spare addresses. */
final class LeaseAttempt {
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final int MAX_NAMED = 4;

  private final ClusterContext cluster;
  private final RangeExchange exchange;
  private final Network network;
  private final RegistryCommand command;
  private final @Nullable IpAddress wanted;
  private final Reply<CommandResult.Answer> reply;
  private final long deadlineNanos;

  /**
   * The leases whose holders were already asked. A holder that has since gained a lease is asked
   * again.
   */
  private final Set<Lease> tried = new LinkedHashSet<>();

  private final Set<String> silent = new TreeSet<>();
  private @Nullable String busy;

  LeaseAttempt(
      ClusterContext cluster,
      RangeExchange exchange,
      Network network,
      RegistryCommand command,
      Reply<CommandResult.Answer> reply) {
    this.cluster = cluster;
    this.exchange = exchange;
    this.network = network;
    this.command = command;
    this.reply = reply;
    this.wanted =
        switch (command) {
          case LeaseCommands.LeaseBlockAt at -> at.address();
          case ServiceCommands.CreateService service -> service.address();
          default -> null;
        };
    this.deadlineNanos = cluster.context().inMillis(TIMEOUT_MILLIS);
  }

  void propose() {
    cluster.proposer().submit(command, Reply.of(reply::done, this::refused));
  }

  private void refused(Refusal refusal) {
    RegistryView view = cluster.replica().view();
    if (refusal.kind() != Refusal.Kind.REFUSED || view.isRecovering()) {

      reply.refused(refusal);
      return;
    }
    IpPrefix contested = needed().filter(this::isLeasedAway).findFirst().orElse(null);
    if (contested == null) {
      reply.refused(refusal);
      return;
    }
    List<Lease> leases = leasesIn(contested);
    List<Lease> untried =
        leases.stream().filter(this::canBeAsked).filter(l -> !tried.contains(l)).toList();
    if (untried.isEmpty()) {
      reply.refused(new Refusal(Refusal.Kind.REFUSED, explain(contested, leases)));
    } else if (cluster.context().now() >= deadlineNanos) {
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "network '%s' is nearly full, and no host gave up an address in time; try again"
                  .formatted(network.name())));
    } else {
      ask(roomiest(contested, untried), contested, untried);
    }
  }

  private void ask(NodeId holder, IpPrefix contested, List<Lease> untried) {
    exchange.ask(
        holder,
        network,
        contested,
        outcome -> {
          if (outcome != RangeExchange.Outcome.RETURNED) {
            untried.stream().filter(l -> l.holder().equals(holder)).forEach(tried::add);
          }
          if (outcome == RangeExchange.Outcome.NO_RESPONSE) {
            silent.add(nameOf(holder));
          } else if (outcome == RangeExchange.Outcome.BUSY) {
            busy = nameOf(holder);
          }
          propose();
        });
  }

  /** The address that the command needs, or the subnets in which it needs any address. */
  private Stream<IpPrefix> needed() {
    Stream<IpPrefix> needed;
    if (wanted != null) {
      needed = Stream.of(new IpPrefix(wanted, wanted.bits()));
    } else if (command instanceof LeaseCommands.LeaseBlock block && block.subnet() != null) {
      needed = Stream.of(block.subnet());
    } else {
      needed = network.subnets().stream();
    }
    return needed.filter(range -> network.splitsBlocks(range.isIpv6()));
  }

  private boolean isLeasedAway(IpPrefix needed) {
    List<Lease> leases = leasesIn(needed);
    return wanted == null ? cover(needed, leases) : leases.stream().anyMatch(this::canBeAsked);
  }

  private List<Lease> leasesIn(IpPrefix range) {
    return cluster.replica().view().leases().stream()
        .filter(lease ->
            lease.networkId().equals(network.id())
                && !network.reserves(lease.block())
                && lease.block().overlaps(range))
        .toList();
  }

  private boolean canBeAsked(Lease lease) {
    return lease.state() == LeaseState.LEASED
        && (command instanceof ServiceCommands.CreateService
            || !lease.holder().equals(cluster.context().self));
  }

  /** Whether these leases and the services have all of the subnet's dynamic addresses. */
  private boolean cover(IpPrefix subnet, List<Lease> leases) {
    long virtual =
        cluster.replica().view().virtualAddresses(network).stream()
            .filter(ip -> subnet.contains(ip) && !network.reserves(ip))
            .count();
    return leases.stream()
        .map(lease -> LocalAddresses.capacity(subnet, lease.block()))
        .reduce(BigInteger.valueOf(virtual), BigInteger::add)
        .equals(network.dynamicCapacity(subnet));
  }

  /**
   * The holder with the most free addresses. This is an estimate from gossip, since only the holder
   * knows what it has allocated.
   */
  private NodeId roomiest(IpPrefix contested, List<Lease> leases) {
    Map<NodeId, Double> room = new TreeMap<>();
    leases.forEach(lease ->
        room.merge(
            lease.holder(),
            LocalAddresses.capacity(contested, lease.block()).doubleValue(),
            Double::sum));
    cluster
        .directory()
        .endpoints()
        .known()
        .byHost()
        .forEach((host, endpoints) ->
            room.computeIfPresent(
                host,
                (_, size) ->
                    size
                        - (double)
                            endpoints.values().stream()
                                .filter(e -> e.networkId().equals(network.id()))
                                .count()));
    return Collections.max(room.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  private String explain(IpPrefix contested, List<Lease> leases) {
    String subject =
        wanted == null
            ? "network '%s' has no free address in %s"
                .formatted(network.name(), network.ranges().within(contested))
            : wanted + " is not available";
    if (busy != null) {
      return "%s: host %s cannot give up addresses right now; try again, or see 'weft status' there"
          .formatted(subject, busy);
    }
    if (!silent.isEmpty()) {
      return "%s: %s is leased to %s, which did not respond; retry, or run 'weft node remove' for a permanently lost host"
          .formatted(
              subject,
              wanted == null ? "the rest" : "it",
              String.join(", ", silent.stream().limit(MAX_NAMED).toList()));
    }
    if (wanted != null) {
      return "%s is in use on host %s; see 'weft endpoints'"
          .formatted(wanted, nameOf(leases.getFirst().holder()));
    }
    long now = cluster.replica().view().timeMillis();
    return subject
        + leases.stream()
            .filter(l -> l.state() != LeaseState.LEASED)
            .map(l -> Math.ceilDiv(l.reusableAtMillis() - now, 1000))
            .min(Comparator.naturalOrder())
            .map("; retry in %d s, when a departed host's block leaves quarantine"::formatted)
            .orElse(
                "; detach an endpoint, or create a network with a larger "
                    + (network.ranges().isEmpty() ? "--subnet" : "IP range"));
  }

  private String nameOf(NodeId host) {
    return cluster.replica().view().host(host).map(Host::name).orElse(host.shortForm());
  }
}
