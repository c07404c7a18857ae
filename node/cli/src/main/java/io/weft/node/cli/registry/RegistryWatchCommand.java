package io.weft.node.cli.registry;

import io.weft.node.api.ApiClient;
import io.weft.node.api.Json;
import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.HostView;
import io.weft.node.api.view.IdentityView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.RegistryChangeView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryEntryView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Listings;
import io.weft.node.table.Table;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description = {
      "Show networks, leases, policies and hosts, then stream each change exactly once.",
      "If the history has expired, the watch restarts from a snapshot (reset).",
      "Each registry log entry is one line with -o json and one document with -o yaml."
    },
    footer = {"", "Example:", "  weft registry watch --after 4711 -o json"})
public final class RegistryWatchCommand implements Callable<Integer> {
  /** The long-poll timeout. */
  private static final int WAIT_SECONDS = 30;

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--after",
      paramLabel = "INDEX",
      defaultValue = "0",
      description = "Resume after this index (default: start from a snapshot).")
  private long after;

  @Override
  public Integer call() {
    ApiClient client = socket.client();
    PrintWriter out = output.out();
    long known = after;
    while (!out.checkError()) {
      RegistryChangesView changes = client.registryChanges(known, WAIT_SECONDS);
      changes.entries().forEach(entry -> print(out, entry));
      known = changes.index();
    }
    return ExitCodes.DONE;
  }

  private void print(PrintWriter out, RegistryEntryView entry) {
    switch (output.format()) {
      case json -> out.println(Json.line(entry));
      case yaml -> out.print("---\n" + OutputOption.yaml(entry));
      case table -> {
        String head = entry.index() + "  " + entry.time() + "  ";
        if (entry.reset()) {
          out.println(head + "snapshot:");
        }
        entry.changes().forEach(change -> out.println(Table.printable(head + line(change))));
      }
    }
    out.flush();
  }

  static String line(RegistryChangeView change) {
    NetworkView network = change.network();
    if (network != null) {
      return "network %s  %s, vni %d".formatted(network.name(), network.subnet(), network.vni());
    }
    LeaseView lease = change.lease();
    if (lease != null) {
      return "lease %s  %s, %s by %s, fence %d"
          .formatted(
              lease.block(),
              lease.network(),
              lease.state(),
              Listings.shortId(lease.holder()),
              lease.fence());
    }
    PolicyView policy = change.policy();
    if (policy != null) {
      return "policy %s  %s".formatted(policy.name(), policy.network());
    }
    ServiceView service = change.service();
    if (service != null) {
      return "service %s  %s  %s".formatted(service.name(), service.network(), service.ip());
    }
    DnsRecordView dns = change.dns();
    if (dns != null) {
      return "dns %s  %s".formatted(dns.id(), Table.printable(String.join(", ", dns.values())));
    }
    IdentityView identity = change.identity();
    if (identity != null) {
      return "identity %s  %s".formatted(identity.name(), identity.network());
    }
    HostView host = change.host();
    return host != null
        ? "host %s  %s, %s".formatted(host.name(), Listings.shortId(host.id()), host.state())
        : "%s %s  is gone".formatted(change.kind(), change.id());
  }
}
