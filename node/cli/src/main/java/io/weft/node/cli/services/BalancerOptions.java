package io.weft.node.cli.services;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.ServiceUpdate;
import io.weft.node.cli.common.DurationConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that make a service load-balanced. */
final class BalancerOptions {
  @Option(
      names = "--select",
      paramLabel = "KEY=VALUE",
      split = ",",
      description = "Balance over the endpoints that have all these labels.")
  private Map<String, String> selector = new TreeMap<>();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "PORT[:TARGET][/udp]: a port of the service, and of its backends; may be repeated.")
  private List<String> ports = new ArrayList<>();

  @Option(
      names = "--publish",
      paramLabel = "PORT",
      description =
          "[ADDRESS:]HOSTPORT[:PORT][/udp]: also serve a port on every host; may be repeated.")
  private @Nullable List<String> publish;

  @Option(
      names = "--preserve-client",
      description = "Show backends the real addresses of a published port's clients.")
  private @Nullable Boolean preserveClient;

  @Option(
      names = "--algorithm",
      paramLabel = "NAME",
      description = "round-robin (default), source-hash or least-connections.")
  private @Nullable String algorithm;

  @Option(
      names = "--split",
      paramLabel = "SPLIT",
      description =
          "Divide new connections by a label's values, as in version=stable:90,canary:10.")
  private @Nullable String split;

  @Option(
      names = "--max-connections",
      paramLabel = "N",
      description = "Cap on open connections, per backend and client host (default: 0, no cap).")
  private @Nullable Integer maxConnections;

  @Option(
      names = "--health",
      paramLabel = "CHECK",
      description =
          "tcp[:PORT], udp[:PORT], http:[PORT]/PATH or none (default: tcp, or udp without a TCP port).")
  private @Nullable String health;

  @Option(
      names = "--health-interval",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Time between checks (default: 500ms).")
  private @Nullable Duration interval;

  @Option(
      names = "--health-timeout",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Time limit of a check (default: 1s).")
  private @Nullable Duration timeout;

  @Option(
      names = "--max-fails",
      paramLabel = "N",
      description = "Consecutive failures that eject a backend (default: 2).")
  private @Nullable Integer maxFails;

  @Option(
      names = "--eject-time",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Least duration of an ejection (default: 10s).")
  private @Nullable Duration ejectTime;

  /** The load balancer settings; null without {@code --select}. */
  @Nullable BalancerView view() {
    if (!selector.isEmpty()) {
      return given();
    }
    if (!ServiceUpdate.optionsOf(given()).isEmpty()) {
      throw new ApiException(
          ErrorKind.USAGE, "load balancing needs a selector; add one, such as --select app=web");
    }
    return null;
  }

  ServiceUpdate update(List<String> reset) {
    SortedMap<String, String> options = ServiceUpdate.optionsOf(given());
    reset.forEach(key -> options.putIfAbsent(key, ""));
    if (selector.isEmpty() && options.isEmpty()) {
      throw new ApiException(
          ErrorKind.USAGE, "nothing to change; add a flag such as --algorithm or --publish");
    }
    return new ServiceUpdate(selector.isEmpty() ? null : new TreeMap<>(selector), options);
  }

  private BalancerView given() {
    return new BalancerView(
        new TreeMap<>(selector),
        ports,
        publish,
        algorithm,
        health,
        millis(interval),
        millis(timeout),
        maxFails,
        millis(ejectTime),
        preserveClient,
        split,
        maxConnections);
  }

  private static @Nullable Long millis(@Nullable Duration duration) {
    return duration == null ? null : duration.toMillis();
  }
}
