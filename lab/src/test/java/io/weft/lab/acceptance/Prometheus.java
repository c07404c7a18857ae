package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.Json;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real Prometheus with the shipped rules, in a lab host's namespace. */
final class Prometheus implements AutoCloseable {
  static final Path SHIPPED =
      Path.of("../node/src/main/packaging/monitoring").toAbsolutePath().normalize();
  static final Prerequisite TOOLS = new Prerequisite("prometheus");
  private static final String ADDRESS = "127.0.0.1:9090";

  private final NetworkNamespace namespace;
  private final Process process;

  Prometheus(NetworkNamespace namespace, Path directory, List<String> targets) throws IOException {
    this.namespace = namespace;
    Files.writeString(
        directory.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 3s, evaluation_interval: 1s}
        rule_files: ["%s"]
        scrape_configs:
          - {job_name: weft, static_configs: [{targets: %s}]}
        """
            .formatted(SHIPPED.resolve("alerts.yml"), Json.line(targets)));
    process =
        namespace.call(
            Programs.command(
                        TOOLS.program("prometheus"),
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=" + ADDRESS)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("prometheus.log").toFile())
                ::start);
  }

  /** The findings of {@code promtool check metrics}. */
  static List<String> lint(String metrics) throws IOException {
    Process promtool =
        Programs.command(TOOLS.program("promtool"), "check", "metrics")
            .redirectErrorStream(true)
            .start();
    try (var in = promtool.outputWriter(StandardCharsets.UTF_8)) {
      in.write(metrics);
    }
    return promtool.inputReader(StandardCharsets.UTF_8).lines().toList();
  }

  boolean ready() {
    return get("http://" + ADDRESS + "/-/ready").contains("Ready");
  }

  /** The series of an instant query. */
  JsonNode query(String expression) throws IOException {
    return api("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
        .path("result");
  }

  JsonNode api(String path) throws IOException {
    String body = get("http://" + ADDRESS + "/api/v1/" + path);
    assertThat(body).as(path).startsWith("{\"status\":\"success\"");
    return new ObjectMapper().readTree(body).path("data");
  }

  /** The body of a response with any status, fetched from where Prometheus runs. */
  String get(String url) {
    return namespace.call(() -> {
      HttpURLConnection http =
          (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
      try (InputStream in =
          http.getResponseCode() < 400 ? http.getInputStream() : http.getErrorStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
      } catch (ConnectException e) {
        return e.toString();
      } finally {
        http.disconnect();
      }
    });
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
