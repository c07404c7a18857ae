package io.weft.overlay.format;

import io.weft.overlay.input.Durations;
import io.weft.overlay.input.Literals;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.vxlan.desired.PortRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A service's settings as text, shared by flags, manifests and labels. Commas separate the items of
 * a list. Invalid settings throw {@link IllegalArgumentException}.
 */
public final class ServiceOptions {
  public static final List<String> KEYS =
      List.of(
          "ports",
          "publish",
          "preserve-client",
          "algorithm",
          "split",
          "max-connections",
          "health",
          "health-interval",
          "health-timeout",
          "max-fails",
          "eject-time");
  public static final List<String> LISTS = List.of("ports", "publish");

  private static final String DEFAULT_ALGORITHM = "round-robin";
  private static final HealthCheck DEFAULTS = HealthCheck.of(new Probe.None());

  private ServiceOptions() {}

  public static ServiceSpec parse(LabelSelector selector, Map<String, String> options) {
    List<ServicePort> ports =
        ServicePort.parse(
            items(options.getOrDefault("ports", "")), items(options.getOrDefault("publish", "")));
    return new ServiceSpec(
        selector,
        ports,
        ServiceSpec.algorithm(
            options.getOrDefault("algorithm", DEFAULT_ALGORITHM).toLowerCase(Locale.ROOT)),
        new HealthCheck(
            Probe.parse(options.getOrDefault("health", defaultProbe(ports)), ports),
            millis(options, "health-interval", DEFAULTS.intervalMillis()),
            millis(options, "health-timeout", DEFAULTS.timeoutMillis()),
            integer(options, "max-fails", DEFAULTS.maxFails()),
            millis(options, "eject-time", DEFAULTS.ejectMillis())),
        value(options, "preserve-client", Literals::bool, "true or false").orElse(false),
        Optional.ofNullable(options.get("split"))
            .filter(text -> !text.isEmpty())
            .map(TrafficSplit::parse)
            .orElse(null),
        integer(options, "max-connections", 0));
  }

  /** The settings that differ from their defaults. */
  public static Map<String, String> format(ServiceSpec spec) {
    HealthCheck health = spec.health();
    Map<String, String> options = new LinkedHashMap<>();
    options.put(
        "ports", String.join(",", spec.ports().stream().map(ServicePort::toString).toList()));
    put(
        options,
        "publish",
        String.join(
            ",", spec.ports().stream().flatMap(port -> port.publishedText().stream()).toList()),
        "");
    put(options, "preserve-client", spec.preserveClient(), false);
    put(options, "algorithm", spec.algorithm().label(), DEFAULT_ALGORITHM);
    put(options, "split", Objects.toString(spec.split(), ""), "");
    put(options, "max-connections", spec.maxConnections(), 0);
    put(options, "health", probeText(spec), defaultProbe(spec.ports()));
    put(
        options,
        "health-interval",
        Durations.format(health.intervalMillis()),
        Durations.format(DEFAULTS.intervalMillis()));
    put(
        options,
        "health-timeout",
        Durations.format(health.timeoutMillis()),
        Durations.format(DEFAULTS.timeoutMillis()));
    put(options, "max-fails", health.maxFails(), DEFAULTS.maxFails());
    put(
        options,
        "eject-time",
        Durations.format(health.ejectMillis()),
        Durations.format(DEFAULTS.ejectMillis()));
    return options;
  }

  public static ServiceSpec unpublished(ServiceSpec spec) {
    Map<String, String> options = format(spec);
    options.remove("publish");
    options.remove("preserve-client");
    return parse(spec.selector(), options);
  }

  public static List<String> items(String list) {
    return list.isBlank() ? List.of() : Stream.of(list.split(",", -1)).map(String::strip).toList();
  }

  /** Omits the default port, so that the check follows a change of the target port. */
  private static String probeText(ServiceSpec spec) {
    Probe probe = spec.health().probe();
    List<Integer> targets =
        ServiceSpec.targets(
            spec.ports(),
            probe instanceof Probe.Udp ? PortRange.Protocol.UDP : PortRange.Protocol.TCP);
    return switch (probe) {
      case Probe.Tcp(int port) when targets.indexOf(port) == 0 -> "tcp";
      case Probe.Udp(int port) when targets.indexOf(port) == 0 -> "udp";
      case Probe.Http(int port, String path) when targets.indexOf(port) == 0 -> "http:" + path;
      default -> probe.toString();
    };
  }

  private static String defaultProbe(List<ServicePort> ports) {
    if (ports.isEmpty()) {
      return "none";
    }
    return ServiceSpec.targets(ports, PortRange.Protocol.TCP).isEmpty() ? "udp" : "tcp";
  }

  private static <T> void put(Map<String, String> options, String key, T value, T byDefault) {
    if (!value.equals(byDefault)) {
      options.put(key, value.toString());
    }
  }

  private static int integer(Map<String, String> options, String key, int byDefault) {
    return value(options, key, Literals::integer, "a whole number")
        .map(n -> Math.clamp(n, Integer.MIN_VALUE, Integer.MAX_VALUE))
        .orElse(byDefault);
  }

  private static long millis(Map<String, String> options, String key, long byDefault) {
    return value(options, key, Durations::millis, "a duration such as 500ms or 10s")
        .orElse(byDefault);
  }

  private static <T> Optional<T> value(
      Map<String, String> options,
      String key,
      Function<String, Optional<T>> parser,
      String expected) {
    return Optional.ofNullable(options.get(key))
        .map(text ->
            parser
                .apply(text)
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "%s must be %s, not '%s'".formatted(key, expected, text))));
  }
}
