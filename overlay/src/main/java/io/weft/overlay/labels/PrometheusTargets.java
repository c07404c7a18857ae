package io.weft.overlay.labels;

import io.weft.overlay.input.Literals;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.PublicLabels;
import io.weft.overlay.records.WeftLabels;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The response to Prometheus's HTTP service discovery. A failed host's targets stay, so that {@code
 * up == 0} can alert.
 */
public record PrometheusTargets(List<Group> groups, List<Labelled.Rejection> rejections) {
  private static final String META = "__meta_weft_";

  /** A target group, with Prometheus's JSON keys. */
  public record Group(List<String> targets, Map<String, String> labels) {}

  /** {@code redact} maps a label's key and value to the text to show. */
  public static PrometheusTargets of(
      List<Labelled> endpoints, DiscoveryQuery query, BinaryOperator<String> redact) {
    List<Group> groups = new ArrayList<>();
    List<Labelled.Rejection> rejections = new ArrayList<>();
    for (Labelled source : DiscoveryLabels.select(endpoints, query, rejections::add)) {
      try {
        Map<String, String> settings = source.read(LabelGroup.PROMETHEUS);
        if (Literals.bool(settings.getOrDefault("scrape", "false"))
                .orElseThrow(() ->
                    new IllegalArgumentException("prometheus.io/scrape must be true or false"))
            && !WeftLabels.isDraining(source.endpoint().labels())) {
          groups.add(group(source, settings, redact));
        }
      } catch (IllegalArgumentException e) {
        rejections.add(new Labelled.Rejection(source, String.valueOf(e.getMessage())));
      }
    }
    return new PrometheusTargets(groups, rejections);
  }

  private static Group group(
      Labelled source, Map<String, String> settings, BinaryOperator<String> redact) {
    Map<String, String> labels = new TreeMap<>();
    labels.put(META + "endpoint", source.endpoint().name());
    labels.put(META + "host", source.host().name());
    labels.put(META + "network", source.network().name());
    // Prometheus shows discovered labels to everyone who can open its UI.
    source
        .endpoint()
        .labels()
        .forEach((key, value) -> {
          if (PublicLabels.includes(key)) {
            labels.put(META + "label_" + key.replaceAll("\\W", "_"), redact.apply(key, value));
          }
        });
    setting(settings, "path", "/[!-~&&[^?#]]*", "a path such as /metrics, without a query")
        .ifPresent(path -> labels.put("__metrics_path__", path));
    setting(settings, "scheme", "https?", "http or https")
        .ifPresent(scheme -> labels.put("__scheme__", scheme));
    return new Group(
        List.of(
            source.address(
                settings.get("port"), PortRange.Protocol.TCP::equals, "prometheus.io/port")),
        labels);
  }

  private static Optional<String> setting(
      Map<String, String> settings, String key, String pattern, String expected) {
    String value = settings.get(key);
    if (value != null && !value.matches(pattern)) {
      throw new IllegalArgumentException("prometheus.io/" + key + " must be " + expected);
    }
    return Optional.ofNullable(value);
  }
}
