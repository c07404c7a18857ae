package io.weft.node.cli.policies;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.cli.common.EffectReport;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.input.InputFiles;
import io.weft.node.input.PolicyViews;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.ResourceId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "apply",
    description = {
      "Create or replace policies, in Weft's format or as Kubernetes NetworkPolicy.",
      "Selected endpoints pass only replies and traffic that a policy allows."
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
      "    - {cidr: 10.32.9.0/24, ports: [tcp/8000-8100]}",
      "  egress:",
      "    - {domain: backup.example.com, ports: [tcp/443]}"
    })
final class PolicyApplyCommand implements Callable<Integer> {
  private static final int MAX_KIB = 16_384;

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final EffectReport.Matches matches = new EffectReport.Matches();
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(
      paramLabel = "FILE",
      description = "YAML or JSON with one or more documents; - for standard input.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      description = "The same as FILE, as in kubectl.")
  private List<Path> moreFiles = new ArrayList<>();

  @Option(
      names = "--network",
      paramLabel = "NAME",
      description = "Apply to this network (default: each policy's network or namespace).")
  private @Nullable String network;

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "Skip each NetworkPolicy that names another namespace.")
  private @Nullable String namespace;

  @Option(
      names = "--audit",
      description = "Enforce nothing; 'weft flows --audit' shows what the policies would deny.")
  private boolean audit;

  @Override
  public Integer call() {
    List<PolicyView> policies = read().stream().map(p -> audit ? p.withAudit(true) : p).toList();
    ApiClient client = socket.client();
    if (policies.size() > 1 || policies.getFirst().spec() != null) {
      requireNetworks(client, policies);
    }
    List<PolicyView> applied = PolicyUpload.apply(client, policies);
    output.print(
        applied.size() == 1 ? applied.getFirst() : Map.of("policies", applied),
        () -> PolicyCommand.table(applied, Map.of()));
    EffectReport.fetch(
        client,
        applied.stream().map(PolicyViews::policy).map(ResourceId::of).toList(),
        matches.wanted(),
        output::note);
    return ExitCodes.DONE;
  }

  /** Reads everything first, so that a mistake in one document applies none. */
  private List<PolicyView> read() {
    Map<String, PolicyView> policies = new LinkedHashMap<>();
    Set<String> skipped = new TreeSet<>();
    Set<String> namespaces = new TreeSet<>();
    List<String> names = new ArrayList<>();
    for (Path file : Stream.concat(files.stream(), moreFiles.stream()).toList()) {
      boolean stdin = file.toString().equals("-");
      names.add(stdin ? InputFiles.STDIN : file.toString());
      for (PolicyView policy :
          PolicyViews.parse(
              names.getLast(),
              stdin ? InputFiles.standardInput(MAX_KIB) : InputFiles.read(file, MAX_KIB),
              network,
              found -> {
                namespaces.add(found);
                return namespace == null || namespace.equals(found);
              },
              skipped::add)) {
        if (!policies
            .computeIfAbsent(policy.network() + "/" + policy.name(), _ -> policy)
            .equals(policy)) {
          throw new ApiException(
              ErrorKind.USAGE,
              "%s: network '%s' gets two different policies named '%s'; rename one"
                  .formatted(names.getLast(), policy.network(), policy.name()));
        }
      }
    }
    checkNamespaces(namespaces);
    if (policies.isEmpty()) {
      throw new ApiException(
          ErrorKind.USAGE,
          names.isEmpty()
              ? "missing FILE: name a policy file, or - for standard input"
              : names.getFirst()
                  + ":1: a policy has the keys name, network, select and allow, or is of kind NetworkPolicy; found none");
    }
    if (!skipped.isEmpty()) {
      output.note(
          "skipped objects that are not policies: " + InputText.escape(String.join(", ", skipped)));
    }
    return List.copyOf(policies.values());
  }

  private void checkNamespaces(Set<String> found) {
    String list = InputText.escape(String.join(", ", found));
    if (namespace != null && !found.isEmpty() && !found.contains(namespace)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "no policy is in the namespace '%s'; choose one of %s"
              .formatted(InputText.escape(namespace), list));
    }
    if (namespace == null && network != null && found.size() > 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--network would merge namespaces, so a policy that opens one would open all; choose one with --namespace: "
              + list);
    }
  }

  private static void requireNetworks(ApiClient client, List<PolicyView> policies) {
    List<String> networks = client.networks().networks().stream().map(NetworkView::name).toList();
    for (PolicyView policy : policies) {
      if (!networks.contains(policy.network())) {
        throw new ApiException(
            ErrorKind.NOT_FOUND_OR_FALSE,
            "policy '%s': %s"
                .formatted(policy.name(), Network.notFound(policy.network(), networks.stream())));
      }
    }
  }
}
