package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.RoleView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.RotationWait;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Listings;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weft node promote} and {@code demote}. */
public final class RoleCommands {
  private RoleCommands() {}

  @Command(
      name = "promote",
      description = "Make a host an admin, which can change anything and may get the CA key.",
      footer = {"", "Example:", "  weft node promote h3"})
  public static final class Promote extends AgentCall<RoleView> {
    @Parameters(
        paramLabel = "HOST",
        description = "Host name, or at least 8 characters of its ID from 'weft members'.")
    private String node = "";

    @Override
    protected RoleView ask(ApiClient client) {
      return client.promoteNode(node);
    }

    @Override
    protected String text(RoleView host) {
      return describe(host);
    }
  }

  @Command(
      name = "demote",
      description = {
        "Make a host a worker, or change a worker's limits.",
        "An admin loses its vote, all tokens are revoked, and the CA and the gossip key are rotated.",
        "For a compromised host, use 'weft node revoke'."
      },
      footer = {"", "Example:", "  weft node demote h3 --network shop"})
  public static final class Demote implements Callable<Integer> {
    @Mixin private final SocketOption socket = new SocketOption();
    @Mixin private final OutputOption output = new OutputOption();
    @Mixin private final RotationWait wait = new RotationWait();
    @Mixin private final LimitOptions options = new LimitOptions();

    @Option(
        names = "--reset-scope",
        description = "Clear the parts of the scope that no flag sets, instead of keeping them.")
    private boolean resetScope;

    @Parameters(
        paramLabel = "HOST",
        description = "Host name, or at least 8 characters of its ID from 'weft members'.")
    private String node = "";

    @Override
    public Integer call() throws InterruptedException {
      ApiClient client = socket.client();
      HostRotations rotations = new HostRotations(client, wait, output, "demoted");
      options.noteMistypedNetworks(client, output);
      RoleView host =
          client.demoteNode(node, resetScope ? options.replacingScope() : options.limits(null));
      String rotated = rotations.rotatesCa() ? rotations.await(host.node()) + "\n" : "";
      output.print(host, () -> describe(host) + rotated);
      return ExitCodes.DONE;
    }
  }

  private static String describe(RoleView host) {
    return "node %s (%s) has the role %s%n"
        .formatted(Listings.shortId(host.node()), host.name(), host.role());
  }
}
