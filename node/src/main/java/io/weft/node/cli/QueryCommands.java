package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.LeasesView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.NetworksView;
import io.weft.node.api.view.PeerView;
import io.weft.node.api.view.PeersView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.TunnelsView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that show what this node believes, each as a table. */
final class QueryCommands {
  /** How much of an identity a table shows; enough to tell nodes apart. */
  private static final int SHORT_ID_LENGTH = 12;

  private QueryCommands() {}

  static List<Object> all() {
    return List.of(
        new Status(),
        new MembersCommand(),
        new Peers(),
        new RttCommand(),
        new VotersCommand(),
        new Tunnels(),
        new Networks(),
        new Endpoints(),
        new Leases());
  }

  static String shortId(String id) {
    return id.length() <= SHORT_ID_LENGTH ? id : id.substring(0, SHORT_ID_LENGTH);
  }

  static String labels(SortedMap<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  static String rtt(double millis) {
    return millis < 0 ? "-" : String.format(Locale.ROOT, "%.2f ms", millis);
  }

  private static String spi(long spi) {
    return spi == 0 ? "-" : String.format(Locale.ROOT, "%08x", spi);
  }

  static String networks(List<NetworkView> networks) {
    Table table =
        new Table("NAME", "VNI", "SUBNET", "SUBNET6", "MTU", "HOST-BLOCK", "RESERVED", "KIND");
    for (NetworkView n : networks) {
      table.row(
          n.name(),
          n.vni(),
          n.subnet(),
          n.subnet6(),
          n.mtu(),
          "/" + n.hostBlock(),
          n.reserved(),
          n.kind());
    }
    return table.format();
  }

  static String endpoints(List<EndpointView> endpoints, UnaryOperator<String> host) {
    Table table = new Table("ID", "NAME", "NETWORK", "IP", "IP6", "MAC", "HOST", "LABELS");
    for (EndpointView e : endpoints) {
      table.row(
          shortId(e.id()),
          e.name(),
          e.network(),
          e.ip(),
          e.ip6(),
          e.mac(),
          host.apply(e.host()),
          labels(e.labels()));
    }
    return table.format();
  }

  @Command(
      name = "status",
      description = "Show this host's health: members, tunnels, quorum and warnings.",
      footer = {"", "Example:", "  weft status -o json"})
  static final class Status extends AgentCall<StatusView> {
    @Override
    StatusView ask(ApiClient client) {
      return client.status();
    }

    @Override
    String text(StatusView s) {
      return new Table("NODE", s.name())
              .row("id", s.node())
              .row("cluster", s.cluster())
              .row("address", s.address())
              .row("state", s.state())
              .row("health", s.health())
              .row("members", s.alive() + " of " + s.members() + " alive")
              .row("tunnels", HealthText.tunnels(s.tunnels()))
              .row("quorum", HealthText.quorum(s.quorum()))
              .row(
                  "registry",
                  s.raftRole()
                      + (s.term() == null ? "" : ", term " + s.term())
                      + ", index "
                      + s.commitIndex()
                      + (s.registryDiverged() ? ", DIVERGED from the leader" : ""))
              .row("driver", s.driver() + " (" + s.driverWhy() + ")")
              .row("mtu", s.mtu())
              .row("generation", s.generation())
              .row("incarnation", s.incarnation())
              .row("version", s.version())
              .row(
                  "feature level",
                  "%d (this host supports %d%s%s)"
                      .formatted(
                          s.featureLevel(),
                          s.supportedFeatureLevel(),
                          listed("to upgrade", s.outdatedHosts()),
                          listed("unreachable", s.unreachableHosts())))
              .format()
          + HealthText.warnings(s.warnings());
    }

    private static String listed(String label, List<String> hosts) {
      return hosts.isEmpty() ? "" : "; " + label + ": " + String.join(", ", hosts);
    }
  }

  @Command(
      name = "peers",
      aliases = "peer",
      description = "Show connectivity to each peer: datagrams, link and reconnect backoff.",
      footer = {"", "Example:", "  weft peers"})
  static final class Peers extends AgentCall<PeersView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.PEER);

    @Override
    PeersView ask(ApiClient client) {
      return client.peers();
    }

    @Override
    String text(PeersView answer) {
      Table table = new Table("PEER", "ADDRESS", "UDP", "TCP", "RTT", "NEXT-TRY", "LAST-ERROR");
      for (PeerView p : answer.peers()) {
        table.row(
            host(p.id()),
            p.address(),
            p.udp(),
            p.via().isEmpty() ? p.tcp() : "via:" + String.join(",", p.via()),
            rtt(p.rttMillis()),
            p.backoffUntil(),
            p.lastError());
      }
      return table.format();
    }
  }

  @Command(
      name = "tunnels",
      aliases = "tunnel",
      description = "Show the encrypted tunnel to each peer.",
      footer = {"", "Example:", "  weft tunnels -o json"})
  static final class Tunnels extends AgentCall<TunnelsView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.TUNNEL);

    @Override
    TunnelsView ask(ApiClient client) {
      return client.tunnels();
    }

    @Override
    String text(TunnelsView answer) {
      Table table =
          new Table(
              "PEER",
              "ADDRESS",
              "DRIVER",
              "STATE",
              "MTU",
              "RTT",
              "LOSS",
              "SPI-IN",
              "SPI-OUT",
              "KEY-AGE",
              "TX",
              "RX",
              "DROPS",
              "PATH",
              "LAST-ERROR");
      for (TunnelView t : answer.tunnels()) {
        table.row(
            host(t.peer()),
            t.roamedTo() == null ? t.address() : t.address() + "->" + t.roamedTo(),
            t.driver(),
            t.state(),
            t.state().equals("degraded") ? t.pathMtu() + "/" + t.mtu() : t.mtu(),
            rtt(t.rttMillis()),
            t.lossPercent() < 0 ? "-" : t.lossPercent() + "%",
            spi(t.spiIn()),
            spi(t.spiOut()),
            age(t.rekeyedAt()),
            t.txPackets(),
            t.rxPackets(),
            t.replayDrops() + t.authDrops(),
            path(t),
            t.lastError());
      }
      SortedMap<String, String> drops = new TreeMap<>();
      answer.drops().forEach((cause, count) -> drops.put(cause, count.toString()));
      drops.remove("not_overlay"); // the kernel's own chatter on the encryptor's device
      return table.format() + (drops.isEmpty() ? "" : "dropped here: " + labels(drops) + "\n");
    }

    private static String path(TunnelView tunnel) {
      return tunnel.via().isEmpty()
          ? tunnel.path()
          : (tunnel.overTls() ? "relay+tls:" : "relay:") + String.join(",", tunnel.via());
    }

    private static String age(@Nullable String since) {
      return since == null
          ? "-"
          : Math.max(0, Duration.between(Instant.parse(since), Instant.now()).toSeconds()) + "s";
    }
  }

  @Command(
      name = "networks",
      description = "Show the overlay networks.",
      footer = {"", "Example:", "  weft networks"})
  static final class Networks extends RegistryCall<NetworksView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.NETWORK);

    @Override
    NetworksView read(ApiClient client) {
      return client.networks();
    }

    @Override
    String text(NetworksView answer) {
      return networks(answer.networks());
    }
  }

  @Command(
      name = "endpoints",
      aliases = "endpoint",
      description = "Show the endpoints of all hosts.",
      footer = {"", "Example:", "  weft endpoints"})
  static final class Endpoints extends AgentCall<EndpointsView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.ENDPOINT);

    @Override
    EndpointsView ask(ApiClient client) {
      return client.endpoints();
    }

    @Override
    String text(EndpointsView answer) {
      return endpoints(answer.endpoints(), this::host);
    }
  }

  @Command(
      name = "leases",
      aliases = "lease",
      description = "Show the address blocks leased to each host.",
      footer = {"", "Example:", "  weft leases"})
  static final class Leases extends RegistryCall<LeasesView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.LEASE);

    @Override
    LeasesView read(ApiClient client) {
      return client.leases();
    }

    @Override
    String text(LeasesView answer) {
      Table table = new Table("NETWORK", "BLOCK", "HOLDER", "FENCE", "STATE");
      for (LeaseView l : answer.leases()) {
        table.row(l.network(), l.block(), host(l.holder()), l.fence(), l.state());
      }
      return table.format();
    }
  }
}
