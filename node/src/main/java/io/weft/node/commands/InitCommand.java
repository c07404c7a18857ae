package io.weft.node.commands;

import io.weft.node.api.view.MembershipView;
import io.weft.node.bootstrap.Bootstrap;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "init",
    description = {
      "Create a new cluster with this host as its first node.",
      "Initializes the data directory, saves --set values there and exits. Then run 'weft agent'."
    },
    footer = {"", "Example:", "  weft init --config /etc/weft/weft.yaml"})
public final class InitCommand implements Callable<Integer> {
  @Mixin private final ConfigOption config = new ConfigOption();
  @Mixin private final OutputOption output = new OutputOption();
  private final Bootstrap bootstrap;

  public InitCommand(Bootstrap bootstrap) {
    this.bootstrap = bootstrap;
  }

  @Override
  public Integer call() throws Exception {
    MembershipView made = bootstrap.init(config.file(), config.overrides());
    String address = output.isForPeople() ? config.addressLine() : "";
    output.print(made, () -> JoinCommand.text(made, "is the first node of") + address);
    config.warnOfUnusedOverrides(output);
    return ExitCodes.DONE;
  }
}
