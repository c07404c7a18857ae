package io.weft.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.node.api.WeftVersion;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The configuration's {@code otlp} section, overridden by OpenTelemetry's variables. Those may be
 * meant for another program, so a bad one is a warning. Warnings omit the value, which may be a
 * credential.
 */
final class OtlpSettings {
  private static final String GENERIC = "OTEL_EXPORTER_OTLP_";
  private static final String METRICS = GENERIC + "METRICS_";
  private static final String PAIRS = "use name=value pairs, percent-encoded and comma-separated";

  final List<Problem> problems = new ArrayList<>();
  final Map<String, String> attributes = new TreeMap<>();
  final URI url;
  final Map<String, String> headers;
  final Optional<OtlpProxy> proxy;
  final String headersFile;
  final String certificate;
  final boolean gzip;
  final String temporality;
  final long intervalMillis;
  final long timeoutMillis;

  /** False if the destination, its proxy, the protocol or the credentials are not understood. */
  final boolean usable;

  private final Map<String, String> unread = new TreeMap<>();
  private String consequence = "no metrics are exported";

  OtlpSettings(
      WeftConfig.Export file,
      Map<String, String> environment,
      String cluster,
      String host,
      String id) {
    environment.forEach((name, value) -> unread.put(name, value.strip()));
    unread.values().removeIf(String::isEmpty);
    String endpoint = option("ENDPOINT");
    if (!unread.containsKey(endpoint)) {
      endpoint = "otlp.endpoint";
      unread.put(endpoint, file.endpoint());
    }
    boolean complete = endpoint.startsWith(METRICS);
    url =
        read(
            endpoint,
            URI.create(""),
            text -> url(text, complete),
            "use an http or https URL, and put credentials in a header");
    choice(option("PROTOCOL"), "", "http/protobuf");
    read(
        "OTEL_METRICS_EXPORTER",
        "",
        text -> require(text.matches("(?i)(.*, *)?otlp( *,.*)?"), text),
        "use otlp or none");
    headers = read(option("HEADERS"), Map.of(), OtlpSettings::pairs, PAIRS);
    proxy = problems.isEmpty() ? proxy(environment) : Optional.empty();
    usable = problems.isEmpty();

    consequence = "it has no effect";
    // An inherited variable must not divert the credentials of the configured collector.
    String origin = url.getScheme() + "://" + url.getRawAuthority() + "/";
    boolean diverted = !file.endpoint().isEmpty() && !(file.endpoint() + "/").startsWith(origin);
    headersFile = diverted ? "" : file.headersFile();
    if (usable && !headersFile.equals(file.headersFile())) {
      report("otlp.headersFile for another server than otlp.endpoint", "unset " + endpoint);
    }
    certificate = read(option("CERTIFICATE"), file.certificate(), text -> text, "");
    gzip = choice(option("COMPRESSION"), file.compression(), "gzip", "none").equals("gzip");
    temporality =
        choice(METRICS + "TEMPORALITY_PREFERENCE", file.temporality(), "cumulative", "delta");
    intervalMillis = millis("OTEL_METRIC_EXPORT_INTERVAL", file.intervalMillis(), 100);
    long limit =
        Math.min(
            millis(option("TIMEOUT"), file.timeoutMillis(), 0),
            millis("OTEL_METRIC_EXPORT_TIMEOUT", Long.MAX_VALUE, 0));
    // Exports that overran the interval would be followed by a burst of late ones.
    timeoutMillis = Math.min(limit, intervalMillis * 4 / 5);

    attributes.put("service.namespace", cluster);
    attributes.put("service.instance.id", host + "-" + id); // names need not be unique
    attributes.put("service.version", WeftVersion.current());
    attributes.put("host.name", host);
    attributes.putAll(file.attributes());
    attributes.putAll(read("OTEL_RESOURCE_ATTRIBUTES", Map.of(), OtlpSettings::pairs, PAIRS));
    String service = attributes.getOrDefault("service.name", "weft");
    attributes.put("service.name", unread.getOrDefault("OTEL_SERVICE_NAME", service));

    choice("OTEL_SDK_DISABLED", "", "true", "false");
    choice(METRICS + "DEFAULT_HISTOGRAM_AGGREGATION", "", "explicit_bucket_histogram");
    unread.remove(option("INSECURE")); // specified to have no effect on HTTP
    unread.keySet().stream()
        .filter(name ->
            name.matches("OTEL_(EXPORTER_OTLP_(?!TRACES|LOGS|PROFILES)|METRIC|.*CONFIG_FILE).*"))
        .forEach(name -> report(name, "remove it from the agent's environment"));
  }

  private Optional<OtlpProxy> proxy(Map<String, String> environment) {
    try {
      return OtlpProxy.of(url, environment);
    } catch (IllegalArgumentException _) {
      report(
          "the value of " + url.getScheme() + "_proxy",
          "use http://[USER:PASSWORD@]HOST:PORT, or list the collector in no_proxy");
      return Optional.empty();
    }
  }

  /** The URL for messages, without the query, which may hold a key. */
  String destination() {
    return url.toString().replaceFirst("[?#].*", "");
  }

  String remedy() {
    return proxy.isPresent()
        ? "check the proxy and the collector, or list the collector in no_proxy to reach it directly"
        : "check the collector, and the otlp settings or OTEL_* variables";
  }

  /** The variable that sets an exporter option: the one for metrics replaces the generic one. */
  private String option(String name) {
    if (!unread.containsKey(METRICS + name)) {
      return GENERIC + name;
    }
    unread.remove(GENERIC + name);
    return METRICS + name;
  }

  private <T> T read(String variable, T fallback, Function<String, T> parser, String remedy) {
    String text = unread.remove(variable);
    try {
      return text == null ? fallback : parser.apply(text);
    } catch (IllegalArgumentException _) {
      report("the value of " + variable, remedy);
      return fallback;
    }
  }

  private void report(String subject, String remedy) {
    String message = subject + " is not supported, so " + consequence;
    problems.add(Problem.warn("otlp-config", message, remedy + ", then restart the agent"));
  }

  private String choice(String variable, String fallback, String... words) {
    unread.computeIfPresent(variable, (_, text) -> text.toLowerCase(Locale.ROOT));
    String remedy = "use " + String.join(" or ", words);
    return read(variable, fallback, text -> require(List.of(words).contains(text), text), remedy);
  }

  /** Reads a duration, in which 0 means no limit. */
  private long millis(String variable, long fallback, int min) {
    Function<String, Long> parser =
        text -> require(Integer.parseInt(text) >= min, Long.valueOf(text));
    long value = read(variable, fallback, parser, "use a number of milliseconds, at least " + min);
    return value == 0 ? Long.MAX_VALUE : value;
  }

  private static URI url(String text, boolean complete) {
    URI url =
        URI.create(
            complete ? text : text.replaceFirst("(/v1/metrics)?/?(?=[?#]|$)", "/v1/metrics"));
    boolean http = text.matches("(?i)https?://[^/@]+(/.*)?");
    return require(http && url.getHost() != null && url.getPort() <= 65_535, url);
  }

  private static Map<String, String> pairs(String text) {
    Map<String, String> pairs = new TreeMap<>();
    // Unlike in a form, a plus is not a space: Base64 credentials contain it.
    for (String item : text.replace("+", "%2B").split(",", -1)) {
      if (!item.isBlank()) {
        String[] pair = require(item.strip().indexOf('=') > 0, item.strip().split(" *= *", 2));
        pairs.put(URLDecoder.decode(pair[0], UTF_8), URLDecoder.decode(pair[1], UTF_8));
      }
    }
    return pairs;
  }

  private static <T> T require(boolean valid, T value) {
    if (!valid) {
      throw new IllegalArgumentException();
    }
    return value;
  }
}
