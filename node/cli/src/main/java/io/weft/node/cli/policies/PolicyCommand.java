package io.weft.node.cli.policies;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyVerdictView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.RemovedPolicyView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.RegistryCall;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.input.PolicyViews;
import io.weft.node.table.PolicyRow;
import io.weft.node.table.Table;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "policy",
    aliases = "policies",
    description = "Manage network policies.",
    subcommands = {
      PolicyApplyCommand.class,
      PolicyCommand.Ls.class,
      PolicyCommand.Remove.class,
      PolicyCommand.Explain.class,
      ReachCommand.class,
      PolicySuggestCommand.class
    },
    footer = {"", "Example:", "  weft policy apply db.yaml"})
public final class PolicyCommand extends CommandGroup {
  private static final int COLUMNS = 120;

  static String table(List<PolicyView> policies, Map<String, Long> denied) {
    Table table = new Table("NAME", "NETWORK", "SELECT", "FROM", "PORTS", "TO", "DENIED");
    for (PolicyView view : policies) {
      for (PolicyRow r : PolicyRow.of(PolicyViews.policy(view), denied)) {
        table.row(r.name(), r.network(), r.select(), r.from(), r.ports(), r.to(), r.denied());
      }
    }
    return table.format(COLUMNS);
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  @Command(
      name = "explain",
      description = {
        "Show whether policy allows a connection, and which rule decides.",
        "Exits 1 if it is denied."
      },
      footer = {"", "Example:", "  weft policy explain web db tcp/5432"})
  static final class Explain extends AgentCall<PolicyVerdictView> {
    @Parameters(
        index = "0",
        paramLabel = "FROM",
        description = "Source: an endpoint's name or ID, a service, an address, or host.")
    private String from = "";

    @Parameters(
        index = "1",
        paramLabel = "TO",
        description = "Destination, in the same form, or a domain name.")
    private String to = "";

    @Parameters(
        index = "2",
        paramLabel = "PORT",
        description = "Such as tcp/443, udp/53, tcp/http or icmp.")
    private String port = "";

    @Option(
        names = "--network",
        paramLabel = "NAME",
        description = "Look for the endpoints in this network.")
    private @Nullable String network;

    @Override
    protected PolicyVerdictView ask(ApiClient client) {
      return client.get(
          "/v1/policy-verdict?from=%s&to=%s&port=%s"
                  .formatted(encoded(from), encoded(to), encoded(port))
              + (network == null ? "" : "&network=" + encoded(network)),
          PolicyVerdictView.class);
    }

    @Override
    protected String text(PolicyVerdictView verdict) {
      return new Table(
              verdict.allowed() ? "allowed" : "denied",
              verdict.from() + " -> " + verdict.to() + " " + verdict.port())
          .row("egress", verdict.egress())
          .row("ingress", verdict.ingress())
          .format();
    }

    @Override
    protected int exitCode(PolicyVerdictView verdict) {
      return verdict.allowed() ? ExitCodes.DONE : ErrorKind.NOT_FOUND_OR_FALSE.exitCode();
    }
  }

  @Command(
      name = "ls",
      description = "List the policies, with the packets that each has denied on this host.",
      footer = {"", "Example:", "  weft policy ls"})
  static final class Ls extends RegistryCall<PoliciesView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.POLICY);

    @Override
    protected PoliciesView read(ApiClient client) {
      return client.policies();
    }

    @Override
    protected String text(PoliciesView answer) {
      return table(answer.policies(), answer.denied());
    }
  }

  @Command(
      name = "rm",
      description =
          "Remove a policy. Endpoints that no other policy selects accept all traffic again.",
      footer = {"", "Example:", "  weft policy rm db"})
  static final class Remove extends AgentCall<RemovedPolicyView> {
    @Parameters(paramLabel = "NAME", description = "Policy name, or NETWORK/NAME.")
    private String name = "";

    @Option(
        names = "--network",
        paramLabel = "NAME",
        description = "Its network, if several have a policy of this name.")
    private @Nullable String network;

    @Override
    protected RemovedPolicyView ask(ApiClient client) {
      int slash = name.indexOf('/');
      String in = slash > 0 ? name.substring(0, slash) : network;
      return in == null
          ? client.removePolicy(name)
          : client.call(
              "DELETE",
              "/v1/policies/" + encoded(name.substring(slash + 1)) + "?network=" + encoded(in),
              null,
              RemovedPolicyView.class);
    }

    @Override
    protected String text(RemovedPolicyView policy) {
      return "policy " + policy.name() + " is removed\n";
    }
  }
}
