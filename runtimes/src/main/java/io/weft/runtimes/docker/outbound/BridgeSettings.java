package io.weft.runtimes.docker.outbound;

import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.vxlan.desired.DeviceNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The options that {@code docker_gwbridge} should have.
 *
 * @param defaults the engine's default bridge options
 * @param existing the network's inspection, or the missing node
 */
record BridgeSettings(Map<String, String> defaults, JsonNode existing) {
  static final String NAME = DeviceNames.DOCKER_BRIDGE;

  /** Lists the options that came from the defaults, and so change with them. */
  private static final String INHERITED_LABEL = "io.weft.inherited";

  private static final String PREFIX = "com.docker.network.";
  private static final String BINDING = PREFIX + "bridge.host_binding_ipv4";
  private static final String MTU = PREFIX + "driver.mtu";
  private static final String IPV4 = PREFIX + "enable_ipv4";
  private static final String IPV6 = PREFIX + "enable_ipv6";

  /** Values that mean the same as no option. */
  private static final Map<String, String> IMPLIED =
      Map.of(BINDING, "0.0.0.0", MTU, "1500", IPV6, "false");

  /**
   * The options that never vary, set as Docker sets them. With ICC, containers of different
   * networks would reach each other.
   */
  private static final Map<String, String> FIXED =
      Map.of(
          PREFIX + "bridge.name", NAME,
          PREFIX + "bridge.enable_icc", "false",
          PREFIX + "bridge.enable_ip_masquerade", "true");

  /** The options of a new bridge, and {@code --ip} and {@code --mtu} of the default one. */
  static Map<String, String> defaults(JsonNode newBridge, JsonNode defaultBridge) {
    Map<String, String> defaults = options(defaultBridge);
    defaults.keySet().retainAll(List.of(BINDING, MTU));
    defaults.keySet().removeIf(newBridge.path("Options")::has);
    defaults.putAll(options(newBridge));
    defaults.keySet().removeAll(FIXED.keySet());
    // This gateway mode would open unpublished ports, past any ingress policy.
    defaults.replaceAll((_, value) -> value.equals("nat-unprotected") ? "nat" : value);
    return defaults;
  }

  private static Map<String, String> options(JsonNode network) {
    Map<String, String> options = new TreeMap<>();
    network.path("Options").forEachEntry((key, value) -> options.put(key, value.asString("")));
    options.remove(IPV4);
    options.put(IPV6, Boolean.toString(network.path("EnableIPv6").asBoolean(false)));
    IMPLIED.forEach(options::remove);
    return options;
  }

  /** The options that the network's creator chose, which override the defaults. */
  private Map<String, String> explicit() {
    Map<String, String> options = options(existing);
    Stream.of(existing.path("Labels").path(INHERITED_LABEL).asString("").split(",", -1))
        .forEach(options::remove);
    return options;
  }

  private Map<String, String> wanted() {
    Map<String, String> wanted = new TreeMap<>(defaults);
    wanted.putAll(explicit());
    return wanted;
  }

  /** The part of the options that applies to containers with one interface. */
  OutboundSettings outbound() {
    Map<String, String> wanted = wanted();
    Stream<String> unsupported =
        wanted.entrySet().stream()
            .map(option -> option.toString().replace(PREFIX, ""))
            .filter(option ->
                option.matches(
                    "host_ipv[46]=.+|bridge.gateway_mode_ipv[46]=(?!nat).+|bridge.enable_ip_masquerade=(?i:0|f|false)"));
    String mtu = wanted.getOrDefault(MTU, "");
    return new OutboundSettings(
        wanted.getOrDefault(BINDING, ""),
        mtu.matches("[0-9]{1,5}") ? Integer.parseInt(mtu) : 0,
        wanted.containsKey(IPV6),
        existing.path("Internal").asBoolean(false) ? List.of("--internal") : unsupported.toList());
  }

  /** The options that must change, without their common prefix. */
  List<String> differences() {
    Map<String, String> wanted = wanted();
    Map<String, String> actual = options(existing);
    return Stream.concat(wanted.keySet().stream(), actual.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(wanted.get(key), actual.get(key)))
        .map(key -> key.replace(PREFIX, ""))
        .toList();
  }

  boolean inUse() {
    return !existing.path("Containers").isEmpty();
  }

  /** How to take everything off the network, so that the agent can replace it. */
  String remedyIfInUse() {
    String stop = "stop all containers in 'docker network inspect docker_gwbridge', ";
    // Swarm lists its ingress sandbox as a container, but it cannot be stopped.
    return existing.path("Containers").has("ingress-sbox")
        ? stop
            + "run 'docker network disconnect -f docker_gwbridge gateway_ingress-sbox' for Swarm, and restart Docker once this warning clears"
        : stop + "then start them again";
  }

  /** Whether the existing network publishes ports on an address that the defaults exclude. */
  boolean exposesPorts() {
    String binding = wanted().get(BINDING);
    return binding != null && !binding.equals(options(existing).get(BINDING));
  }

  /** The request that creates the network. It keeps the subnets, which firewall rules may name. */
  JsonNode request() {
    Map<String, String> wanted = wanted();
    boolean ipv6 = wanted.containsKey(IPV6);
    ObjectNode spec = EngineNetwork.bridge(NAME).put("EnableIPv6", ipv6);
    ObjectNode options = spec.putObject("Options").put(IPV4, "true");
    FIXED.forEach(options::put);
    wanted.forEach(options::put);

    ObjectNode labels = spec.putObject("Labels");
    existing.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asString("")));
    wanted.keySet().removeAll(explicit().keySet());
    labels.put(INHERITED_LABEL, String.join(",", wanted.keySet()));

    ArrayNode subnets = spec.putObject("IPAM").put("Driver", "default").putArray("Config");
    for (JsonNode subnet : existing.at("/IPAM/Config")) {
      if (ipv6 || !subnet.path("Subnet").asString("").contains(":")) {
        // Some engines list a gateway with a prefix length, which they do not accept.
        String gateway = subnet.path("Gateway").asString("").replaceFirst("/.*", "");
        subnets.add(subnet.asObject().deepCopy().put("Gateway", gateway));
      }
    }
    return spec;
  }
}
