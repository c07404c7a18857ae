package io.weft.runtimes.docker.engine;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.RegistryLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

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
    NetworkSettings settings) {
  private static final List<String> KEYS =
      Stream.concat(
              Stream.of(EngineNetwork.NETWORK_OPTION, "vni", "mtu", "host-block", "reserve"),
              NetworkSetting.OPTIONS.stream().map(NetworkSetting::name))
          .toList();
  private static final Map<String, String> SYNONYMS =
      Map.of(DockerOptions.MTU, "mtu", DockerOptions.VNI, "vni");

  public static NetworkOptions parse(JsonNode... sources) {
    Map<String, String> all = new TreeMap<>();
    for (JsonNode source : sources) {
      source.forEachEntry(
          (key, value) -> all.put(SYNONYMS.getOrDefault(key, key), value.asString("")));
    }
    all.remove("encrypted"); // Swarm's option; Weft encrypts every network
    for (String key : all.keySet()) {
      if (!KEYS.contains(key) && !key.startsWith(DockerOptions.PREFIX)) {
        throw new ApiException(
            ErrorKind.USAGE,
            "unknown option '%s'; the options are %s".formatted(key, String.join(", ", KEYS)));
      }
    }
    String reserve = all.get("reserve");
    return new NetworkOptions(
        all.get(EngineNetwork.NETWORK_OPTION),
        number(all, "vni", 1, RegistryLimits.MAX_VNI),
        number(all, "mtu", RegistryLimits.MIN_MTU, RegistryLimits.MAX_MTU),
        number(all, "host-block", 8, RegistryLimits.MAX_HOST_BLOCK_LENGTH),
        reserve == null ? null : IpPrefix.parseSubnet(reserve),
        settings(all));
  }

  private static NetworkSettings settings(Map<String, String> all) {
    NetworkSettings settings = NetworkSettings.NONE;
    try {
      for (NetworkSetting<?> setting : NetworkSetting.OPTIONS) {
        settings = settings.parse(setting, all.get(setting.name()));
      }
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "option " + e.getMessage(), e);
    }
    return settings;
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
