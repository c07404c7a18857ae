package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.NetworkList;
import io.weft.node.api.view.NetworkView;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.RegistryCall;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "networks",
    description = "Show the overlay networks.",
    footer = {"", "Example:", "  weft networks"})
public final class NetworksCommand extends RegistryCall<NetworkList> {
  @Mixin final ListOptions list = new ListOptions(ResourceType.NETWORK);

  @Override
  protected NetworkList read(ApiClient client) {
    return client.networks();
  }

  @Override
  protected String text(NetworkList answer) {
    return table(answer.networks());
  }

  public static String table(List<NetworkView> networks) {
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
