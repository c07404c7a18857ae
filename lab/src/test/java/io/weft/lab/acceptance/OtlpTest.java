package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Families;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An agent exports to a real VictoriaMetrics, which demands TLS and a password, and through Squid.
 */
@Tag("ci")
class OtlpTest {
  private static final String URL = "https://127.0.0.1:8428";
  private static final String CREDENTIALS = "d2VmdDpodW50ZXIy"; // weft:hunter2

  @TempDir Path directory;
  private AcceptanceLab lab;

  @Test
  void anAgentExportsOnlyOnceAnEndpointIsSet() throws Exception {
    Prometheus.TOOLS.program("victoria-metrics");
    Programs.require("openssl");
    Programs.require("curl", "squid", "unshare");
    Path classes = directory.resolve("classes");
    try (AcceptanceLab started = AcceptanceLab.up(1, Families.DUAL, loggingClassesTo(classes))) {
      lab = started;
      assertThat(scrape()).contains("weft_quorum");
      assertThat(
              lab.sh(
                      1,
                      "cut -d' ' -f1 "
                          + classes
                          + " | grep -iE 'otlp|io[.]opentelemetry|net[.]http|MetricRegistries$'")
                  .strip())
          .isEqualTo("io.weft.node.metrics.MetricRegistries");

      restartWithExport();
      awaitFailure("connect");
      assertThat(warnings()).contains("otlp-config", "HISTOGRAM_AGGREGATION");
      Process receiver = startReceiver();
      try {
        awaitFailure("SSLHandshakeException");
        Files.write(
            directory.resolve("ca.pem"), Files.readAllBytes(directory.resolve("server.pem")));
        everyMetricArrivesWithoutAScrape();

        lab.sh(1, "kill -STOP " + receiver.pid());
        awaitFailure("no response");
        assertThat(
                lab.sh(
                    1,
                    "curl -sS --noproxy '*' --unix-socket "
                        + lab.lab().socket(1)
                        + " http://localhost/v1/diagnostics"))
            .contains("otlp-failed", "otlp.certificate")
            .doesNotContain(CREDENTIALS);
        lab.sh(1, "kill -CONT " + receiver.pid());
        until("the warning ends", () -> !warnings().contains("otlp-failed"));
        assertThat(lab.lab().lastLines(1, 1_000).toString()).doesNotContain(CREDENTIALS);
        until(
            "the ended warning is stale",
            () -> received("weft_warning{code=\"otlp-failed\"}").contains("} NaN "));
        exportsOnlyThroughTheProxy();
      } finally {
        receiver.destroyForcibly().waitFor();
      }
    }
  }

  private void restartWithExport() throws IOException {
    for (String name : List.of("ca", "server")) {
      lab.sh(
          1,
          ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test"
                  + " -addext subjectAltName=IP:127.0.0.1,IP:198.51.100.1,DNS:collector.test"
                  + " -keyout %1$s.key -out %1$s.pem 2>&1")
              .formatted(directory.resolve(name)));
    }
    lab.lab().terminate(1);
    lab.lab()
        .running(
            agent(
                "OTEL_EXPORTER_OTLP_ENDPOINT=" + URL + "/opentelemetry",
                "OTEL_EXPORTER_OTLP_HEADERS=unused=%zz",
                "OTEL_EXPORTER_OTLP_METRICS_HEADERS=Authorization=Basic%20" + CREDENTIALS,
                "OTEL_EXPORTER_OTLP_COMPRESSION=gzip",
                "OTEL_EXPORTER_OTLP_METRICS_DEFAULT_HISTOGRAM_AGGREGATION=nonsense",
                "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE=nonsense",
                "OTEL_METRIC_EXPORT_INTERVAL=2000",
                "OTEL_RESOURCE_ATTRIBUTES=region=eu%20west",
                "WEFT_OTLP_CERTIFICATE=" + directory.resolve("ca.pem")))
        .start(1);
  }

  private void exportsOnlyThroughTheProxy() throws Exception {
    lab.sh(1, "ip address add 198.51.100.1/32 dev lo");
    Process squid = startSquid();
    try {
      restartWithProxy("collector.test", "wrong", "refused");
      assertThat(received("weft_warning{code=\"otlp-config\"}")).as("at exit").contains("} NaN ");
      awaitFailure("HTTP status 403");
      assertThat(warnings())
          .contains("https://collector.test:8428/opentelemetry/v1/metrics", "proxy 127.0.0.1:3128")
          .doesNotContain("wrong");

      restartWithProxy("collector.test", "hunter%32", "proxied");
      until("Squid relays", () -> received("weft_quorum{route=\"proxied\"}").contains("} 1 "));

      restartWithProxy("198.51.100.1", "wrong", "direct");
      awaitFailure("HTTP status 403");
      assertThat(received("weft_quorum{route=\"direct\"}")).doesNotContain("weft_quorum");
    } finally {
      squid.destroyForcibly().waitFor();
      lab.sh(1, "rm -f /dev/shm/weft" + squid.pid() + "-*");
    }
  }

  private void restartWithProxy(String collector, String password, String route)
      throws IOException {
    lab.lab().terminate(1);
    lab.lab()
        .running(
            agent(
                "https_proxy=http://weft:" + password + "@127.0.0.1:3128",
                "no_proxy=other.test",
                "WEFT_OTLP_ENDPOINT=https://" + collector + ":8428/opentelemetry/v1/metrics",
                "OTEL_EXPORTER_OTLP_HEADERS=Authorization=Basic%20" + CREDENTIALS,
                "OTEL_METRIC_EXPORT_INTERVAL=2000",
                "OTEL_RESOURCE_ATTRIBUTES=route=" + route,
                "WEFT_OTLP_CERTIFICATE=" + directory.resolve("ca.pem")))
        .start(1);
  }

  /** Only Squid can resolve collector.test, and it refuses requests without the credentials. */
  private Process startSquid() throws IOException {
    Files.writeString(directory.resolve("hosts"), "127.0.0.1 collector.test\n");
    Files.write(
        directory.resolve("squid.conf"),
        List.of(
            "http_port 127.0.0.1:3128",
            "hosts_file " + directory.resolve("hosts"),
            "acl known req_header Proxy-Authorization " + CREDENTIALS,
            "http_access allow known",
            "http_access deny all",
            "visible_hostname localhost",
            "dns_nameservers 127.0.0.1",
            "pinger_enable off",
            "access_log none",
            "cache_log /dev/null",
            "pid_filename none"));
    // As root, Squid would switch to a user that the test's user namespace may lack.
    return start(
        "squid",
        "sh",
        "-c",
        "exec unshare --user --map-user=1 --map-group=1 squid -N -n weft$$ -f squid.conf");
  }

  private void everyMetricArrivesWithoutAScrape() throws Exception {
    until("the quorum is exported", () -> received("weft_quorum").contains("} 1 "));
    assertThat(received("weft_quorum"))
        .contains(
            "host_name=\"host1\"",
            "service_name=\"weft\"",
            "service_instance_id=\"host1-",
            "region=\"eu west\"");
    lab.createNetwork(1, "shop", "10.32.0.0/21");
    lab.attach(1, "shop", "db");
    until("the endpoint is exported", () -> received("weft_addresses_used").contains("} 1 "));
    assertThat(received("weft_raft_commit_duration_seconds_bucket")).contains("le=\"0.025\"");

    Set<String> missing = names(scrape().replace("_seconds_max", "_max_seconds"));
    assertThat(missing).hasSizeGreaterThan(40);
    try {
      until(
          "every metric is exported",
          () -> {
            missing.removeAll(names(received("{host_name=\"host1\"}")));
            return missing.isEmpty();
          });
    } catch (AssertionError e) {
      throw new AssertionError("not exported: " + missing, e);
    }
  }

  private Process startReceiver() {
    return start(
        "receiver",
        Prometheus.TOOLS.program("victoria-metrics"),
        "-httpListenAddr=:8428",
        "-storageDataPath=data",
        "-opentelemetry.usePrometheusNaming",
        "-tls",
        "-tlsCertFile=server.pem",
        "-tlsKeyFile=server.key",
        "-httpAuth.username=weft",
        "-httpAuth.password=hunter2");
  }

  private Process start(String name, String... command) {
    try (NetworkNamespace host = lab.hostNamespace(1)) {
      return host.call(
          Programs.command(command)
                  .directory(directory.toFile())
                  .redirectErrorStream(true)
                  .redirectOutput(directory.resolve(name + ".log").toFile())
              ::start);
    }
  }

  /** The samples that the receiver has stored, in the Prometheus text format. */
  private String received(String selector) {
    return lab.sh(
        1,
        "curl -sS --noproxy '*' --cacert %1$s/server.pem -u weft:hunter2 -d format=prometheus --data-urlencode 'match[]=%2$s' %3$s/internal/force_flush %3$s/api/v1/export"
            .formatted(directory, selector, URL));
  }

  private String scrape() {
    return lab.sh(1, "curl -sS --noproxy '*' http://127.0.0.1:7941/metrics");
  }

  private static Set<String> names(String samples) {
    return new TreeSet<>(
        samples
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split("[{ ]", 2)[0])
            .toList());
  }

  private String warnings() {
    return lab.client(1).status().warnings().toString();
  }

  private void awaitFailure(String cause) throws Exception {
    until(
        cause,
        () ->
            lab.client(1).status().warnings().stream()
                .anyMatch(w -> w.code().equals("otlp-failed") && w.message().contains(cause)));
  }

  private static AgentProgram loggingClassesTo(Path file) {
    List<String> command = new ArrayList<>(WeftProcess.PROGRAM.agentPrefix());
    command.add(command.indexOf("-cp"), "-Xlog:class+load:file=" + file + ":none:filecount=0");
    return new AgentProgram(command, WeftProcess.PROGRAM.shortPrefix());
  }

  private static AgentProgram agent(String... variables) {
    List<String> command = new ArrayList<>(List.of("/usr/bin/env"));
    command.addAll(List.of(variables));
    command.addAll(WeftProcess.PROGRAM.agentPrefix());
    return new AgentProgram(command, WeftProcess.PROGRAM.shortPrefix());
  }
}
