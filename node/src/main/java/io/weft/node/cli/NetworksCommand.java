package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.NetworksView;
import io.weft.node.table.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "networks",
    description = "Show the overlay networks.",
    footer = {"", "Example:", "  weft networks"})
final class NetworksCommand extends RegistryCall<NetworksView> {
  @Mixin final ListOptions list = new ListOptions(ResourceType.NETWORK);

  @Override
  NetworksView read(ApiClient client) {
    return client.networks();
  }

  @Override
  String text(NetworksView answer) {
    return table(answer.networks());
  }

  static String table(List<NetworkView> networks) {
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
}
