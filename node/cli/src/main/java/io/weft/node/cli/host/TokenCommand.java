package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TokenView;
import io.weft.node.api.view.TokensView;
import io.weft.node.api.view.WorkerLimits;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.RegistryCall;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "token",
    aliases = "tokens",
    description = "Manage join tokens.",
    subcommands = {TokenCommand.Create.class, TokenCommand.Ls.class, TokenCommand.Revoke.class},
    footer = {"", "Example:", "  weft token create --ttl 1h --uses 3"})
public final class TokenCommand extends CommandGroup {
  @Command(
      name = "create",
      description = "Create a join token. It is shown only once.",
      footer = {
        "",
        "Example:",
        "  weft token create --ttl 1h --uses 3",
        "  weft token create --role worker --network shop"
      })
  static final class Create extends AgentCall<TokenView> {
    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        defaultValue = "1h",
        converter = DurationConverter.class,
        description = "Token lifetime (default: ${DEFAULT-VALUE}).")
    private Duration ttl = Duration.ofHours(1);

    @Option(
        names = "--uses",
        paramLabel = "N",
        defaultValue = "1",
        description = "Number of nodes that can join with the token (default: ${DEFAULT-VALUE}).")
    private int uses = 1;

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description = "admin or worker (default: admin, or worker if any limit is set).")
    private @Nullable String role;

    @Option(
        names = "--ephemeral",
        paramLabel = "DURATION",
        arity = "0..1",
        fallbackValue = "10m",
        converter = DurationConverter.class,
        description = "Remove the worker after this absence (10m without a value).")
    private @Nullable Duration ephemeral;

    @Mixin private final LimitOptions options = new LimitOptions();

    @Override
    protected TokenView ask(ApiClient client) {
      options.noteMistypedNetworks(client, output);
      WorkerLimits limits = options.limits(ephemeral);
      return client.createToken(
          new TokenRequest(
              ttl.toMillis(), uses, role, limits.equals(WorkerLimits.UNSET) ? null : limits));
    }

    /** Only the token, for {@code T=$(weft token create)}. */
    @Override
    protected String text(TokenView token) {
      return token.token() + "\n";
    }
  }

  @Command(
      name = "ls",
      description = "List join tokens, without their secrets.",
      footer = {"", "Example:", "  weft token ls"})
  static final class Ls extends RegistryCall<TokensView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.TOKEN);

    @Override
    protected TokensView read(ApiClient client) {
      return client.tokens();
    }

    @Override
    protected String text(TokensView answer) {
      Table table = new Table("ID", "STATE", "USED", "EXPIRES", "ROLE");
      answer
          .tokens()
          .forEach(t ->
              table.row(
                  t.id(), t.state(), t.usedBy().size() + "/" + t.uses(), t.expires(), t.role()));
      return table.format();
    }
  }

  @Command(
      name = "revoke",
      description = "Revoke a join token. Hosts that joined with it stay in the cluster.",
      footer = {"", "Example:", "  weft token revoke k5xw2mfqzd"})
  static final class Revoke extends AgentCall<TokenStatusView> {
    @Parameters(paramLabel = "ID", description = "ID from 'weft token ls', or the whole token.")
    private String token = "";

    @Override
    protected TokenStatusView ask(ApiClient client) {
      return client.revokeToken(token.strip().toLowerCase(Locale.ROOT).split("\\.", 2)[0]);
    }

    @Override
    protected String text(TokenStatusView revoked) {
      return "token " + revoked.id() + " is revoked\n";
    }
  }
}
