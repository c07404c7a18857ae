package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MembershipView;
import io.weft.node.bootstrap.Bootstrap;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.config.InputFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weft join}. */
@Command(
    name = "join",
    description = {
      "Join this host to an existing cluster.",
      "Initializes the data directory, saves --set values there and exits. Then run 'weft agent'."
    },
    footer = {"", "Example:", "  weft join 10.0.0.1:7940 --token TOKEN"})
final class JoinCommand implements Callable<Integer> {
  private static final int MAX_TOKEN_KIB = 4;

  @Mixin private final ConfigOption config = new ConfigOption();
  @Mixin private final OutputOption output = new OutputOption();
  private final Bootstrap bootstrap;

  @Parameters(
      arity = "1..*",
      paramLabel = "ADDR",
      description = "Address of a cluster node; multiple addresses are tried in order.")
  private List<String> seeds = List.of();

  @Option(
      names = "--token",
      paramLabel = "T",
      description = "Join token from 'weft token create'; can also be set with WEFT_TOKEN.")
  private @Nullable String token;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Read the token from a file or /dev/stdin, keeping it out of the process list.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--renew",
      description =
          "Keep this host's identity and data, and get a new certificate. Stop the agent first.")
  private boolean renew;

  JoinCommand(Bootstrap bootstrap) {
    this.bootstrap = bootstrap;
  }

  @Override
  public Integer call() throws Exception {
    MembershipView made =
        renew
            ? HostBootstrap.renew(config.file(), config.overrides(), seeds, token())
            : bootstrap.join(config.file(), config.overrides(), seeds, token());
    String address = config.addressLine();
    output.print(made, () -> text(made, "is a node of") + address);
    config.warnOfUnusedOverrides(output);
    return ExitCodes.DONE;
  }

  private String token() {
    if (tokenFile != null) {
      if (token != null) {
        throw new ApiException(ErrorKind.USAGE, "--token and --token-file are mutually exclusive");
      }
      return InputFiles.read(tokenFile, MAX_TOKEN_KIB);
    }
    if (token != null) {
      // 0.1.0 accepted "--token @FILE", and no token starts with '@'.
      return token.startsWith("@")
          ? InputFiles.read(Path.of(token.substring(1)), MAX_TOKEN_KIB)
          : token;
    }
    String variable = System.getenv("WEFT_TOKEN");
    if (variable == null) {
      throw new ApiException(
          ErrorKind.USAGE, "a join token is required: use --token, --token-file or WEFT_TOKEN");
    }
    return variable;
  }

  static String text(MembershipView made, String verb) {
    return "node "
        + QueryCommands.shortId(made.node())
        + " "
        + verb
        + " cluster "
        + made.cluster()
        + "; its data is in "
        + made.dataDir()
        + "; run 'weft agent' now\n";
  }
}
