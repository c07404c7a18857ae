package io.weft.runtimes.cni;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** One call under netavark's plugin API 1.0.0, which podman 5 uses. */
record NetavarkPlugin(Containers containers, ObjectNode input) {
  private static final String LABEL = "label.";
  private static final int MAX_PORTS = 1024;

  static String run(Containers containers, PluginCall call) {
    try {
      NetavarkPlugin plugin = new NetavarkPlugin(containers, call.json());
      return switch (call.command()) {
        case "create" -> PluginCall.success(plugin.create());
        case "setup" -> {
          String id = plugin.owner().id();
          PodmanSpec spec =
              PodmanSpec.isStored(id)
                  ? PodmanSpec.starting(new Podman(plugin.input), id)
                  : PodmanSpec.NONE;
          yield PluginCall.attached(plugin.setup(call.netns(), spec), spec);
        }
        case "teardown" -> {
          containers.release(plugin.owner(), false);
          yield PluginCall.success(null);
        }
        default -> throw invalid("this agent supports create, setup and teardown");
      };
    } catch (PluginException | ApiException e) {
      return PluginCall.failure(PluginCall.JSON.createObjectNode().put("error", e.getMessage()));
    }
  }

  private JsonNode create() {
    input
        .path("options")
        .propertyNames()
        .forEach(key -> {
          if (!List.of("network", "socket", "resolver").contains(key)
              && !(key.equals("labels") && flag(input, key).orElse(false))
              && !key.startsWith(LABEL)) {
            throw invalid(
                "unknown option '%s'; use network, socket, resolver or label.KEY"
                    .formatted(InputText.excerpt(key)));
          }
        });
    var _ = flag(input, "resolver");

    Network network = network(input);
    List<String> subnets =
        Stream.of(network.subnet(), network.subnet6())
            .filter(Objects::nonNull)
            .map(IpPrefix::toString)
            .toList();
    for (JsonNode given : input.path("subnets")) {
      if (!subnets.contains(given.path("subnet").asString(""))
          || given.hasNonNull("gateway")
          || given.hasNonNull("lease_range")) {
        throw invalid(
            "network %s has the subnets %s; omit --subnet, --gateway and --ip-range"
                .formatted(network.name(), subnets));
      }
    }
    ArrayNode listed = input.putArray("subnets");
    subnets.forEach(subnet -> listed.addObject().put("subnet", subnet));
    // Weft replaces podman's host-local addresses and aardvark-dns.
    input.putObject("ipam_options").put("driver", "none");
    return input
        .put("dns_enabled", false)
        .put("ipv6_enabled", network.subnet6() != null)
        .put(
            "internal",
            input.path("internal").asBoolean(false) || network.kind() == NetworkKind.INTERNAL);
  }

  private static Optional<Boolean> flag(JsonNode config, String option) {
    JsonNode value = config.path("options").path(option);
    if (value.isMissingNode()) {
      return Optional.empty();
    }
    return switch (value.asString("")) {
      case "true" -> Optional.of(true);
      case "false" -> Optional.of(false);
      default -> throw invalid("the option " + option + " must be true or false");
    };
  }

  private JsonNode setup(String netns, PodmanSpec spec) {
    boolean ownDns = !spec.servers().isEmpty();
    boolean resolver = flag(input.path("network"), "resolver").orElse(true);
    JsonNode options = input.path("network_options");

    Network network = network(input.path("network"));
    TreeMap<String, String> labels = new TreeMap<>();
    for (JsonNode source : List.of(input.at("/network/options"), options.path("options"))) {
      source
          .propertyStream()
          .filter(option -> option.getKey().startsWith(LABEL))
          .forEach(option ->
              labels.put(
                  option.getKey().substring(LABEL.length()), option.getValue().asString("")));
    }

    Metadata metadata =
        new Metadata(
            input.path("container_name").asString(""),
            labels,
            PluginCall.texts(options.path("aliases")),
            List.of());
    Containers.Attached attached =
        containers.attach(
            new Containers.Request(
                owner(),
                network,
                netns,
                metadata,
                spec,
                PluginCall.texts(options.path("static_ips")),
                options.path("static_mac").asString(""),
                resolver,
                !input.at("/network/internal").asBoolean(false),
                ports()));
    ObjectNode status = PluginCall.JSON.createObjectNode();
    if (resolver && !ownDns) { // given a name server, podman drops the user's
      status.putArray("dns_server_ips").add(Containers.NAMESERVER);
      status.putArray("dns_search_domains").add(network.name() + ".weft");
    }
    ArrayNode subnets =
        status
            .putObject("interfaces")
            .putObject(owner().slot())
            .put("mac_address", attached.record().mac().toString())
            .putArray("subnets");
    for (IpPrefix address : attached.addresses()) {
      ObjectNode subnet = subnets.addObject().put("ipnet", address.toString());
      attached.router(address).ifPresent(router -> subnet.put("gateway", router));
    }
    return status;
  }

  private List<PortMapping> ports() {
    List<PortMapping> ports = new ArrayList<>();
    try {
      for (JsonNode given : input.path("port_mappings")) {
        String ip = given.path("host_ip").asString("");
        IpAddress address = ip.isEmpty() ? null : IpAddress.parse(ip);
        for (String protocol : given.path("protocol").asString("").split(",", -1)) {
          for (int i = 0; i < Math.max(1, given.path("range").asInt(0)); i++) {
            if (ports.size() == MAX_PORTS) {
              throw invalid("a container may publish at most " + MAX_PORTS + " ports");
            }
            PortRange outer =
                PortRange.parse(protocol + "/" + (given.path("host_port").asInt(0) + i));
            PortRange inner =
                PortRange.parse(protocol + "/" + (given.path("container_port").asInt(0) + i));
            ports.add(
                new PortMapping(
                    outer.protocol(), new HostPort(address, outer.first()), inner.first()));
          }
        }
      }
    } catch (IllegalArgumentException e) {
      throw invalid("port_mappings: " + e.getMessage());
    }
    return ports;
  }

  private Network network(JsonNode config) {
    return containers
        .calls()
        .network(config.at("/options/network").asString(config.path("name").asString("")));
  }

  private Owner owner() {
    String id = input.path("container_id").asString("");
    String ifName = input.at("/network_options/interface_name").asString("");
    if (id.isEmpty() || !DeviceNames.isInterfaceName(ifName)) {
      throw invalid("the input needs a container_id and a valid network_options.interface_name");
    }
    return new Owner(Owner.Kind.NETAVARK, id, ifName);
  }

  private static PluginException invalid(String message) {
    return new PluginException(Code.INVALID_CONFIG, message);
  }
}
