package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.LeasesView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.NetworksView;
import io.weft.node.api.view.PeerView;
import io.weft.node.api.view.PeersView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelsView;
import io.weft.node.table.Listings;
import io.weft.node.table.StatusTable;
import io.weft.node.table.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that show what this node believes, each as a table. */
final class QueryCommands {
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
    String text(StatusView answer) {
      return StatusTable.of(answer);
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
            Listings.rtt(p.rttMillis()),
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
      return Listings.tunnels(answer, this::host);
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
      return Listings.endpoints(answer.endpoints(), this::host);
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
