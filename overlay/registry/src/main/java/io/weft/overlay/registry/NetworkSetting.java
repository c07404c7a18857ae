package io.weft.overlay.registry;

import io.weft.overlay.input.BitRate;
import io.weft.overlay.input.InputText;
import io.weft.overlay.input.Literals;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The table of the network settings that can change in place. Manifests, Docker's options, events
 * and feature gates iterate over it.
 *
 * @param name the key in a manifest, the flag and the Docker option
 * @param expected the valid values, for messages
 * @param byDefault null if the default depends on the cluster's feature level
 * @param capability what the cluster needs to change the setting to a value
 */
public record NetworkSetting<T>(
    String name,
    Class<T> type,
    Function<String, Optional<T>> parser,
    String expected,
    Function<T, String> printer,
    @Nullable T byDefault,
    Function<T, Capability> capability) {
  public static final NetworkSetting<Boolean> LABEL_SERVICES =
      new NetworkSetting<>(
          "label-services",
          Boolean.class,
          Literals::bool,
          "true or false",
          String::valueOf,
          false,
          _ -> Capability.LABEL_GROUPS);
  public static final NetworkSetting<DockerInterfaces> DOCKER_INTERFACES =
      new NetworkSetting<>(
          "docker-interfaces",
          DockerInterfaces.class,
          DockerInterfaces::of,
          DockerInterfaces.CHOICES,
          DockerInterfaces::text,
          null,
          value ->
              value == DockerInterfaces.HIDDEN
                  ? Capability.HIDDEN_ADDRESSES
                  : Capability.DOCKER_INTERFACES);
  public static final NetworkSetting<NetworkKind> KIND =
      new NetworkSetting<>(
          "kind",
          NetworkKind.class,
          NetworkKind::of,
          "overlay, internal or pool",
          NetworkKind::text,
          NetworkKind.OVERLAY,
          _ -> Capability.KIND_UPDATES);
  public static final NetworkSetting<Long> INGRESS_BANDWIDTH = rate(BandwidthOptions.INGRESS);
  public static final NetworkSetting<Long> EGRESS_BANDWIDTH = rate(BandwidthOptions.EGRESS);

  public static final List<NetworkSetting<?>> ALL =
      List.of(LABEL_SERVICES, DOCKER_INTERFACES, KIND, INGRESS_BANDWIDTH, EGRESS_BANDWIDTH);

  /** All but the kind, which Docker states by its choice of driver and {@code --internal}. */
  public static final List<NetworkSetting<?>> OPTIONS =
      ALL.stream().filter(setting -> !setting.equals(KIND)).toList();

  private static NetworkSetting<Long> rate(String name) {
    return new NetworkSetting<>(
        name,
        Long.class,
        BitRate::read,
        BitRate.EXPECTED,
        BitRate::text,
        0L,
        _ -> Capability.BANDWIDTH);
  }

  /** Throws an {@link IllegalArgumentException} that names the setting and its valid values. */
  public T parse(String text) {
    return parser
        .apply(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s must be %s, not '%s'".formatted(name, expected, InputText.excerpt(text))));
  }

  /** A value of this setting as {@link #parse} reads it. */
  public String text(Object value) {
    return printer.apply(type.cast(value));
  }

  Capability requirement(Object value) {
    return capability.apply(type.cast(value));
  }
}
