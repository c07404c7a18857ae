package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static io.weft.lab.acceptance.DockerChecks.since;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * What a default deny closes besides packets, and the commands that prove it, on a Compose stack.
 */
@Tag("ci")
@SharedDockerPair.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DefaultDenyTest {
  private static final String COMPOSE = "docker compose -p shop -f /run/shop.yaml ";
  private static final List<String> CALLS =
      List.of("proxy web", "web api", "api db", "api cache", "worker db", "worker cache");

  private DockerHosts hosts;
  private Host one;
  private Host two;
  private Instant started;

  @BeforeAll
  void start(DockerHosts shared) {
    started = Instant.now();
    hosts = shared;
    one = hosts.host(1);
    two = hosts.host(2);
    DockerChecks.createNetwork(hosts, "blue", "");
  }

  @AfterEach
  void reset() {
    DockerChecks.removePolicy(one, "db");
    one.sh("docker ps -aq | xargs -r docker rm -f");
  }

  private String apply(String keys) {
    return one.sh(
        "echo '{name: db, network: blue, select: {app: db}, %s}' | weft policy apply -"
            .formatted(keys));
  }

  private boolean reaches(String container, String target) {
    return one.succeeds(
        "docker exec %s timeout 1 wget -qO- http://%s".formatted(container, target));
  }

  @Test
  void anImagesLabelIsolatesButGrantsNothingEvenOnceTheImageIsGone() {
    one.sh(
        "for app in web db; do docker import -c \"LABEL app=$app\" /run/busybox.tar is-$app; done");
    apply("allow: [{from: {app: web}}]");
    serve(one, "db", "--network blue -l app=db");
    one.sh(
        """
        run='docker run -d --stop-signal KILL --network blue'
        $run --name web -l app=web is-db sleep 1d
        $run --name fake is-web sleep 1d
        $run --name fake-db is-db sh -c 'echo x >/tmp/index.html; exec httpd -f -h /tmp'
        docker tag is-db kept; docker rmi is-db
        """);
    awaitOutput(one, fetch("web", "db"), "db");
    assertThat(reaches("fake", "db")).isFalse();
    assertThat(reaches("web", "fake-db")).isFalse();
    assertThat(reaches("fake-db", "localhost")).isTrue();

    one.stopAgent();
    one.startAgent();
    awaitOutput(one, fetch("web", "db"), "db");
    assertThat(reaches("fake", "db")).isFalse();
  }

  @Test
  void aLabelLeavesItsHostOnlyOnceSomethingSelectsIt() {
    serve(
        one,
        "db",
        "--network blue -l keeper=vault -l key=hunter2 -l traefik.enable=true -l traefik.http.middlewares.a.basicauth.users=u:hunter2");
    String seen = "weft endpoint inspect db -o json";
    eventually(() -> assertThat(two.sh(seen)).doesNotContain("hunter2", "vault"));
    two.sh(
        "echo '{name: db, network: blue, select: {keeper: vault}, allow: []}' | weft policy apply -");
    eventually(() -> assertThat(two.sh(seen)).contains("vault").doesNotContain("hunter2"));
  }

  @Test
  void theDashboardNeedsTheTokenFromTheSocket() {
    String status =
        "curl -so /dev/null -w '%%{http_code}' -H 'Authorization: Bearer %s' localhost:7941/dashboard/state";
    String token = one.sh("weft dashboard").replaceFirst("(?s).*#token=(\\S+).*", "$1");
    assertThat(one.sh(status.formatted(""))).isEqualTo("401");
    assertThat(one.sh(status.formatted(token))).isEqualTo("200");
    one.sh("weft dashboard --reset");
    assertThat(one.sh(status.formatted(token))).isEqualTo("401");
  }

  @Test
  void anIsolatedContainerKeepsItsHostInTheClusterAndGetsNoMacvlanInterface() {
    apply("allow: []");
    serve(two, "db", "--network blue -l app=db -p 8080:80");
    assertRefused(two, "weft leave", "lift the policies", "db");
    two.sh(
        """
        ip link add lan up type bridge; docker network create -d macvlan -o parent=lan lan
        docker create --name both --network blue -l app=db busybox; docker network connect lan both
        """);
    assertRefused(two, "docker start both", "macvlan");
    two.sh("docker network connect lan db");
    eventually(() -> assertThat(two.run("weft status").out()).contains("set down"));
    two.sh("docker rm -f db both; docker network rm lan; ip link delete lan");
  }

  @Test
  void theVerdictOfAnEndpointOverTheRuleLimitIsTheOneInForce() throws IOException {
    DockerChecks.createNetwork(hosts, "crowded", "");
    serve(one, "db", "--network crowded -l app=db");
    serve(one, "web", "--network crowded");
    Files.writeString(
        one.path("/run/many.yaml"),
        IntStream.range(0, 200)
            .mapToObj(n ->
                "{name: many%d, network: crowded, select: {app: db}, allow: [{ports: [tcp/80%s]}]}"
                    .formatted(
                        n,
                        IntStream.range(0, 30)
                            .mapToObj(i -> ", tcp/" + (1_000 + 60 * n + 2 * i))
                            .collect(Collectors.joining())))
            .collect(Collectors.joining("\n---\n")));
    one.sh("weft policy apply /run/many.yaml");
    eventually(() ->
        assertThat(two.run("weft policy explain web db tcp/80").out())
            .startsWith("denied")
            .contains("could not install"));
    assertThat(reaches("web", "db")).isFalse();
    one.sh("docker rm -f web db");
    eventually(() -> one.sh("weft network rm crowded"));
  }

  @Test
  void anUnhealthyBackendStaysSoWhenItsAgentRestarts() {
    serve(one, "db", "--network blue -l app=db");
    one.sh(
        "weft service create sick --network blue --select app=db --port 80 --health http:/missing --health-interval 200ms --health-timeout 30s");
    Runnable unhealthy =
        () ->
            assertThat(one.client().service("sick").backends())
                .extracting("state")
                .containsExactly("unhealthy");
    eventually(unhealthy);
    one.sh("docker pause db"); // the next check then takes its whole timeout
    one.stopAgent();
    one.startAgent();
    eventually(Duration.ofSeconds(15), unhealthy);
    one.sh("docker unpause db; weft service rm sick");
  }

  @Test
  void severalNamespacesAreNeverMergedIntoOneNetwork() {
    String policy =
        "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: %1$s, namespace: %1$s}, spec: {podSelector: {}}}";
    assertRefused(
        one,
        "printf '%s\\n---\\n%s' | weft policy apply - --network blue"
            .formatted(policy.formatted("a"), policy.formatted("b")),
        "--namespace");
  }

  @Test
  void aDeclaredSubnetWithoutANextHopNeverFollowsTheDefaultRoute() {
    serve(one, "client", "--network blue");
    String route = DockerGatewayTest.in("client") + "ip route get 192.168.77.1";
    assertThat(one.sh(route)).contains(" via ");
    two.stopAgent();
    try {
      one.sh(
          "echo 'routes: [{network: blue, subnet: 192.168.77.0/24, host: h2}]' | weft apply -f -");
      eventually(() -> assertThat(one.sh(route)).doesNotContain(" via "));
    } finally {
      two.startAgent();
    }
  }

  @Test
  void statusNamesATestThatANewContainerBreaks() {
    apply(
        "allow: [{from: {role: ops}}], tests: [{from: {app: web}, to: {app: db}, deny: [tcp/22]}]");
    serve(one, "web", "--network blue -l app=web -l role=ops");
    eventually(() -> assertThat(one.run("weft status").out()).contains("test 1 of policy 'db'"));
  }

  @Test
  @Order(1) // needs a cluster without tests, and the suggested policies keep theirs
  void aHostThatHasNotHeardOfATestCannotBreakIt() throws InterruptedException {
    String opening =
        "{\"name\": \"open\", \"network\": \"blue\", \"select\": {\"app\": \"db\"}, \"allow\": [{\"ports\": [\"tcp/22\"]}]}";
    eventually(() -> assertThat(two.sh("weft network ls")).contains("blue"));
    two.partition();
    CompletableFuture<String> response;
    try {
      apply("allow: [], tests: [{from: {app: web}, to: {app: db}, deny: [tcp/22]}]");
      response =
          CompletableFuture.supplyAsync(() ->
              two.sh(
                  "curl -s --unix-socket /run/weft/weft.sock -H 'Content-Type: application/json' -d '%s' weft/v1/policies"
                      .formatted(opening)));
      Thread.sleep(1_000); // the request must start on the old replica
    } finally {
      two.heal();
    }
    assertThat(response.join()).contains("test 1 of policy 'db'", "would be allowed");
    assertThat(one.sh("weft policy ls")).doesNotContain("open");
  }

  @Test
  void aSuggestionIsShortOutlivesARestartAndGuardsItself() throws IOException {
    Files.writeString(
        one.path("/run/shop.yaml"),
        Stream.of("proxy", "web", "api", "db", "cache", "worker")
            .map(name ->
                "  %s: {image: busybox, stop_signal: KILL, command: \"sh -c 'echo ok >/tmp/index.html; exec httpd -f -h /tmp'\"}\n"
                    .formatted(name))
            .collect(
                Collectors.joining(
                    "",
                    "networks: {default: {driver: weft, ipam: {driver: weft}}}\nservices:\n",
                    "")));
    one.sh(COMPOSE + "up -d");
    Runnable useTheStack =
        () ->
            CALLS.forEach(call ->
                awaitOutput(
                    one,
                    fetch("shop-" + call.split(" ", 2)[0] + "-1", call.split(" ", 2)[1]),
                    "ok"));
    useTheStack.run();
    String suggest = "weft policy suggest shop_default --domains";
    eventually(() ->
        assertThat(one.run(suggest + since(started)).out())
            .contains("from: shop/worker, to: shop/cache"));
    one.sh(COMPOSE + "up -d --force-recreate worker");
    one.stopAgent();
    one.startAgent();
    one.sh(suggest + since(started) + " >/run/policy.yaml || true");
    String file = one.sh("cat /run/policy.yaml");
    assertThat(file.lines()).as(file).hasSizeLessThanOrEqualTo(40);
    assertThat(file)
        .contains("from: shop/proxy, to: shop/web")
        .doesNotContain("cidr", "com.docker", "apiVersion");

    assertThat(one.sh("weft apply -f /run/policy.yaml 2>&1")).doesNotContain("matches");
    useTheStack.run();
    assertThat(reaches("shop-proxy-1", "db")).isFalse();
    assertThat(one.sh("weft policy reach shop/db").lines().skip(1))
        .anyMatch(line -> line.matches(".*shop/api, shop/worker +shop/db +tcp/80"))
        .noneMatch(line -> line.matches(".*(host|outside|DNS|dns).*"));

    String before = one.sh("weft policy ls -o json");
    one.sh("sed '0,/shop\\/proxy/s//shop\\/other/' /run/policy.yaml >/run/broken.yaml");
    assertRefused(
        one, "weft apply -f /run/broken.yaml", "shop/proxy -> shop/web", "would be denied");
    assertThat(one.sh("weft policy ls -o json")).isEqualTo(before);
    String offline = "WEFT_SOCKET=/nowhere weft check -f /run/";
    assertThat(one.sh(offline + "policy.yaml")).contains("tests passed: " + CALLS.size());
    assertRefused(one, offline + "broken.yaml", "broken.yaml", "shop/proxy -> shop/web");
  }
}
