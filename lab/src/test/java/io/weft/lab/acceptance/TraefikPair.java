package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.overlay.labels.TraefikOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Two real Traefiks that see one host's containers: through the Docker provider, and through Weft.
 */
final class TraefikPair implements AutoCloseable {
  private static final int DOCKER = 8071;
  private static final int WEFT = 8072;

  private final Host host;

  TraefikPair(Host host, String token, String dockerFlags, String query) {
    this.host = host;
    start(DOCKER, "--providers.docker.exposedbydefault=false " + dockerFlags);
    start(
        WEFT,
        "--providers.http.{pollinterval=500ms,'headers.Authorization=Bearer %s','endpoint=http://127.0.0.1:7941/discovery/traefik?%s'}"
            .formatted(token, query));
  }

  private void start(int port, String provider) {
    host.spawn(
        "traefik" + port,
        "%s --global.checknewversion=false --api.insecure --providers.providersthrottleduration=100ms --entrypoints.{traefik.address=127.0.0.1:%2$d,web.address=127.0.0.2:%2$d,udp.address=127.0.0.1:%2$d/udp} %3$s"
            .formatted(Prometheus.TOOLS.program("traefik"), port, provider));
  }

  /** A label for every option, with a value other than its default. */
  static List<String> everyOption() {
    List<String> labels = new ArrayList<>(List.of("traefik.enable=true"));
    TraefikOptions.ALL.forEach((key, option) -> {
      String value =
          switch (option.type()) {
            case TEXT -> "81";
            case LIST -> "a, b";
            case NUMBER -> "7";
            case DURATION -> "1m30s";
            case FLAG -> String.valueOf(!"true".equals(option.defaultValue()));
            case SECTION -> "true";
          };
      if (!key.endsWith("server.url")) { // it excludes the port
        labels.add(
            "traefik.%s=%s"
                .formatted(
                    key.replace("stores.*", "stores.default")
                        .replace("*", "All")
                        .replace("[]", "[0]"),
                    value));
      }
    });
    return labels;
  }

  /** Waits until Docker's side has or lacks the text, and both run the same configuration. */
  void untilSame(String text, boolean present) throws Exception {
    try {
      AcceptanceLab.until(
          "the providers agree, and '" + text + "' is " + (present ? "present" : "absent"),
          () -> {
            Set<String> expected = running(DOCKER);
            return expected.toString().contains(text) == present && expected.equals(running(WEFT));
          });
    } catch (AssertionError timeout) {
      Set<String> expected = running(DOCKER);
      Set<String> actual = running(WEFT);
      assertThat(actual.stream().filter(value -> !expected.contains(value)).toList())
          .as("only Weft's, and only Docker's")
          .isEqualTo(expected.stream().filter(value -> !actual.contains(value)).toList());
      throw timeout;
    }
  }

  /** Every value, with each object's status and errors. */
  private Set<String> running(int port) throws IOException {
    String body = host.run("curl -sf 127.0.0.1:" + port + "/api/rawdata").out();
    JsonNode data = new ObjectMapper().readTree(body.replaceAll("@(docker|http)", "@provider"));
    data.path("routers").forEach(router -> removeLoopGuard((ObjectNode) router));
    Set<String> values = new TreeSet<>();
    flatten("", data, values);
    values.removeIf(value -> value.contains(".loop-guard@") || value.contains("/serverStatus/"));
    values.removeIf(value -> value.endsWith("/servers={}")); // what is left of an unhealthy server
    return values;
  }

  /** The Docker provider's own guard does not show in the API. */
  private static void removeLoopGuard(ObjectNode router) {
    if (router.path("middlewares") instanceof ArrayNode middlewares) {
      middlewares.removeIf(name -> name.asString().contains(".loop-guard"));
    }
    router.put(
        "rule",
        router
            .path("rule")
            .asString()
            .replaceFirst("^\\((.*)\\) && !Header\\(`X-Weft-Router.*", "$1"));
  }

  private static void flatten(String path, JsonNode node, Set<String> values) {
    if (node.isArray()) {
      for (int i = 0; i < node.size(); i++) {
        if (path.matches(".*/(servers|usedBy|error)")) { // in any order
          values.add(path + "=" + node.get(i));
        } else {
          flatten(path + "/" + i, node.get(i), values);
        }
      }
    } else if (node.isEmpty()) {
      values.add(path + "=" + node);
    } else {
      node.forEachEntry((key, child) -> flatten(path + "/" + key, child, values));
    }
  }

  @Override
  public void close() {
    host.kill("traefik" + DOCKER);
    host.kill("traefik" + WEFT);
  }
}
