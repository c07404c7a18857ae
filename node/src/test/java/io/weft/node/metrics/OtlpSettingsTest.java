package io.weft.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.ConfigResult;
import io.weft.overlay.config.WeftConfig;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtlpSettingsTest {
  private static final String FILE = "otlp: {endpoint: 'http://localhost:1/file'}";

  /** Variables are NAME=VALUE; a name without OTEL_ is an option of the exporter. */
  static OtlpSettings settings(String yaml, String... variables) {
    return new OtlpSettings(file(yaml), environment(variables), "prod", "one", "abc");
  }

  private static WeftConfig.Export file(String yaml) {
    return ((ConfigResult.Valid) ConfigLoader.load("weft.yaml", yaml, Map.of(), Map.of()))
        .config()
        .config()
        .otlp();
  }

  private static Map<String, String> environment(String... variables) {
    Map<String, String> environment = new HashMap<>();
    for (String variable : variables) {
      String[] pair = variable.split("=", 2);
      environment.put(
          pair[0].replaceFirst("^(?!OTEL_|(?i).*_proxy)", "OTEL_EXPORTER_OTLP_"), pair[1]);
    }
    return environment;
  }

  private static boolean exports(String yaml, String... variables) {
    return new MetricRegistries(file(yaml), environment(variables), "prod", "one", "abc").all()
        instanceof CompositeMeterRegistry;
  }

  @Test
  void onlyAnEndpointTurnsTheExportOn() {
    assertThat(exports("", "ENDPOINT= ", "TRACES_ENDPOINT=http://localhost")).isFalse();
    assertThat(exports("", "ENDPOINT=http://localhost")).isTrue();
    assertThat(exports("", "METRICS_ENDPOINT=http://localhost")).isTrue();
    assertThat(exports(FILE, "OTEL_SDK_DISABLED=false")).isTrue();
    assertThat(exports(FILE, "OTEL_SDK_DISABLED=TRUE")).isFalse();
    assertThat(exports(FILE, "OTEL_METRICS_EXPORTER=none")).isFalse();
  }

  @Test
  void thePathIsAppendedExceptToTheMetricsEndpoint() {
    Map.of(
            "ENDPOINT=", "http://localhost:1/file/v1/metrics",
            "ENDPOINT=http://localhost", "http://localhost/v1/metrics",
            "ENDPOINT=https://[::1]:4318/a/?b=c", "https://[::1]:4318/a/v1/metrics?b=c",
            "ENDPOINT=http://localhost/a/v1/metrics", "http://localhost/a/v1/metrics",
            "ENDPOINT=http://localhost/v1/metrics/?b", "http://localhost/v1/metrics?b",
            "METRICS_ENDPOINT=http://localhost/a", "http://localhost/a")
        .forEach((variable, url) -> assertThat(settings(FILE, variable).url).hasToString(url));
  }

  @Test
  void theMostSpecificSettingWins() {
    OtlpSettings settings =
        settings(
            "otlp: {timeout: 3s, compression: gzip, interval: 5m, attributes: {a: file, b: file}}",
            "ENDPOINT=nonsense",
            "METRICS_ENDPOINT=http://localhost",
            "PROTOCOL=grpc",
            "METRICS_PROTOCOL=http/protobuf",
            "TRACES_PROTOCOL=grpc",
            "HEADERS=generic=1",
            "METRICS_HEADERS=key = a+b%2C%20c== ,",
            "TIMEOUT=7000",
            "METRICS_TEMPORALITY_PREFERENCE=Delta",
            "OTEL_RESOURCE_ATTRIBUTES=b=x%3Dy,service.name=loses",
            "OTEL_SERVICE_NAME=wins");
    assertThat(settings.problems).isEmpty();
    assertThat(settings.headers).isEqualTo(Map.of("key", "a+b, c=="));
    assertThat(settings.timeoutMillis).isEqualTo(7_000);
    assertThat(settings.intervalMillis).isEqualTo(300_000);
    assertThat(settings.gzip).isTrue();
    assertThat(settings.temporality).isEqualTo("delta");
    assertThat(settings.attributes)
        .containsAllEntriesOf(
            Map.of(
                "a", "file", "b", "x=y", "service.name", "wins", "service.instance.id", "one-abc"));
  }

  @Test
  void aVariableCannotDivertTheHeadersFile() {
    String file = "otlp: {endpoint: 'https://localhost', headersFile: /headers}";
    assertThat(settings(file, "ENDPOINT=https://localhost/a").headersFile).isEqualTo("/headers");
    OtlpSettings diverted = settings(file, "ENDPOINT=http://localhost");
    assertThat(diverted.headersFile).isEmpty();
    assertThat(diverted.problems).singleElement().asString().contains("otlp.headersFile");
  }

  @Test
  void theTimeoutEndsBeforeTheNextExport() {
    assertThat(settings(FILE, "TIMEOUT=0").timeoutMillis).isEqualTo(48_000);
    assertThat(settings(FILE, "OTEL_METRIC_EXPORT_TIMEOUT=5").timeoutMillis).isEqualTo(5);
  }

  @Test
  void aBadDestinationIsReportedAndStopsTheExport() {
    assertReported(
        false,
        "ENDPOINT=localhost:4317",
        "ENDPOINT=http://",
        "ENDPOINT=http://localhost:99999",
        "ENDPOINT=http://user:secret@localhost",
        "PROTOCOL=grpc",
        "HEADERS=Bearer secret",
        "HEADERS=a=%secret",
        "OTEL_METRICS_EXPORTER=console");
  }

  @Test
  void otherBadVariablesAreOnlyReported() {
    assertReported(
        true,
        "TIMEOUT=10s",
        "TIMEOUT=-1",
        "COMPRESSION=zstd",
        "CLIENT_KEY=/secret",
        "HEADER=a=secret",
        "METRICS_TEMPORALITY_PREFERENCE=lowmemory",
        "OTEL_METRIC_EXPORT_INTERVAL=0",
        "OTEL_RESOURCE_ATTRIBUTES==a",
        "OTEL_SDK_DISABLED=1",
        "OTEL_CONFIG_FILE=/a");
  }

  private static void assertReported(boolean usable, String... variables) {
    for (String variable : variables) {
      OtlpSettings settings = settings(FILE, variable);
      assertThat(settings.usable).as(variable).isEqualTo(usable);
      assertThat(settings.problems)
          .singleElement()
          .asString()
          .contains(variable.split("=", 2)[0])
          .doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http://a.test        | http_proxy=p:1 HTTP_PROXY=q:2                     | p:1
          http://a.test        | http_proxy= HTTP_PROXY=http://q/                  | q:80
          http://a.test        | https_proxy=p:1                                   |
          https://a.test       | http_proxy=p:1 HTTPS_PROXY=http://u:p@s/s@[::1]:2 | [::1]:2
          http://localhost     | http_proxy=p:1                                    |
          http://127.1.2.3     | http_proxy=p:1                                    |
          http://[::1]         | http_proxy=p:1                                    |
          http://a.test        | http_proxy=p:1 NO_PROXY=*                         |
          http://b.a.test      | http_proxy=p:1 no_proxy=x,A.test                  |
          http://a.test        | http_proxy=p:1 no_proxy=.a.test                   |
          http://ba.test       | http_proxy=p:1 no_proxy=a.test,,10.0.0.0/8        | p:1
          http://a.test:4318   | http_proxy=p:1 no_proxy=*.test:4318               |
          http://a.test:4318   | http_proxy=p:1 no_proxy=a.test:80                 | p:1
          http://192.0.2.7     | http_proxy=p:1 no_proxy=a.test,192.0.2.0/24       |
          http://192.0.2.7     | http_proxy=p:1 no_proxy=2.7,fd00::/8              | p:1
          http://[fd00::1]:43  | http_proxy=p:1 no_proxy=[fd00:0::1]:43            |
          """)
  void theProxyVariablesSelectAProxy(String url, String variables, String proxy) {
    OtlpSettings settings = settings("", ("ENDPOINT=" + url + " " + variables).split(" ", -1));
    assertThat(settings.proxy.map(Object::toString).orElse(null)).isEqualTo(proxy);
  }

  @Test
  void anUnsupportedProxyStopsTheExportUnlessTheCollectorIsExempt() {
    OtlpSettings settings =
        settings("", "ENDPOINT=http://a.test/b?key=secret", "http_proxy=socks5://u:secret@p:1");
    assertThat(settings.problems)
        .singleElement()
        .asString()
        .contains("http_proxy is not supported, so no metrics are exported", "no_proxy")
        .doesNotContain("secret");
    assertThat(settings.usable).isFalse();
    assertThat(
            settings("", "ENDPOINT=http://a.test", "http_proxy=https://p:1", "no_proxy=a.test")
                .usable)
        .isTrue();
    assertThat(settings.destination()).isEqualTo("http://a.test/b/v1/metrics");
  }
}
