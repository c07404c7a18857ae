package io.weft.node.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.ip.IpPrefix;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One call under netavark's plugin API 1.0.0, which podman 5 uses. */
record NetavarkPlugin(Containers containers, ObjectNode input) {
  private static final String LABEL = "label.";

  static String run(Containers containers, PluginCall call) {
    try {
      NetavarkPlugin plugin = new NetavarkPlugin(containers, call.json());
      return PluginCall.success(
          switch (call.command()) {
            case "create" -> plugin.create();
            case "setup" -> plugin.setup(call.netns());
            case "teardown" -> {
              containers.release(plugin.owner(), false);
              yield null;
            }
            default -> throw invalid("this agent supports create, setup and teardown");
          });
    } catch (PluginException | ApiException e) {
      return PluginCall.failure(PluginCall.JSON.createObjectNode().put("error", e.getMessage()));
    }
  }

  private JsonNode create() {
    input
        .path("options")
        .fieldNames()
        .forEachRemaining(
            key -> {
              if (!key.equals("network") && !key.equals("socket") && !key.startsWith(LABEL)) {
                throw invalid(
                    "unknown option '%s'; use network, socket or label.KEY"
                        .formatted(InputText.excerpt(key)));
              }
            });
    Network network = network(input);
    List<String> subnets =
        Stream.of(network.subnet(), network.subnet6())
            .filter(Objects::nonNull)
            .map(IpPrefix::toString)
            .toList();
    for (JsonNode given : input.path("subnets")) {
      if (!subnets.contains(given.path("subnet").asText())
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
            input.path("internal").asBoolean() || network.kind() == NetworkKind.INTERNAL);
  }

  private JsonNode setup(String netns) {
    JsonNode options = input.path("network_options");
    Containers.refuseMac(options.path("static_mac").asText(""));
    Network network = network(input.path("network"));
    TreeMap<String, String> labels = new TreeMap<>();
    for (JsonNode source : List.of(input.at("/network/options"), options.path("options"))) {
      source
          .propertyStream()
          .filter(option -> option.getKey().startsWith(LABEL))
          .forEach(
              option ->
                  labels.put(
                      option.getKey().substring(LABEL.length()), option.getValue().asText()));
    }
    Metadata metadata =
        new Metadata(
            input.path("container_name").asText(""),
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
                PluginCall.texts(options.path("static_ips")),
                true,
                !input.at("/network/internal").asBoolean()));
    ObjectNode status = PluginCall.JSON.createObjectNode();
    status.putArray("dns_server_ips").add(Containers.NAMESERVER);
    status.putArray("dns_search_domains").add(network.name() + ".weft");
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

  private Network network(JsonNode config) {
    return containers
        .calls()
        .network(config.at("/options/network").asText(config.path("name").asText()));
  }

  private Owner owner() {
    String id = input.path("container_id").asText("");
    String ifName = input.at("/network_options/interface_name").asText("");
    if (id.isEmpty() || !DeviceNames.isInterfaceName(ifName)) {
      throw invalid("the input needs a container_id and a valid network_options.interface_name");
    }
    return new Owner(Owner.Kind.NETAVARK, id, ifName);
  }

  private static PluginException invalid(String message) {
    return new PluginException(Code.INVALID_CONFIG, message);
  }
}
