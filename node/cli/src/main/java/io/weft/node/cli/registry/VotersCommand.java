package io.weft.node.cli.registry;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersRequest;
import io.weft.node.api.view.VotersView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "voters",
    aliases = "voter",
    description = {
      "Show the registry's voters.",
      "By default the cluster selects 1 voter for 1-2 admins, 3 for 3-6 and 5 for 7 or more,",
      "spread across the host labels 'region' and 'zone'."
    },
    subcommands = {VotersCommand.Pin.class, VotersCommand.Automatic.class},
    footer = {"", "Examples:", "  weft voters", "  weft voters set h1 h2 h3"})
public final class VotersCommand extends AgentCall<VotersView> {
  @Mixin final ListOptions list = new ListOptions(ResourceType.VOTER);

  @Override
  protected VotersView ask(ApiClient client) {
    return client.voters();
  }

  @Override
  protected String text(VotersView answer) {
    Table table = new Table("HOST", "ROLE", "MATCH-INDEX", "REACHABLE");
    for (VoterView v : answer.voters()) {
      table.row(host(v.id()), v.role(), v.matchIndex() < 0 ? null : v.matchIndex(), v.reachable());
    }
    String leader = answer.leader();
    return table.format()
        + (answer.term() == null ? "" : "term " + answer.term() + ", ")
        + "leader "
        + (leader == null ? "none known" : host(leader))
        + "\n"
        + policy(answer.policy(), this::host);
  }

  private static String policy(VoterPolicyView policy, UnaryOperator<String> host) {
    Integer count = policy.count();
    return policy.pinned().isEmpty()
        ? "chosen by the cluster%s; a failed voter is replaced after %d s%n"
            .formatted(
                count == null ? "" : ", " + count + " once there are enough hosts",
                policy.replaceAfterMillis() / 1000)
        : "set manually: %s%n"
            .formatted(policy.pinned().stream().map(host).collect(Collectors.joining(", ")));
  }

  @Command(
      name = "set",
      description = {
        "Select the voters manually.",
        "Voters change one at a time. A voter is replaced if it leaves the cluster, but not if it",
        "fails. Use 'weft voters auto' to return to automatic selection."
      },
      footer = {"", "Example:", "  weft voters set h1 h2 h3"})
  static final class Pin extends AgentCall<VoterPolicyView> {
    @Parameters(
        paramLabel = "HOST",
        arity = "1..*",
        description = "1, 3, 5 or 7 hosts, by name or id.")
    private List<String> hosts = List.of();

    @Override
    protected VoterPolicyView ask(ApiClient client) {
      return client.setVoters(new VotersRequest(hosts, null, null));
    }

    @Override
    protected String text(VoterPolicyView answer) {
      return policy(answer, this::host);
    }
  }

  @Command(
      name = "auto",
      description = "Let the cluster select the voters.",
      footer = {"", "Example:", "  weft voters auto --count 5 --replace-after 30m"})
  static final class Automatic extends AgentCall<VoterPolicyView> {
    @Option(
        names = "--count",
        paramLabel = "N",
        description =
            "Number of voters, given enough hosts: 1, 3, 5 or 7 (default: based on cluster size).")
    private @Nullable Integer count;

    @Option(
        names = "--replace-after",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description = "Replace a failed voter after this time (default: 10m).")
    private @Nullable Duration replaceAfter;

    @Override
    protected VoterPolicyView ask(ApiClient client) {
      Duration after = replaceAfter;
      return client.setVoters(
          new VotersRequest(List.of(), count, after == null ? null : after.toMillis()));
    }

    @Override
    protected String text(VoterPolicyView answer) {
      return policy(answer, this::host);
    }
  }
}
