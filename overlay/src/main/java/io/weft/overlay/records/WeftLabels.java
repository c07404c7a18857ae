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
import io.weft.vxlan.desired.LocalWorkload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@code weft.*} labels of endpoints. docs/reference/labels.md describes each one. */
public final class WeftLabels {
  public static final String PREFIX = "weft.";
  public static final String INGRESS_BANDWIDTH = PREFIX + BandwidthOptions.INGRESS;
  public static final String EGRESS_BANDWIDTH = PREFIX + BandwidthOptions.EGRESS;
  public static final List<String> BANDWIDTH = List.of(INGRESS_BANDWIDTH, EGRESS_BANDWIDTH);
  public static final String HOST_LOCAL = "weft.host-local";
  public static final String NODE_ADDRESSES = "weft.node-addresses";
  public static final String PUBLISHED_PORTS = "weft.published-ports";

  /** The {@link LocalWorkload.Kind} of a container or an exposed host. */
  public static final String RUNTIME = "weft.runtime";

  /** The default routes that a Docker container lacks: {@code ipv6}, or {@code all}. */
  public static final String NO_ROUTE = "weft.no-route";

  /** The policies whose rules the endpoint's host could not install, or {@code *} for all. */
  public static final String OVER_LIMIT = "weft.over-limit";

  /** Changes whenever the discovery labels do that the endpoint's host withholds from gossip. */
  public static final String DISCOVERY_VERSION = "weft.discovery.version";

  /**
   * Why an endpoint should get no new clients: {@code starting}, {@code unhealthy} or {@code
   * draining}. A ready endpoint lacks the label.
   */
  public static final String STATE = "weft.state";

  public static final String DRAINING = "draining";

  /** The labels by which Weft describes an endpoint. A user's own never replace them. */
  public static final List<String> DERIVED =
      List.of(PUBLISHED_PORTS, RUNTIME, NO_ROUTE, OVER_LIMIT, DISCOVERY_VERSION, STATE);

  public static final String KUBERNETES = "weft.kubernetes.";

  public static final String POD = KUBERNETES + "pod";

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
                  PolicyLabels.IMAGE,
                  PolicyLabels.UNKNOWN,
                  PUBLISHED_PORTS,
                  RUNTIME,
                  NO_ROUTE,
                  OVER_LIMIT,
                  DISCOVERY_VERSION,
                  STATE,
                  NODE_ADDRESSES))
          .toList();

  private static final String COMPOSE = "com.docker.compose.";

  private WeftLabels() {}

  /** The key under which a runtime passes on a label that may come from the image. */
  public static String fromImage(String key) {
    return PolicyLabels.IMAGE + (BANDWIDTH.contains(key) ? key.substring(PREFIX.length()) : key);
  }

  /**
   * A container's labels, with those that may come from its image marked as such. Engines merge the
   * two, so only a different value is known to be the user's.
   *
   * @param image its image's labels; null if they are unknown, so that any label may be among them
   */
  public static SortedMap<String, String> markInherited(
      Map<String, String> merged, @Nullable Map<String, String> image) {
    Predicate<String> own =
        key -> image != null && merged.containsKey(key) && !merged.get(key).equals(image.get(key));
    // Compose stamps its project and service into the images that it builds, but not this hash.
    boolean composed = own.test(COMPOSE + "config-hash");
    SortedMap<String, String> labels = new TreeMap<>();
    merged.forEach((key, value) ->
        labels.put(
            own.test(key) || (composed && key.startsWith(COMPOSE)) ? key : fromImage(key), value));
    labels.keySet().removeAll(DERIVED);
    return labels;
  }

  public static LocalWorkload.Kind kind(Map<String, String> labels) {
    return switch (labels.getOrDefault(RUNTIME, "")) {
      case "docker" -> LocalWorkload.Kind.DOCKER;
      case "container" -> LocalWorkload.Kind.CONTAINER;
      case "host" -> LocalWorkload.Kind.HOST;
      default -> labels.containsKey(POD) ? LocalWorkload.Kind.POD : LocalWorkload.Kind.ATTACHED;
    };
  }

  /** Describes an endpoint of this host to the data plane. */
  public static LocalWorkload workload(Map<String, String> labels) {
    LocalWorkload.Kind kind = kind(labels);
    return kind == LocalWorkload.Kind.ATTACHED
        ? LocalWorkload.ATTACHED
        : new LocalWorkload(
            kind,
            PublishedPort.of(labels).stream().map(PublishedPort::mapping).toList(),
            PublishedPort.UNKNOWN.equals(labels.get(PUBLISHED_PORTS)));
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

  /** Whether an endpoint is drained, or its container is stopping. */
  public static boolean isDraining(Map<String, String> labels) {
    return DRAINING.equals(labels.get(STATE));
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
