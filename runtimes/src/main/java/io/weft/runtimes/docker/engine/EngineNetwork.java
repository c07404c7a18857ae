package io.weft.runtimes.docker.engine;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A network in the Engine API's JSON. */
public record EngineNetwork(JsonNode json) {
  /** The name of both drivers and of their address space. */
  public static final String DRIVER = "weft";

  /** The option that names the Weft network. */
  static final String NETWORK_OPTION = "network";

  private static final String MIRROR_LABEL = "io.weft.mirror";
  private static final String AUXILIARY = "AuxiliaryAddresses";

  /** Reserves a custom gateway's address on every host, as an auxiliary one. */
  private static final String GATEWAY_NAME = "io.weft.gateway";

  /** The request that makes a Weft network appear in an engine. */
  public static JsonNode mirrorOf(Network network) {
    ObjectNode spec =
        request(network.name(), DRIVER)
            .put("EnableIPv6", network.subnet6() != null)
            .put("Internal", network.kind() == NetworkKind.INTERNAL);
    ObjectNode labels = spec.putObject("Labels").put(MIRROR_LABEL, "true");
    ComposeLabels.of(network).forEach(labels::put);
    ArrayNode config = spec.putObject("IPAM").put("Driver", DRIVER).putArray("Config");
    for (IpPrefix subnet : subnetsOf(network)) {
      // The router's address, which no endpoint can have.
      ObjectNode family =
          config
              .addObject()
              .put("Subnet", subnet.toString())
              .put("Gateway", subnet.base().toString());
      IpPrefix range = network.ranges().within(subnet);
      if (!range.equals(subnet)) {
        family.put("IPRange", range.toString());
      }
      network
          .ranges()
          .auxiliaryTexts(subnet.isIpv6())
          .forEach((name, ip) -> family.withObjectProperty(AUXILIARY).put(name, ip));
    }
    return spec;
  }

  /** The start of a request for a bridge. */
  public static ObjectNode bridge(String name) {
    return request(name, "bridge");
  }

  private static ObjectNode request(String name, String driver) {
    return Engine.JSON
        .createObjectNode()
        .put("Name", name)
        .put("CheckDuplicate", true)
        .put("Driver", driver);
  }

  public static List<IpPrefix> subnetsOf(Network network) {
    return network.subnets();
  }

  public String id() {
    return json.path("Id").asString("");
  }

  public String name() {
    return json.path("Name").asString("");
  }

  String driver() {
    return json.path("Driver").asString("");
  }

  public boolean usesWeftIpam() {
    return json.at("/IPAM/Driver").asString("").equals(DRIVER)
        && !json.path("ConfigOnly").asBoolean(false);
  }

  /** Whether the agent created the network, not a user. */
  public boolean isMirror() {
    return json.path("Labels").has(MIRROR_LABEL);
  }

  public String composeKey() {
    return label(ComposeLabels.KEY);
  }

  /** The label's value, or empty. */
  public String label(String key) {
    return json.path("Labels").path(key).asString("");
  }

  /** The prefix of the containers' interface names; empty for the default. */
  public String interfacePrefix() {
    return json.path("Options").path(DockerOptions.INTERFACE_PREFIX).asString("");
  }

  public NetworkKind kind() {
    if (!driver().equals(DRIVER)) {
      return NetworkKind.POOL;
    }
    return json.path("Internal").asBoolean(false) ? NetworkKind.INTERNAL : NetworkKind.OVERLAY;
  }

  /** The values of {@code --ipam-opt} and, for Weft's own driver, {@code -o}. */
  public NetworkOptions options() {
    return NetworkOptions.parse(
        json.at("/IPAM/Options"),
        driver().equals(DRIVER) ? json.path("Options") : Engine.JSON.missingNode());
  }

  /** The address ranges that the network allocates from, IPv4 first. */
  public List<IpPrefix> ranges() {
    return families().stream().map(EngineNetwork::range).toList();
  }

  /** The Weft network's subnets, IPv4 first. A pool covers only the ranges. */
  public List<IpPrefix> subnets() {
    return kind() == NetworkKind.POOL
        ? ranges()
        : families().stream().map(EngineNetwork::subnet).toList();
  }

  /** The Weft network's limits on dynamic addresses. A pool has none. */
  public AddressRanges addressRanges() {
    if (kind() == NetworkKind.POOL) {
      return AddressRanges.NONE;
    }
    IpPrefix range = null;
    IpPrefix range6 = null;
    List<AddressRanges.Auxiliary> auxiliary = new ArrayList<>();
    for (JsonNode family : families()) {
      IpPrefix part = range(family).equals(subnet(family)) ? null : range(family);
      if (subnet(family).isIpv6()) {
        range6 = part;
      } else {
        range = part;
      }
      family
          .path(AUXILIARY)
          .forEachEntry((name, ip) ->
              auxiliary.add(new AddressRanges.Auxiliary(name, Pool.address(ip.asString("")))));
      String gateway = family.path("Gateway").asString("");
      if (part != null
          && !gateway.isEmpty()
          && !Pool.isUsualGateway(subnet(family), Pool.address(gateway))) {
        auxiliary.add(new AddressRanges.Auxiliary(GATEWAY_NAME, Pool.address(gateway)));
      }
    }
    return new AddressRanges(range, range6, auxiliary);
  }

  private List<JsonNode> families() {
    return json.at("/IPAM/Config")
        .valueStream()
        .filter(family -> !range(family).isIpv6() || json.path("EnableIPv6").asBoolean(false))
        .sorted(Comparator.comparing(family -> range(family).isIpv6()))
        .toList();
  }

  private static IpPrefix subnet(JsonNode family) {
    return Pool.cidr(family.path("Subnet").asString(""));
  }

  private static IpPrefix range(JsonNode family) {
    String given = family.path("IPRange").asString("");
    return given.isEmpty() ? subnet(family) : Pool.cidr(given);
  }

  /** The gateways that {@code docker network inspect} shows. */
  public List<IpAddress> gateways() {
    return families().stream()
        .map(family ->
            family.path("Gateway").asString("").isEmpty()
                ? Pool.defaultGateway(subnet(family))
                : Pool.address(family.path("Gateway").asString("")))
        .toList();
  }

  /** Gateways and auxiliary addresses, which no container may get. */
  public List<IpAddress> excluded() {
    List<IpAddress> excluded = new ArrayList<>();
    for (JsonNode family : json.at("/IPAM/Config")) {
      String gateway = family.path("Gateway").asString("");
      IpAddress usual = Pool.defaultGateway(subnet(family));
      if (!gateway.isEmpty()) {
        excluded.add(Pool.address(gateway));
      } else if (kind() == NetworkKind.POOL || range(family).contains(usual)) {
        // A bridge takes its gateway from the range, so a file may fix this address outside it.
        excluded.add(usual);
      }
      family.path(AUXILIARY).forEach(ip -> excluded.add(Pool.address(ip.asString(""))));
    }
    return excluded;
  }
}
