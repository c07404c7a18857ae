package io.weft.runtimes.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.input.Literals;
import io.weft.overlay.registry.BandwidthOptions;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.RegistryLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code docker network create}. Null and 0 stand for the default.
 *
 * @param network the Weft network's name
 */
public record NetworkOptions(
    @Nullable String network,
    int vni,
    int mtu,
    int hostBlock,
    @Nullable IpPrefix reserve,
    @Nullable Boolean labelServices,
    @Nullable DockerInterfaces dockerInterfaces,
    BandwidthOptions bandwidth) {
  private static final List<String> KEYS =
      List.of(
          EngineNetwork.NETWORK_OPTION,
          "vni",
          "mtu",
          "host-block",
          "reserve",
          "label-services",
          "docker-interfaces",
          BandwidthOptions.INGRESS,
          BandwidthOptions.EGRESS);
  private static final Map<String, String> SYNONYMS =
      Map.of(DockerOptions.MTU, "mtu", DockerOptions.VNI, "vni");

  public static NetworkOptions parse(JsonNode... sources) {
    Map<String, String> all = new TreeMap<>();
    for (JsonNode source : sources) {
      source.forEachEntry((key, value) -> all.put(SYNONYMS.getOrDefault(key, key), value.asText()));
    }
    all.remove("encrypted"); // Swarm's option; Weft encrypts every network
    for (String key : all.keySet()) {
      if (!KEYS.contains(key) && !key.startsWith(DockerOptions.PREFIX)) {
        throw new ApiException(
            ErrorKind.USAGE,
            "unknown option '%s'; the options are %s".formatted(key, String.join(", ", KEYS)));
      }
    }
    String labelServices = all.get("label-services");
    String interfaces = all.get("docker-interfaces");
    String reserve = all.get("reserve");
    return new NetworkOptions(
        all.get(EngineNetwork.NETWORK_OPTION),
        number(all, "vni", 1, RegistryLimits.MAX_VNI),
        number(all, "mtu", RegistryLimits.MIN_MTU, RegistryLimits.MAX_MTU),
        number(all, "host-block", 8, RegistryLimits.MAX_HOST_BLOCK_LENGTH),
        reserve == null ? null : IpPrefix.parseSubnet(reserve),
        labelServices == null ? null : bool(labelServices),
        interfaces == null ? null : interfaces(interfaces),
        bandwidth(all));
  }

  private static BandwidthOptions bandwidth(Map<String, String> all) {
    try {
      return BandwidthOptions.parse(
          all.get(BandwidthOptions.INGRESS), all.get(BandwidthOptions.EGRESS));
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "option " + e.getMessage(), e);
    }
  }

  private static boolean bool(String text) {
    return Literals.bool(text)
        .orElseThrow(
            () -> new ApiException(ErrorKind.USAGE, "option label-services must be true or false"));
  }

  private static DockerInterfaces interfaces(String text) {
    return DockerInterfaces.of(text)
        .orElseThrow(
            () ->
                new ApiException(
                    ErrorKind.USAGE,
                    "option docker-interfaces must be " + DockerInterfaces.CHOICES));
  }

  private static int number(Map<String, String> all, String key, int min, int max) {
    String text = all.get(key);
    if (text == null) {
      return 0;
    }
    int value = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
    if (value < min || value > max) {
      throw new ApiException(
          ErrorKind.USAGE, "option %s must be a number from %d to %d".formatted(key, min, max));
    }
    return value;
  }
}
