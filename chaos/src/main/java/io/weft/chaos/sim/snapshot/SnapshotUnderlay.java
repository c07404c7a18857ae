package io.weft.chaos.sim.snapshot;

import io.weft.gossip.PeerAddress;
import io.weft.node.api.view.TopologyHostView;
import io.weft.node.api.view.TunnelView;
import io.weft.simulator.network.NatProfile;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Protocol;
import io.weft.simulator.whatif.Summaries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Infers NATs and firewalls from what hosts gossip and from the agent's own tunnels. */
final class SnapshotUnderlay {
  private static final long NAT_TIMEOUT_MILLIS = 30_000;

  private final SnapshotHosts hosts;
  private final String self;
  private final Map<String, TunnelView> tunnels = new HashMap<>();
  private final @Nullable String ownNat;

  SnapshotUnderlay(LiveCluster live, SnapshotHosts hosts) {
    this.hosts = hosts;
    self = live.self();
    live.tunnels().forEach(tunnel -> tunnels.put(tunnel.peer(), tunnel));
    ownNat =
        hosts
            .present()
            .filter(host -> host.id().equals(self))
            .findFirst()
            .map(TopologyHostView::nat)
            .orElse(null);
  }

  List<NatProfile> nats(List<String> warnings) {
    Map<String, List<TopologyHostView>> lans = new LinkedHashMap<>();
    for (TopologyHostView host : hosts.views()) {
      String nat = host.nat();
      if (nat != null) {
        lans.computeIfAbsent(nat, _ -> new ArrayList<>()).add(host);
      }
    }
    List<NatProfile> nats = new ArrayList<>();
    List<String> guessed = new ArrayList<>();
    lans.forEach((address, lan) -> {
      boolean own = address.equals(ownNat);
      List<TopologyHostView> mapped =
          lan.stream().filter(host -> !own && mappedPort(host) > 0).toList();
      // Hosts on one LAN compete for the port, so one that keeps it is proof.
      boolean preserved = mapped.stream().anyMatch(host -> mappedPort(host) == host.espPort());
      boolean noUdp =
          own
              ? ownUdpBlocked()
              : mapped.isEmpty()
                  && lan.stream().anyMatch(host -> host.udpBlocked() || usesTls(host));
      if (mapped.isEmpty() && !noUdp) {
        lan.forEach(host -> guessed.add(hosts.of(host).name()));
      }
      nats.add(
          new NatProfile(
              hosts.numbers(lan.stream().map(TopologyHostView::id)),
              !preserved,
              false,
              !noUdp,
              NAT_TIMEOUT_MILLIS));
    });
    if (!guessed.isEmpty()) {
      warnings.add(
          "assuming random ports for the NATs of "
              + Summaries.names(guessed)
              + "; run this on a public host with tunnels to them, or edit the snapshot's 'nats'");
    }
    return nats;
  }

  private int mappedPort(TopologyHostView host) {
    TunnelView tunnel = tunnels.get(host.id());
    String mapping = tunnel == null ? null : tunnel.roamedTo();
    return mapping == null ? 0 : PeerAddress.parse(mapping).port();
  }

  private boolean usesTls(TopologyHostView host) {
    TunnelView tunnel = tunnels.get(host.id());
    return tunnel != null && tunnel.path().equals("tls");
  }

  private boolean ownUdpBlocked() {
    List<TopologyHostView> outside =
        hosts
            .present()
            .filter(host -> host.nat() == null && tunnels.containsKey(host.id()))
            .toList();
    return !outside.isEmpty() && outside.stream().allMatch(this::usesTls);
  }

  /** Failed hosts and blocked paths, as permanent faults. */
  List<FaultSpec> faults(long atMillis) {
    List<FaultSpec> faults = new ArrayList<>();
    List<Integer> down =
        hosts.numbers(
            hosts.views().stream().filter(host -> !host.present()).map(TopologyHostView::id));
    if (!down.isEmpty()) {
      faults.add(new FaultSpec(atMillis, 0, down, new Effect.Crash(true, false)));
    }
    for (TopologyHostView host : hosts.present().toList()) {
      Stream<String> withoutUdp = Stream.empty();
      if (host.nat() == null && host.udpBlocked()) {
        withoutUdp = hosts.present().map(TopologyHostView::id);
      } else if (host.nat() == null && usesTls(host)) {
        withoutUdp = Stream.of(self);
      }
      block(atMillis, host, host.unreachable().stream(), Protocol.TCP).ifPresent(faults::add);
      block(atMillis, host, Stream.concat(host.unreachable().stream(), withoutUdp), Protocol.UDP)
          .ifPresent(faults::add);
    }
    return faults;
  }

  private Optional<FaultSpec> block(
      long atMillis, TopologyHostView host, Stream<String> peers, Protocol protocol) {
    List<Integer> others = hosts.numbers(peers.filter(id -> !id.equals(host.id())));
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new FaultSpec(
                atMillis,
                0,
                new Effect.Block(List.of(List.of(hosts.of(host).number()), others), protocol)));
  }
}
