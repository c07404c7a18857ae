package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.overlay.labels.TraefikOptions;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The examples of manifests, label services and discovery, with real Docker, Prometheus and
 * Traefik.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeclarativeTest {
  private static final Path EXAMPLES = Path.of("../examples").toAbsolutePath().normalize();
  private static final String SITE = "curl -s -m 5 -H 'Host: site.example' http://192.0.2.1:8070/";

  private DockerHosts hosts;
  private Host one;
  private Host two;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.start("declarative");
    one = hosts.host(1);
    two = hosts.host(2);
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @Test
  void aManifestIsAppliedChangedExportedAndPruned() throws Exception {
    Path file = EXAMPLES.resolve("apply/weft.yaml");
    Outcome bad = one.run("sed s/198.51.100/10.50.0/ " + file + " | weft apply -f -");
    assertThat(bad.err()).contains("standard input:19: route", "overlaps network store");
    assertThat(one.sh("weft apply -f " + file.getParent())).endsWith("4 changed, 0 unchanged");
    assertThat(two.sh("yes '# 2 MB' | head -300000 | cat - " + file + " | weft apply -f -"))
        .isEqualTo("0 changed, 4 unchanged");
    two.sh("ip netns add catalog; weft attach store --netns catalog --name c1 --label app=catalog");
    one.sh("ip netns add client; weft attach store --netns client --name client");
    String routes = SharedHosts.in("client") + "ip route";
    until("h2 advertises", () -> one.sh(routes).contains("198.51.100.0/24"));

    String ip = one.client().service("catalog").ip();
    Path client = one.path("/run/netns/client");
    try (var _ = new TestBackend("c1", two.path("/run/netns/catalog"))) {
      ServiceRig.untilRound(client, ip, 80, "c1");
      try (Socket open = ServiceRig.connect(client, ip, 80)) {
        two.sh(
            "weft service update catalog --port 81:8080 --reset publish --algorithm source-hash --max-fails 3");
        ServiceRig.untilRound(client, ip, 81, "c1");
        assertThat(ServiceRig.ask(open)).startsWith("c1");
        Outcome diff = one.run("weft diff -f " + file);
        assertThat(diff.code()).isEqualTo(1);
        assertThat(diff.out())
            .contains(
                "update service catalog",
                "- algorithm: source-hash",
                "+ ports: [\"80:8080/tcp\"]",
                "\n  health-interval");
        one.sh("weft apply -f " + file);
        ServiceRig.untilRound(client, ip, 80, "c1");
        assertThat(ServiceRig.ask(open)).startsWith("c1");
      }
    }

    one.sh("weft route advertise store 203.0.113.0/24");
    String exported =
        one.sh("weft export -o json | tee /run/all.json; weft diff --prune -f /run/all.json");
    assertThat(exported).contains("203.0.113.0/24", ip);
    assertMatchesSchema(exported);
    assertMatchesSchema(Files.readString(file));
    assertThat(one.sh("head -4 " + file + " | weft apply --prune -f -"))
        .endsWith("3 changed, 1 unchanged");
    until("h2 withdraws", () -> !one.sh(routes).contains("198.51.100.0/24"));
    one.sh("weft route withdraw store 203.0.113.0/24");
    assertThat(one.run("echo 'networks: []' | weft apply --prune -f -").err())
        .contains("has 2 endpoints");
  }

  @Test
  void aComposeFileAloneDefinesAPublishedService() throws Exception {
    String up = compose("labels") + "up -d --pull never; docker exec hello-web-1 hostname";
    Set<String> unseen = new HashSet<>(List.of(two.sh(up), one.sh(up)));
    until(
        "both replicas respond",
        () -> {
          unseen.remove(hosts.router().run("curl -s -m 2 http://192.0.2.1:8060/").out().strip());
          return unseen.isEmpty();
        });
    assertThat(one.sh("docker exec hello-web-1 wget -qO- http://hello")).isNotEmpty();
    assertThat(one.run("weft service update hello --max-fails 5").err())
        .contains("container labels");
    two.sh(
        "docker run -d --network hello_default -l weft.service.name=rival -l weft.service.ports=80 -l weft.service.publish=8060 busybox");
    untilWarning(two, "'hello' already publishes");
    two.sh(
        "docker run -d --network hello_default -l weft.service.name=probed -l weft.service.ports=80 -l weft.service.health=http:/hunter2 busybox");
    String dashboard = "curl -s 127.0.0.1:7941/dashboard/state";
    until("its check fails", () -> two.sh(dashboard).contains("http:80/[redacted] failed"));
    assertThat(two.sh(dashboard)).doesNotContain("hunter2");
    one.sh("weft network update hello_default --no-label-services");
    untilWarning(two, "takes no services from labels");
  }

  @Test
  void prometheusAndTraefikFindContainersOnAllHosts() throws Exception {
    String prometheus = Prometheus.TOOLS.program("prometheus");
    String traefik = Prometheus.TOOLS.program("traefik");
    SharedHosts.createNetwork(one, "site", "10.51.0.0/16", null);
    one.sh(
        "weft expose site; cd /run; cp %s/discovery/*.yml .; weft discovery enable >weft-token; sed -i s/TOKEN/$(cat weft-token)/ traefik.yml"
            .formatted(EXAMPLES));
    one.spawn(
        "prometheus",
        prometheus
            + " --config.file=/run/prometheus.yml --storage.tsdb.path=/run/tsdb --web.listen-address=127.0.0.1:9090");
    one.spawn("traefik", traefik + " --configfile=/run/traefik.yml");
    until("Docker has the network", () -> two.succeeds("docker network inspect site"));
    one.sh(compose("discovery") + "up -d --pull never stable");
    two.sh(compose("discovery") + "up -d --pull never canary");

    until(
        "routing by weight",
        () -> responses("").equals(List.of("canary", "stable", "stable", "stable")));
    assertThat(responses("-H 'X-Canary: yes'")).containsOnly("canary");
    assertThat(one.sh(SITE.replace("site.", "other."))).startsWith("404");
    until(
        "both are scraped",
        () -> {
          String series = one.run("curl -s 127.0.0.1:9090/api/v1/query?query=site_ready").out();
          return series.contains("\"host\":\"h1\"") && series.contains("\"host\":\"h2\"");
        });

    attachEveryOption();
    two.sh(
        "docker run -d --name typo --network site -l traefik.enable=true -l traefik.http.routers.typo.rlue=hunter2 busybox");
    untilWarning(one, "typo.rlue is not a supported label");
    two.sh(
        """
        docker run -d --name private --network site -l note=hunter2 -l traefik.enable=true \
          -l prometheus.io/scrape=true -l prometheus.io/port=1 \
          -l 'traefik.http.routers.private.rule=Host(`private.example`)' \
          -l traefik.http.routers.private.service=site -l traefik.http.routers.private.middlewares=mark \
          -l traefik.http.middlewares.mark.headers.customResponseHeaders.X-Mark=hunter2 busybox
        """);
    until(
        "Traefik still takes updates",
        () -> one.sh(SITE.replace("site.", "private.") + " -i").contains("X-Mark: hunter2"));
    String admin = "curl -s 127.0.0.1:7941/";
    String token = " -H \"Authorization: Bearer $(cat /run/weft-token)\"";
    assertThat(one.sh(admin + "discovery/traefik" + token))
        .contains("accesscontrolmaxage", "passthrough", "\"udp\"", "samesite", "\"domains\":[");
    for (String path : List.of("dashboard/state", "discovery/prometheus" + token)) {
      assertThat(one.sh(admin + path)).contains("private").doesNotContain("hunter2");
    }
    assertThat(one.sh(admin + "discovery/traefik -i")).startsWith("HTTP/1.1 401");

    one.sh("docker rm -f site-stable-1");
    two.sh("docker rm -f site-canary-1 private $(docker ps -qf name=options)");
    until(
        "an empty configuration removes the routers", () -> one.run(SITE).out().startsWith("404"));
    assertThat(one.sh("weft discovery disable; " + admin + "discovery/traefik -i" + token))
        .contains("HTTP/1.1 401");
  }

  /** If Traefik could not decode one of them, it would take no further update. */
  private void attachEveryOption() {
    Map<String, String> containers = new TreeMap<>();
    TraefikOptions.ALL.forEach(
        (key, type) -> {
          String value =
              switch (type) {
                case TEXT, LIST -> "a,b";
                case NUMBER -> "1";
                case DURATION -> "1m30s";
                case FLAG, SECTION -> "true";
              };
          // In parts that fit an endpoint's record.
          String part =
              key.startsWith("http.middlewares")
                  ? "m" + (key.charAt("http.middlewares.*.".length()) % 3)
                  : key.substring(0, 1);
          containers.merge(
              part,
              " -l 'traefik.%s=%s'".formatted(key.replace("*", part).replace("[]", "[0]"), value),
              String::concat);
        });
    containers.forEach(
        (part, labels) ->
            two.sh(
                "docker run -d --network site --name options-"
                    + part
                    + " -l traefik.enable=true"
                    + labels
                    + " busybox"));
  }

  private List<String> responses(String flags) {
    return hosts.router().run((SITE + " " + flags + ";").repeat(4)).out().lines().sorted().toList();
  }

  private static String compose(String example) {
    return "docker compose -f " + EXAMPLES.resolve(example) + "/compose.yaml ";
  }

  private static void untilWarning(Host host, String text) throws Exception {
    until("status reports: " + text, () -> host.client().status().toString().contains(text));
  }

  private static void assertMatchesSchema(String manifest) throws IOException {
    JsonSchema schema =
        JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V7)
            .getSchema(Files.readString(Path.of("../node/src/main/packaging/weft.schema.json")));
    assertThat(schema.validate(new YAMLMapper().readTree(manifest))).isEmpty();
    assertThat(schema.validate(new YAMLMapper().readTree(manifest.replace("subnet", "subent"))))
        .isNotEmpty();
  }
}
