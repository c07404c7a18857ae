package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The examples of manifests, label services and discovery, with real Docker, Prometheus and
 * Traefik.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeclarativeTest {
  private static final Path EXAMPLES = Path.of("../examples").toAbsolutePath().normalize();
  private static final Path FIXTURES = Path.of("src/test/resources/discovery").toAbsolutePath();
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
    String route = "echo 'routes: [{network: store, subnet: 203.0.113.0/24, host: h1}]'";
    assertThat(one.sh(route + " | weft apply --adopt -f -")).contains(" adopted\n");
    one.sh("head -4 " + file + " | weft apply --prune -f -");
    until("h1 withdraws", () -> !one.sh("weft route ls").contains("203.0.113.0/24"));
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
    String dashboard = DockerChecks.DASHBOARD;
    until("its check fails", () -> two.sh(dashboard).contains("http:80/[redacted] failed"));
    assertThat(two.sh(dashboard)).doesNotContain("hunter2");
    one.sh("weft network update hello_default --no-label-services");
    untilWarning(two, "takes no services from labels");
  }

  @Test
  void prometheusAndTraefikFindContainersOnAllHosts() throws Exception {
    SharedHosts.createNetwork(one, "site", "10.51.0.0/16", null);
    one.sh("echo 'admin: {bind: 172.17.0.1}' >>/etc/weft/weft.yaml");
    one.stopAgent();
    one.startAgent();
    one.sh("weft discovery enable >/run/weft-token");
    one.sh(
        "PROXY=%s SCRAPER=%s DISCOVERY_TOKEN=$(cat /run/weft-token) docker compose -f %s/discovery/tools.yaml -f %s/tools.yaml up -d --pull never"
            .formatted(
                Path.of(Prometheus.TOOLS.program("traefik")).toRealPath(),
                Path.of(Prometheus.TOOLS.program("prometheus")).toRealPath(),
                EXAMPLES,
                FIXTURES));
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

    assertThat(one.sh(SITE.replace("site.example", "traefik-tools")))
        .as("no endless loop")
        .startsWith("404");
    two.sh("docker run -d --name stray --network host -l traefik.enable=true busybox");
    untilOmitted(one, "stray on h2");
    two.sh(
        "docker run -d --name typo --network site -l traefik.enable=true -l traefik.http.routers.typo.rlue=hunter2 busybox");
    untilOmitted(one, "typo.rlue is not a supported label");
    untilWarning(one, "discovery-labels");
    two.sh(
        """
        docker run -d --name private --network site -l note=hunter2 -l traefik.enable=true \
          -l prometheus.io/scrape=true -l prometheus.io/port=1 \
          -l 'traefik.http.routers.private.rule=Host(`private.example`)' \
          -l traefik.http.routers.private.service=site -l traefik.http.routers.private.middlewares=mark \
          -l traefik.http.middlewares.mark.headers.customResponseHeaders.X-Mark=$(seq -s, 2000)hunter2 busybox
        """);
    until(
        "Traefik still takes updates",
        () -> one.sh(SITE.replace("site.", "private.") + " -i").contains(",2000hunter2"));
    String admin = "curl -s 127.0.0.1:7941/";
    String token = " -H \"Authorization: Bearer $(cat /run/weft-token)\"";
    assertThat(one.sh(admin + "discovery/traefik" + token)).contains("Host(`traefik-tools`)");
    for (String command : List.of(DockerChecks.DASHBOARD, admin + "discovery/prometheus" + token)) {
      assertThat(one.sh(command)).contains("private").doesNotContain("hunter2");
    }
    assertThat(one.sh(admin + "discovery/traefik -i")).startsWith("HTTP/1.1 401");

    one.sh("docker rm -f site-stable-1");
    two.sh("docker rm -f site-canary-1 private typo stray");
    until("the routers go with their containers", () -> one.run(SITE).out().startsWith("404"));
    assertThat(one.sh("weft discovery disable; " + admin + "discovery/traefik -i" + token))
        .contains("HTTP/1.1 401");

    String older = "0".repeat(64);
    one.sh("umask 077; echo " + older + " >/var/lib/weft/discovery-token");
    String asOlder = " -H 'Authorization: Bearer " + older + "'";
    assertThat(one.sh(admin + "discovery/traefik" + asOlder))
        .as("an upgrade adds no route")
        .contains("traefik-tools")
        .doesNotContain("routers");
    assertThat(one.sh(admin + "discovery/traefik?defaultRule=Host%28%60a%60%29" + asOlder))
        .contains("Host(`a`)");
    one.sh("docker rm -f tools-traefik-1 tools-prometheus-1");
  }

  @Test
  @Tag("slow")
  void labelsMeanWhatTheyMeanToTraefiksDockerProvider() throws Exception {
    // The Docker provider sees exposed ports only if a container is on one of Docker's bridges.
    DockerChecks.createNetwork(hosts, "edge", "--subnet 10.52.0.0/16");
    DockerChecks.createNetwork(hosts, "back", "--subnet 10.53.0.0/16");
    String token = two.sh("weft discovery enable");
    Files.write(two.path("/run/labels"), TraefikPair.everyOption());
    two.sh("docker compose -f " + FIXTURES + "/labels.yaml up -d --pull never");
    two.sh("docker run -d --name my_shop-options --network edge --label-file /run/labels busybox");
    two.sh(
        "docker run -d --name my_shop.solo --network edge -p 127.0.0.1::99 --expose 100-130 -l zone=dmz -l traefik.enable=true busybox");
    try (var pair = new TraefikPair(two, token, "", "network=edge,back")) {
      pair.untilSame("/All@provider/headers/stsSeconds=7", true);
      for (String name : two.sh("docker ps -f name=bad- --format {{.Names}}").lines().toList()) {
        untilOmitted(two, name);
      }
      two.sh("docker exec my_shop-bad-health-1 touch /ready");
      pair.untilSame("bad-health", true);
      two.sh(
          "docker exec my_shop-bad-health-1 rm /ready; docker stop my_shop-sidecar-1 my_shop-replicas-1");
      pair.untilSame("bad-health", false);
    }
    String constraints =
        "Label(`zone`, \"dmz\") || LabelRegex(`com.docker.compose.service`, `lic|^st`)"
            + " && !(Label(`traefik.enable`, `True`) || Label(`traefik.enable`, ``))";
    try (var pair =
        new TraefikPair(
            two,
            token,
            "'--providers.docker.constraints=" + constraints + "'",
            "network=edge,back&constraints="
                + URLEncoder.encode(constraints, StandardCharsets.UTF_8))) {
      pair.untilSame("my-shop-solo", true);
      pair.untilSame("staff.test", false);
    }
    two.sh("docker pause my_shop-streams-1");
    String rule = "Host(`{{.Name}}.test`) || Host(`{{ normalize .ContainerName }}`)";
    try (var pair =
        new TraefikPair(
            two,
            token,
            "--providers.docker.allowemptyservices '--providers.docker.defaultrule=" + rule + "'",
            "network=edge,back&allowEmptyServices=true&defaultRule="
                + URLEncoder.encode(rule, StandardCharsets.UTF_8))) {
      pair.untilSame("bad-health-my-shop.test", true);
      two.sh("docker rm -f $(docker ps -aqf name=my_shop)");
      pair.untilSame("@provider", false);
    }
    // Stays paused: the hosts must still go down.
    two.sh("docker pause $(docker run -d --network none busybox)");
  }

  @Test
  @Tag("slow")
  void aPolicyNeverMissesALongLabel() throws Exception {
    SharedHosts.createNetwork(one, "vault", "10.54.0.0/16", null);
    String key = "k".repeat(300);
    String labels = " --network vault -l note=$(seq -s, 5000) -l " + key + "=v busybox";
    String ip =
        one.sh(
            "docker run -d --name safe"
                + labels
                + " >/dev/null; docker inspect -f {{.NetworkSettings.Networks.vault.IPAddress}} safe");
    one.sh("docker run -d --name guest --network vault busybox");
    String ping = "docker exec guest ping -c1 -W1 " + ip;
    until("it responds", () -> one.succeeds(ping));

    one.sh("echo '{name: vault, network: vault, select: {" + key + ": v}}' | weft policy apply -");
    untilWarning(one, "labels or policy of container safe");
    until("it is disconnected", () -> !one.succeeds(ping));
    assertThat(one.run("docker run --rm" + labels + " true").err())
        .contains("255 characters in a key");
    one.sh("weft policy rm vault");
    until("it is connected again", () -> one.succeeds(ping));

    one.sh(
        """
        echo '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: noted},
          spec: {podSelector: {matchExpressions: [{key: note, operator: Exists}]}}}' | weft policy apply --network vault -
        """);
    until("the policy selects it", () -> !one.succeeds(ping));
    one.sh("docker exec safe ping -c1 -W5 guest");
  }

  private static void untilOmitted(Host host, String text) throws Exception {
    until(
        "an event reports: " + text,
        () ->
            host.client().events(0).events().stream()
                .anyMatch(event ->
                    event.type().equals("discovery-omitted") && event.toString().contains(text)));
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
    Schema schema =
        SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
            .getSchema(Files.readString(Path.of("../node/src/main/packaging/weft.schema.json")));
    assertThat(schema.validate(manifest, InputFormat.YAML)).isEmpty();
    assertThat(schema.validate(manifest.replace("subnet", "subent"), InputFormat.YAML))
        .isNotEmpty();
  }
}
