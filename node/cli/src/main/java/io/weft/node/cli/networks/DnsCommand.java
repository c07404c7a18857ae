package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.DnsRecordsView;
import io.weft.node.api.view.DnsRequest;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.EffectReport;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.RegistryCall;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import io.weft.overlay.registry.ResourceId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dns",
    aliases = {"record", "records"},
    description = "Manage custom DNS records and forwarded zones.",
    subcommands = {
      DnsCommand.Add.class,
      DnsCommand.Forward.class,
      DnsCommand.Rm.class,
      DnsCommand.Ls.class
    },
    footer = {"", "Example:", "  weft dns add blue db.example A 192.168.10.5"})
public final class DnsCommand extends CommandGroup {
  private static String table(DnsRecordsView view) {
    Table table = new Table("NETWORK", "NAME", "TYPE", "VALUE");
    for (DnsRecordView set : view.records()) {
      set.values().forEach(value -> table.row(set.network(), set.name(), set.type(), value));
    }
    return table.format();
  }

  abstract static class Change extends AgentCall<DnsRecordsView> {
    @Parameters(index = "0", paramLabel = "NETWORK", description = "Network name.")
    String network = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the record or zone.")
    String name = "";

    DnsRecordsView send(
        ApiClient client, String action, @Nullable String type, List<String> values) {
      DnsRequest request = new DnsRequest(action, network, name, type, values);
      return client.call("POST", "/v1/records", request, DnsRecordsView.class);
    }

    @Override
    protected String text(DnsRecordsView view) {
      return view.records().isEmpty() ? "removed " + name + "\n" : table(view);
    }
  }

  @Command(
      name = "add",
      description = "Add records to a name or wildcard.",
      footer = {
        "",
        "Example:",
        "  weft dns add blue '*.apps.example' CNAME web",
        "  weft dns add blue redis SCOPE host"
      })
  static final class Add extends Change {
    @Parameters(
        index = "2",
        paramLabel = "TYPE",
        description =
            "A, AAAA, CNAME, SRV, TXT, MX, PTR, NS, SOA, CAA, NAPTR, RR (any other type) or SCOPE.")
    private String type = "";

    @Parameters(
        index = "3..*",
        arity = "1..*",
        paramLabel = "VALUE",
        description =
            "An address, name or text per record. For SRV: TARGET:PORT or 'PRIORITY WEIGHT PORT TARGET'. For RR: 'CODE HEX'. For SCOPE: host or cluster. Otherwise the fields of a zone file, in quotes.")
    private List<String> values = new ArrayList<>();

    @Option(names = "--replace", description = "Replace the name's records of this type.")
    private boolean replace;

    @Override
    protected DnsRecordsView ask(ApiClient client) {
      DnsRecordsView view = send(client, replace ? "set" : "add", type, values);
      EffectReport.fetch(
          client,
          view.records().stream()
              .filter(set -> set.type().equalsIgnoreCase(type))
              .map(set -> new ResourceId(ResourceId.Kind.DNS, set.id()))
              .toList(),
          this::note);
      return view;
    }
  }

  @Command(
      name = "forward",
      description = "Set the DNS servers that resolve a zone.",
      footer = {"", "Example:", "  weft dns forward blue corp.example 192.168.10.53"})
  static final class Forward extends Change {
    @Parameters(
        index = "2..*",
        arity = "1..*",
        paramLabel = "SERVER",
        description =
            "Up to three of IP, IP:PORT or [IPV6]:PORT; 'default' for the usual servers; 'none' to block the zone.")
    private List<String> servers = new ArrayList<>();

    @Override
    protected DnsRecordsView ask(ApiClient client) {
      return send(client, "set", "FORWARD", servers);
    }
  }

  @Command(
      name = "rm",
      description = "Remove records, or stop forwarding a zone.",
      footer = {"", "Example:", "  weft dns rm blue db.example A 192.168.10.5"})
  static final class Rm extends Change {
    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "TYPE",
        description = "A record type, FORWARD or SCOPE (default: all).")
    private @Nullable String type;

    @Parameters(index = "3..*", paramLabel = "VALUE", description = "Values (default: all).")
    private List<String> values = new ArrayList<>();

    @Override
    protected DnsRecordsView ask(ApiClient client) {
      return send(client, "remove", type, values);
    }
  }

  @Command(
      name = "ls",
      description = "List custom records and forwarded zones.",
      footer = {"", "Example:", "  weft dns ls blue"})
  static final class Ls extends RegistryCall<DnsRecordsView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.RECORD);

    @Parameters(arity = "0..1", paramLabel = "NETWORK", description = "Network (default: all).")
    private @Nullable String network;

    @Override
    protected DnsRecordsView read(ApiClient client) {
      String query = network == null ? "" : "&network=" + ApiClient.encoded(network);
      return client.get("/v1/records?local=" + isLocal() + query, DnsRecordsView.class);
    }

    @Override
    protected String text(DnsRecordsView view) {
      return table(view);
    }
  }
}
