package io.weft.node.cli.identities;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.IdentitiesView;
import io.weft.node.api.view.IdentityRequest;
import io.weft.node.api.view.IdentityView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.cli.common.EffectReport;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.RegistryCall;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import io.weft.overlay.input.Durations;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.WorkloadIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "identity",
    aliases = "identities",
    description = "Manage workload identities, for mutual TLS between containers.",
    subcommands = {
      IdentityCommand.Create.class,
      IdentityCommand.Remove.class,
      IdentityCommand.Ls.class
    },
    footer = {"", "Example:", IdentityCommand.EXAMPLE})
public final class IdentityCommand extends CommandGroup {
  static final String EXAMPLE =
      "  weft identity create web --network blue --select app=web --host role=admin";

  private static String table(List<IdentityView> identities) {
    Table table =
        new Table("NAME", "SPIFFE ID", "NETWORK", "SELECTOR", "HOSTS", "LIFETIME", "FILES");
    for (IdentityView identity : identities) {
      table.row(
          identity.name(),
          identity.spiffeId(),
          identity.network(),
          new LabelSelector(identity.selector()).toString(),
          identity.hosts().stream()
              .map(host -> identity.lapsedHosts().contains(host) ? host + "(lapsed)" : host)
              .collect(Collectors.joining(",")),
          Durations.format(identity.lifetimeMillis()),
          identity.files());
    }
    return table.format();
  }

  @Command(
      name = "create",
      description = {
        "Declare a workload identity.",
        "Endpoints that match --select and run on a named host get its SPIFFE certificate."
      },
      footer = {
        "",
        "Example:",
        EXAMPLE,
        "  weft identity create db --network blue --select app=db --host h2 --files 999"
      })
  static final class Create extends AgentCall<IdentityView> {
    @Parameters(
        paramLabel = "NAME",
        description = "Identity name: the path of its SPIFFE ID, and its common name.")
    private String name = "";

    @Option(
        names = "--network",
        paramLabel = "NAME",
        required = true,
        description = "Network name.")
    private String network = "";

    @Option(
        names = "--select",
        paramLabel = "KEY=VALUE",
        split = ",",
        required = true,
        description = "Select the endpoints that have all these labels.")
    private Map<String, String> selector = new TreeMap<>();

    @Option(
        names = "--host",
        paramLabel = "HOST",
        split = ",",
        required = true,
        description =
            "A host that may run it: a name, at least 12 digits of an ID, or role=admin for all admins; may be repeated.")
    private List<String> hosts = new ArrayList<>();

    @Option(
        names = "--lifetime",
        paramLabel = "TIME",
        converter = DurationConverter.class,
        description = "Lifetime of each certificate, from 10s to 7d (default: 24h).")
    private @Nullable Duration lifetime;

    @Option(
        names = "--files",
        paramLabel = "UID[:GID]",
        description =
            "Also write PEM files with this owner, in /run/weft/identities/NAME on each named host.")
    private @Nullable String files;

    @Option(
        names = "--replace",
        description = "Replace an identity of this name; omitted flags return to their defaults.")
    private boolean replace;

    @Override
    protected IdentityView ask(ApiClient client) {
      Long millis = lifetime == null ? null : lifetime.toMillis();
      var request =
          new IdentityRequest(
              name, network, new TreeMap<>(selector), hosts, millis, files, replace);
      IdentityView created = client.call("POST", "/v1/identities", request, IdentityView.class);
      EffectReport.fetch(client, List.of(WorkloadIdentity.id(created.name())), this::note);
      return created;
    }

    @Override
    protected String text(IdentityView identity) {
      return table(List.of(identity));
    }
  }

  @Command(
      name = "rm",
      description = {"Remove an identity.", "Its certificates stay valid until they expire."},
      footer = {"", "Example:", "  weft identity rm web"})
  static final class Remove extends AgentCall<IdentityView> {
    @Parameters(paramLabel = "NAME", description = "Identity name.")
    private String name = "";

    @Override
    protected IdentityView ask(ApiClient client) {
      return client.call(
          "DELETE", "/v1/identities/" + ApiClient.encoded(name), null, IdentityView.class);
    }

    @Override
    protected String text(IdentityView identity) {
      return "identity %s is removed; its certificates stay valid until they expire\n"
          .formatted(identity.name());
    }
  }

  @Command(
      name = "ls",
      description = {
        "List identities.",
        "A host is marked as lapsed if it has left, or its scope now excludes the network."
      },
      footer = {"", "Example:", "  weft identity ls"})
  static final class Ls extends RegistryCall<IdentitiesView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.IDENTITY);

    @Override
    protected IdentitiesView read(ApiClient client) {
      return client.get("/v1/identities?local=" + isLocal(), IdentitiesView.class);
    }

    @Override
    protected String text(IdentitiesView view) {
      return table(view.identities());
    }
  }
}
