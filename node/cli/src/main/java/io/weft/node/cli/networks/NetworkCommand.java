package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkUpdate;
import io.weft.node.api.view.NetworkView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.NumberConverters;
import io.weft.overlay.registry.BandwidthOptions;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "network",
    description = "Create, change, remove and list overlay networks.",
    subcommands = {
      NetworkCommand.Create.class,
      NetworkCommand.Update.class,
      NetworkCommand.Remove.class
    },
    footer = {"", "Example:", "  weft network create blue --subnet 10.32.0.0/16"})
public final class NetworkCommand extends CommandGroup {
  private static final String DOCKER_INTERFACES_HELP =
      "How Docker containers reach the outside: hidden (through a router on docker_gwbridge) or one (through Weft's gateway).";

  static final class Limits {
    @Option(
        names = "--ingress-bandwidth",
        paramLabel = "RATE",
        description = "Default limit on what each endpoint receives, such as 10mbit, or unlimited.")
    @Nullable String ingress;

    @Option(
        names = "--egress-bandwidth",
        paramLabel = "RATE",
        description = "Default limit on what each endpoint sends.")
    @Nullable String egress;
  }

  @Command(
      name = "create",
      description = "Create a network; omitted settings are chosen automatically.",
      footer = {"", "Example:", "  weft network create blue --subnet 10.32.0.0/16 --host-block 24"})
  static final class Create extends AgentCall<NetworkView> {
    @Parameters(paramLabel = "NAME", description = "Network name.")
    private String name = "";

    @Option(names = "--subnet", paramLabel = "CIDR", description = "IPv4 subnet.")
    private @Nullable String subnet;

    @Option(names = "--subnet6", paramLabel = "CIDR", description = "IPv6 subnet.")
    private @Nullable String subnet6;

    @Option(names = "--vni", paramLabel = "N", description = "VXLAN network identifier.")
    private @Nullable Integer vni;

    @Option(
        names = "--mtu",
        paramLabel = "BYTES",
        converter = NumberConverters.Bytes.class,
        description = "Endpoint MTU.")
    private @Nullable Integer mtu;

    @Option(
        names = "--host-block",
        paramLabel = "LEN",
        converter = NumberConverters.PrefixLength.class,
        description = "Prefix length of the address block that each host leases.")
    private @Nullable Integer hostBlock;

    @Option(
        names = "--reserve",
        paramLabel = "CIDR",
        description =
            "Range of the subnet to reserve for static addresses, usable on any host"
                + " ('weft attach --ip').")
    private @Nullable String reserved;

    @Option(
        names = "--label-services",
        description = "Let weft.service.* labels of its containers define services.")
    private boolean labelServices;

    @Option(
        names = "--docker-interfaces",
        paramLabel = "MODE",
        description = DOCKER_INTERFACES_HELP + " Default: hidden.")
    private @Nullable String dockerInterfaces;

    @Mixin private final Limits limits = new Limits();

    @Option(names = "--internal", description = "Give endpoints no route out of the network.")
    private boolean internal;

    @Option(
        names = "--pool",
        description =
            "Allocate addresses only, for Docker's macvlan and bridge networks (--ipam-driver weft).")
    private boolean pool;

    @Option(
        names = "--from-flannel",
        paramLabel = "FILE",
        description =
            "Take the subnets, block size and VNI from Flannel's net-conf.json; flags override it.")
    private @Nullable Path flannel;

    @Override
    protected NetworkView ask(ApiClient client) {
      if (internal && pool) {
        throw new ApiException(ErrorKind.USAGE, "--internal and --pool are mutually exclusive");
      }
      String kind = internal ? "internal" : pool ? "pool" : null;
      NetworkCreation flags =
          new NetworkCreation(
              name,
              subnet,
              subnet6,
              vni,
              mtu,
              hostBlock,
              reserved,
              kind,
              dockerInterfaces,
              limits.ingress,
              limits.egress);
      if (labelServices && pool) {
        throw new ApiException(
            ErrorKind.REFUSED, "--label-services requires a network that is not a pool");
      }
      NetworkCreation creation =
          flannel == null ? flags : FlannelFile.read(flannel, flags, this::note);
      NetworkView created = client.createNetwork(creation);
      return labelServices
          ? update(client, name, new NetworkUpdate(true, null, null, null, null))
          : created;
    }

    @Override
    protected String text(NetworkView network) {
      return NetworksCommand.table(List.of(network));
    }
  }

  private static NetworkView update(ApiClient client, String name, NetworkUpdate update) {
    return client.call(
        "PATCH", "/v1/networks/" + ApiClient.encoded(name), update, NetworkView.class);
  }

  @Command(
      name = "update",
      description = "Change a network; omitted settings stay as they are.",
      footer = {"", "Example:", "  weft network update blue --docker-interfaces one"})
  static final class Update extends AgentCall<NetworkView> {
    @Parameters(paramLabel = "NAME", description = "Network name.")
    private String name = "";

    @Option(
        names = "--label-services",
        negatable = true,
        description = "Let weft.service.* labels of its containers define services.")
    private @Nullable Boolean labelServices;

    @Option(
        names = "--docker-interfaces",
        paramLabel = "MODE",
        description = DOCKER_INTERFACES_HELP + " Applies to each container when it next starts.")
    private @Nullable String dockerInterfaces;

    @Mixin private final Limits limits = new Limits();

    @Option(
        names = "--internal",
        description =
            "Give endpoints no route out; --internal=false undoes it. The network must have no endpoints.")
    private @Nullable Boolean internal;

    @Override
    protected NetworkView ask(ApiClient client) {
      String kind = internal == null ? null : internal ? "internal" : "overlay";
      NetworkUpdate update =
          new NetworkUpdate(labelServices, dockerInterfaces, kind, limits.ingress, limits.egress);
      if (update.setsNothing()) {
        throw new ApiException(
            ErrorKind.USAGE,
            "nothing to change: pass --docker-interfaces, --ingress-bandwidth, --egress-bandwidth, --internal or --[no-]label-services");
      }
      return update(client, name, update);
    }

    @Override
    protected String text(NetworkView network) {
      StringBuilder text = new StringBuilder();
      if (labelServices != null) {
        text.append(
            "label services are %s in network %s\n"
                .formatted(network.labelServices() ? "on" : "off", network.name()));
      }
      if (dockerInterfaces != null) {
        text.append(
            "docker-interfaces is %s in network %s; it applies to each container when it next starts\n"
                .formatted(dockerInterfaces, network.name()));
      }
      if (internal != null) {
        text.append(
            "network %s is %s\n".formatted(network.name(), internal ? "internal" : "not internal"));
      }
      BandwidthOptions.parse(limits.ingress, limits.egress)
          .texts()
          .forEach(
              (key, rate) -> text.append("%s is %s in network %s\n".formatted(key, rate, name)));
      return text.toString();
    }
  }

  @Command(
      name = "rm",
      description = {
        "Remove a network that has no endpoints.",
        "Also removes its policies, services, routes, DNS records and identities."
      },
      footer = {"", "Example:", "  weft network rm blue"})
  static final class Remove extends AgentCall<NetworkView> {
    @Parameters(paramLabel = "NAME", description = "Network name.")
    private String name = "";

    @Option(
        names = "--force",
        description = "Ignore hosts that do not respond; their endpoints stay until detached.")
    private boolean force;

    @Override
    protected NetworkView ask(ApiClient client) {
      return force
          ? client.call(
              "DELETE",
              "/v1/networks/" + ApiClient.encoded(name) + "?force=true",
              null,
              NetworkView.class)
          : client.removeNetwork(name);
    }

    @Override
    protected String text(NetworkView network) {
      return "network " + network.name() + " is removed\n";
    }
  }
}
