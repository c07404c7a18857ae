package io.weft.node.commands;

import io.weft.node.api.view.MembershipView;
import io.weft.node.bootstrap.Admission;
import io.weft.node.bootstrap.Bootstrap;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.table.Listings;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "join",
    description = {
      "Join this host to an existing cluster.",
      "Initializes the data directory, saves --set values there and exits. Then run 'weft agent'."
    },
    footer = {"", "Example:", "  weft join 10.0.0.1:7940 --token TOKEN"})
public final class JoinCommand implements Callable<Integer> {

  @Mixin private final ConfigOption config = new ConfigOption();
  @Mixin private final OutputOption output = new OutputOption();
  private final Bootstrap bootstrap;

  @Parameters(
      arity = "1..*",
      paramLabel = "ADDR",
      description = "Address of a cluster node; multiple addresses are tried in order.")
  private List<String> seeds = List.of();

  @Mixin private final TokenOption token = new TokenOption();

  @Option(
      names = "--renew",
      description =
          "Keep this host's key and data, and get a new certificate. Stop the agent first.")
  private boolean renew;

  public JoinCommand(Bootstrap bootstrap) {
    this.bootstrap = bootstrap;
  }

  @Override
  public Integer call() throws Exception {
    MembershipView made =
        renew
            ? HostBootstrap.renew(config.file(), config.overrides(), seeds, token.read())
            : join();
    String address = output.isForPeople() ? config.addressLine() : "";
    output.print(made, () -> text(made, "is a node of") + address);
    config.warnOfUnusedOverrides(output);
    return ExitCodes.DONE;
  }

  private MembershipView join() throws IOException {
    Admission admission =
        bootstrap.join(config.file(), config.overrides(), seeds, token.read(), false);
    admission.note().ifPresent(output::note);
    return admission.view();
  }

  static String text(MembershipView made, String verb) {
    return "node "
        + Listings.shortId(made.node())
        + " "
        + verb
        + " cluster "
        + made.cluster()
        + "; its data is in "
        + made.dataDir()
        + "; run 'weft agent' now\n";
  }
}
