package io.weft.overlay.records;

import io.weft.overlay.input.BitRate;
import io.weft.overlay.input.Literals;
import io.weft.overlay.input.Nearest;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.BandwidthOptions;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.vxlan.desired.Bandwidth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@code weft.*} labels of endpoints. docs/reference/labels.md describes each one. */
public final class WeftLabels {
  public static final String PREFIX = "weft.";
  public static final String INGRESS_BANDWIDTH = PREFIX + BandwidthOptions.INGRESS;
  public static final String EGRESS_BANDWIDTH = PREFIX + BandwidthOptions.EGRESS;
  public static final List<String> BANDWIDTH = List.of(INGRESS_BANDWIDTH, EGRESS_BANDWIDTH);
  public static final String HOST_LOCAL = "weft.host-local";
  public static final String NODE_ADDRESSES = "weft.node-addresses";
  public static final String PUBLISHED_PORTS = "weft.published-ports";
  public static final String FOREIGN_PORTS = "weft.unfiltered-ports";

  /** The labels that list a container's {@link PublishedPort}s. */
  public static final List<String> PUBLISHED = List.of(PUBLISHED_PORTS, FOREIGN_PORTS);

  public static final String KUBERNETES = "weft.kubernetes.";

  /** The labels that the endpoint's own host applies, and that must never be dropped. */
  public static final List<String> LIMITS =
      BANDWIDTH.stream().flatMap(key -> Stream.of(key, fromImage(key))).toList();

  /** Every label. One that ends in a dot is a prefix. */
  public static final List<String> ALL =
      Stream.concat(
              LIMITS.stream(),
              Stream.of(
                  ServiceSpec.WEIGHT_LABEL,
                  HOST_LOCAL,
                  PolicyLabels.PORT,
                  PolicyLabels.NAMESPACE,
                  LabelGroup.SERVICE.prefix(),
                  "weft.service.name",
                  "weft.service.ports",
                  LabelGroup.SIDECARS.prefix(),
                  KUBERNETES,
                  PUBLISHED_PORTS,
                  FOREIGN_PORTS,
                  NODE_ADDRESSES))
          .toList();

  private WeftLabels() {}

  /** The key under which a runtime passes on a bandwidth label that may come from the image. */
  public static String fromImage(String key) {
    return "weft.image." + key.substring(PREFIX.length());
  }

  /**
   * An endpoint's effective limits. Its own label replaces the network's default, but its image's
   * label can only lower it. An invalid label has no effect.
   */
  public static Bandwidth bandwidth(Map<String, String> labels, Optional<Network> network) {
    Bandwidth defaults = network.map(Network::bandwidth).orElse(Bandwidth.UNLIMITED);
    return new Bandwidth(
        limit(labels, INGRESS_BANDWIDTH, defaults.ingressBitsPerSecond()),
        limit(labels, EGRESS_BANDWIDTH, defaults.egressBitsPerSecond()));
  }

  /** The effective limits for display, such as "egress-bandwidth 10mbit". */
  public static List<String> describeLimits(EndpointRecord endpoint, Optional<Network> network) {
    Bandwidth limits =
        endpoint.gateway() == null ? bandwidth(endpoint.labels(), network) : Bandwidth.UNLIMITED;
    return BandwidthOptions.of(limits).texts().entrySet().stream()
        .map(rate -> rate.getKey() + " " + rate.getValue())
        .toList();
  }

  private static long limit(Map<String, String> labels, String key, long byDefault) {
    Optional<Long> lowered =
        Optional.ofNullable(labels.get(fromImage(key)))
            .flatMap(BitRate::read)
            .filter(rate -> rate != 0 && (byDefault == 0 || rate < byDefault));
    return Optional.ofNullable(labels.get(key))
        .flatMap(BitRate::read)
        .orElse(lowered.orElse(byDefault));
  }

  /** Whether an endpoint's names resolve to it only on its own host. */
  public static boolean isHostLocal(Map<String, String> labels) {
    return "true".equals(labels.get(HOST_LOCAL));
  }

  private static boolean isUnknown(String key) {
    return key.startsWith(PREFIX)
        && ALL.stream()
            .noneMatch(known -> known.endsWith(".") ? key.startsWith(known) : key.equals(known));
  }

  /**
   * Why a label is unknown or invalid. Service and discovery labels are checked where they are
   * used.
   */
  public static Optional<String> error(String key, String value) {
    if (isUnknown(key)) {
      return Optional.of("unknown label " + key + Nearest.hint(key, ALL));
    }
    if (key.equals(ServiceSpec.WEIGHT_LABEL)
        && Literals.integer(value)
            .filter(n -> n >= 0 && n <= BackendSetting.MAX_WEIGHT)
            .isEmpty()) {
      return Optional.of(
          "label " + key + " must be a number from 0 to " + BackendSetting.MAX_WEIGHT);
    }
    if (key.equals(HOST_LOCAL) && !value.equals("true") && !value.equals("false")) {
      return Optional.of("label " + key + " is ignored: it must be true or false");
    }
    try {
      if (LIMITS.contains(key)) {
        var _ = BitRate.parse("it", value);
      } else if (key.startsWith(PolicyLabels.PORT)) {
        var _ = PolicyLabels.port(key.substring(PolicyLabels.PORT.length()), value);
      }
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of("label " + key + " is ignored: " + e.getMessage());
    }
  }
}
