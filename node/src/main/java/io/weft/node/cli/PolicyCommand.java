package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.RemovedPolicyView;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code weft policy apply|ls|rm}. */
@Command(
    name = "policy",
    aliases = "policies",
    description = "Manage network policies.",
    subcommands = {PolicyCommand.Apply.class, PolicyCommand.Ls.class, PolicyCommand.Remove.class},
    footer = {"", "Example:", "  weft policy apply db.yaml"})
final class PolicyCommand extends CommandGroup {
  /** A row for each rule. */
  private static String table(List<PolicyView> policies) {
    Table table = new Table("NAME", "NETWORK", "SELECT", "FROM", "PORTS");
    for (PolicyView policy : policies) {
      String select = endpoints(policy.select());
      if (policy.allow().isEmpty()) {
        table.row(policy.name(), policy.network(), select, "nobody", null);
      }
      for (PolicyRuleView rule : policy.allow()) {
        String from =
            rule.from() != null
                ? endpoints(rule.from())
                : Objects.requireNonNullElse(rule.cidr(), "anybody");
        String ports = rule.ports() == null ? "all" : String.join(",", rule.ports());
        table.row(policy.name(), policy.network(), select, from, ports);
      }
    }
    return table.format();
  }

  private static String endpoints(SortedMap<String, String> labels) {
    return labels.isEmpty()
        ? "all endpoints"
        : labels.entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(","));
  }

  @Command(
      name = "apply",
      description = {
        "Create or replace a policy.",
        "Selected endpoints accept only replies and traffic that a policy allows."
      },
      footer = {
        "",
        "Example:",
        "  weft policy apply db.yaml",
        "",
        "with db.yaml:",
        "  name: db",
        "  network: blue",
        "  select: {app: db}",
        "  allow:",
        "    - {from: {app: web}, ports: [tcp/5432, icmp]}",
        "    - {cidr: 10.32.9.0/24, ports: [tcp/8000-8100]}"
      })
  static final class Apply extends AgentCall<PolicyView> {
    @Parameters(paramLabel = "FILE", description = "Policy file in YAML.")
    private Path file = Path.of("");

    @Override
    PolicyView ask(ApiClient client) {
      return client.applyPolicy(PolicyFile.read(file));
    }

    @Override
    String text(PolicyView policy) {
      return table(List.of(policy));
    }
  }

  @Command(
      name = "ls",
      description = "List the policies.",
      footer = {"", "Example:", "  weft policy ls"})
  static final class Ls extends RegistryCall<PoliciesView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.POLICY);

    @Override
    PoliciesView read(ApiClient client) {
      return client.policies();
    }

    @Override
    String text(PoliciesView answer) {
      return table(answer.policies());
    }
  }

  @Command(
      name = "rm",
      description =
          "Remove a policy. Endpoints that no other policy selects accept all traffic again.",
      footer = {"", "Example:", "  weft policy rm db"})
  static final class Remove extends AgentCall<RemovedPolicyView> {
    @Parameters(paramLabel = "NAME", description = "Policy name.")
    private String name = "";

    @Override
    RemovedPolicyView ask(ApiClient client) {
      return client.removePolicy(name);
    }

    @Override
    String text(RemovedPolicyView policy) {
      return "policy " + policy.name() + " is removed\n";
    }
  }
}
