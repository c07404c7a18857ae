package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.table.Listings;
import io.weft.overlay.registry.PolicyLabels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "attach",
    description = {
      "Attach a network namespace to an overlay network.",
      "Without --netns or --pid, attaches the current namespace."
    },
    footer = {"", "Example:", "  weft attach blue --netns web1 --name web1 --label app=web"})
public final class AttachCommand extends AgentCall<EndpointView> {
  @Parameters(paramLabel = "NETWORK", description = "Network name.")
  private String network = "";

  @ArgGroup(exclusive = true)
  private Target target = new Target();

  @Option(
      names = "--ip",
      paramLabel = "ADDRESS",
      description = "Address to assign (default: the next free address).")
  private @Nullable String ip;

  @Option(
      names = "--service",
      paramLabel = "NAME",
      description = "Use this service's address (see 'weft service create').")
  private @Nullable String service;

  @Option(names = "--name", paramLabel = "NAME", description = "Endpoint name.")
  private @Nullable String name;

  @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Label; may be repeated.")
  private Map<String, String> labels = new TreeMap<>();

  @Option(
      names = "--ifname",
      paramLabel = "NAME",
      description = "The interface inside the namespace (default: weft0, or the next free).")
  private @Nullable String ifname;

  @Option(
      names = "--alias",
      paramLabel = "NAME",
      description = "Additional DNS name; may be repeated.")
  private @Nullable List<String> aliases;

  @Option(names = "--dns", description = "Serve DNS at 127.0.0.11 in the namespace.")
  private @Nullable Boolean dns;

  @Option(
      names = "--default-route",
      description = "Add a default route for outbound traffic, masqueraded as this host.")
  private @Nullable Boolean defaultRoute;

  @Option(
      names = "--allow-address",
      paramLabel = "CIDR",
      split = ",",
      description =
          "Let the endpoint also use these addresses, such as a floating IP; may be repeated.")
  private @Nullable List<String> allowedAddresses;

  @Option(
      names = "--port",
      paramLabel = "NAME=PORT",
      description = "Name a port for policies, as in http=tcp/8080; may be repeated.")
  private Map<String, String> ports = new TreeMap<>();

  static final class Target {
    @Option(
        names = "--netns",
        paramLabel = "NAME",
        description = "Name of a namespace in /run/netns, or a path to one.")
    private @Nullable String netns;

    @Option(names = "--pid", paramLabel = "P", description = "Use the namespace of this process.")
    private @Nullable Long pid;

    Path path() {
      String name = netns;
      Path path;
      if (name != null) {
        path = name.contains("/") ? Path.of(name) : Path.of("/run/netns", name);
      } else {
        // The agent opens the path, so "self" would be the agent itself.
        long process = pid == null ? ProcessHandle.current().pid() : pid;
        path = Path.of("/proc", Long.toString(process), "ns", "net");
      }
      if (!Files.exists(path)) {
        throw new ApiException(
            ErrorKind.NOT_FOUND_OR_FALSE,
            name != null
                ? "there is no network namespace " + path + ": create it with 'ip netns add'"
                : "there is no process " + pid);
      }
      return path.toAbsolutePath();
    }
  }

  @Override
  protected EndpointView ask(ApiClient client) {
    return client.attach(
        new AttachRequest(
            network,
            target.path().toString(),
            address(client),
            name,
            allLabels(),
            ifname,
            aliases,
            dns,
            defaultRoute,
            allowedAddresses));
  }

  private SortedMap<String, String> allLabels() {
    SortedMap<String, String> all = new TreeMap<>(labels);
    try {
      ports.forEach((port, number) ->
          all.put(PolicyLabels.PORT + port, PolicyLabels.port(port, number).toString()));
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "--port: " + e.getMessage(), e);
    }
    return all;
  }

  private @Nullable String address(ApiClient client) {
    if (service == null) {
      return ip;
    }
    if (ip != null) {
      throw new ApiException(ErrorKind.USAGE, "--ip and --service cannot be used together");
    }
    return client.services().services().stream()
        .filter(s -> s.name().equals(service) && s.network().equals(network))
        .map(ServiceView::ip)
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                "network '%s' has no service '%s'; list services with 'weft service ls'"
                    .formatted(network, service)));
  }

  @Override
  protected String text(EndpointView endpoint) {
    return Listings.endpoints(List.of(endpoint), this::host);
  }
}
