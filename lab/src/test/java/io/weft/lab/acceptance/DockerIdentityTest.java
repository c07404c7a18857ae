package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Runs the identity guide on an admin and a worker, with real PostgreSQL, HAProxy and Traefik. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DockerIdentityTest {
  private static final Path IMAGES = Path.of("../testing/identity/images.yaml").toAbsolutePath();
  private static final Duration LIFETIME = Duration.ofSeconds(12);
  private static final String FILES = "/run/weft/identities/";
  private static final String QUERY = " psql -h db -U orders postgres -Atc 'select current_user'";
  private static final String LOGIN = "docker exec orders" + QUERY;
  private static final String THROUGH_PROXY = "curl -sS -m 5 http://127.0.0.1:8000";

  /** Prints the response's text. A granted call stays open, so curl ends by its timeout. */
  private static final String FETCH_SVID =
      """
      head -c 5 /dev/zero | docker exec -i %s curl -siN -m %d --http2-prior-knowledge --data-binary @- \\
        -H 'content-type: application/grpc' -H 'te: trailers' -H 'workload.spiffe.io: true' \\
        http://127.0.0.11:7943/SpiffeWorkloadAPI/FetchX509SVID | tr -c '[:print:]' ' '
      """;

  @AutoClose private DockerHosts hosts;
  private Host admin;
  private Host worker;
  private Map<String, Host> byPrompt = Map.of();
  private ManualPage page;
  private List<String> classesBeforeIdentities;
  private Instant earlierCertificatesExpire = Instant.EPOCH;

  @BeforeAll
  void followTheGuide() throws Exception {
    ClusteredProgram.require("postgres");
    Prometheus.TOOLS.program("haproxy");
    String traefik = Prometheus.TOOLS.program("traefik");
    page = new ManualPage("guides/identity.md");
    page.define("--lifetime 1m", "--lifetime " + LIFETIME.toSeconds() + "s");
    page.define(
        "weft up",
        "WEFT_JAVA_FLAGS=\"${WEFT_JAVA_FLAGS:-} -Xlog:class+load:file=/run/classes-%p.log:none\" weft up");
    for (String image : List.of("postgres:15", "haproxy:2.6", "traefik:v3.7")) {
      page.define(
          "image: " + image,
          "extends: {file: %s, service: %s}".formatted(IMAGES, image.replaceFirst(":.*", "")));
    }
    hosts = DockerHosts.create("identity");
    admin = hosts.host(1);
    worker = hosts.host(2);
    byPrompt = Map.of("h1", admin, "h2", worker);
    byPrompt.values().parallelStream().forEach(host -> prepare(host, traefik));

    page.runStep(1, byPrompt);
    DockerChecks.awaitNetwork(hosts, "shop");
    start(admin, "early", "db");
    classesBeforeIdentities = loadedClasses();
    for (int step = 2; step <= 5; step++) {
      page.runStep(step, byPrompt);
    }
  }

  private void prepare(Host host, String traefik) {
    host.startDocker();
    ClusteredProgram.importImage(host);
    page.saveFiles(host);
    host.sh(
        """
        cd /run/page
        chmod 644 *
        echo TRAEFIK=$(realpath %s) >.env
        echo MULTIARCH=$(uname -m)-linux-gnu >>.env
        """
            .formatted(traefik));
  }

  @AfterAll
  void keepLogs() {
    for (Host host : byPrompt.values()) {
      host.run("cat /var/lib/weft/agent.log* >$HOSTS_LOGS/$(hostname)-weft-up.log");
      ClusteredProgram.removeContainers(host);
    }
  }

  @Test
  @Order(1)
  void agentsLoadNoIdentityClassUntilOneIsDeclared() {
    assertThat(classesBeforeIdentities).contains("io.weft.overlay.agent.HostCore");
    List<String> after = loadedClasses();
    for (String prefix : List.of("io.weft.identity.", "io.netty.handler.codec.http2.")) {
      assertThat(classesBeforeIdentities).filteredOn(name -> name.startsWith(prefix)).isEmpty();
      assertThat(after).filteredOn(name -> name.startsWith(prefix)).isNotEmpty();
    }
    assertServed(admin, "early", "db");
  }

  /** Runs early, so that the certificates from before the restart expire during other tests. */
  @Test
  @Order(2)
  void aRestartedAgentServesItsContainersAgain() {
    worker.sh("weft restart");
    earlierCertificatesExpire = Instant.now().plus(LIFETIME);
    assertServed(worker, "orders", "orders");
  }

  @Test
  void postgresRefusesAnotherIdentityOrNone() {
    String client = "docker exec -e %s orders" + QUERY;
    eventually(() ->
        assertRefused(worker, client.formatted("PGSSLCERT=/none"), "valid client certificate"));
    assertRefused(worker, client.formatted("PGSSLMODE=disable"), "no pg_hba.conf entry");
    String asDb =
        "docker exec -e PGSSLCERT=/svid/svid.pem -e PGSSLKEY=/svid/svid_key.pem db" + QUERY;
    eventually(() -> assertRefused(admin, asDb, "certificate authentication failed for user"));
  }

  @Test
  void theSidecarRefusesAnotherIdentityOrNone() {
    String curl = "docker exec orders curl -sS -m 5 --cacert /svid/svid_bundle.pem ";
    awaitOutput(
        worker,
        curl + "--cert /svid/combined.pem -o /dev/null -w '%{http_code}' https://web:8443",
        "403");
    eventually(() -> assertRefused(worker, curl + "https://web:8443", "certificate required"));
    assertThat(worker.run(curl + "http://web:8080").code()).as("cannot connect").isEqualTo(7);
  }

  @Test
  void labelsGiveNothingOnAHostThatIsNotNamed() {
    start(worker, "impostor", "db");
    assertDenied(worker, "impostor");
    assertThat(worker.sh("ls " + FILES)).isEqualTo("orders");
  }

  @Test
  void aNewContainerAtAReusedAddressGetsNothing() {
    start(worker, "job", "proxy");
    String address = address(worker, "job");
    assertServed(worker, "job", "proxy");
    worker.sh("docker rm -f job");
    start(worker, "job", "other");
    assertThat(address(worker, "job")).isEqualTo(address);
    assertDenied(worker, "job");
  }

  @Test
  void exportExplainAndTheAuditLogShowIdentities() {
    assertThat(admin.sh("weft export")).contains("identities:", "name: orders", "hosts: [h2]");
    assertThat(admin.sh("weft explain orders db tcp/5432"))
        .contains("spiffe://weft/orders", "spiffe://weft/db");
    assertThat(admin.sh("grep orders /var/lib/weft/audit.log"))
        .contains("workload-identity-declared", "svid-issued");
  }

  @Test
  @Order(Integer.MAX_VALUE - 3)
  void aNewCaBringsANewRootThatBothHostsServe() {
    String roots = "grep -c BEGIN " + FILES + "%s/svid_bundle.pem";
    admin.sh("weft ca rotate");
    awaitOutput(admin, roots.formatted("db"), "2");
    awaitOutput(worker, roots.formatted("orders"), "2");
    earlierCertificatesExpire = Instant.now().plus(LIFETIME);
  }

  @Test
  @Order(Integer.MAX_VALUE - 2)
  void everyProgramWorksThroughRenewals() throws InterruptedException {
    Thread.sleep(Duration.between(Instant.now(), earlierCertificatesExpire));
    awaitOutput(worker, LOGIN, "orders");
    awaitOutput(worker, THROUGH_PROXY, "3 orders");
    assertThat(admin.sh("docker logs db 2>&1")).contains("received SIGHUP");
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void aPartitionAndRestartsKeepTheCertificates() {
    admin.sh("weft export | grep -v lifetime: >/run/day.yaml; weft apply -f /run/day.yaml");
    String day = "openssl x509 -checkend 80000 -in " + FILES;
    eventually(() -> worker.sh(day + "orders/svid.pem"));
    eventually(() -> admin.sh(day + "db/svid.pem"));
    String files = "cat " + FILES + "orders/*.pem | cksum";
    awaitOutput(worker, LOGIN, "orders");
    String before = worker.sh(files);

    hosts.partition();
    byPrompt.values().parallelStream().forEach(DockerIdentityTest::crashAndRestart);
    start(worker, "late", "orders");
    assertServed(worker, "late", "orders");
    assertThat(worker.sh(files)).isEqualTo(before);

    hosts.heal();
    awaitOutput(worker, LOGIN, "orders");
    awaitOutput(worker, THROUGH_PROXY, "3 orders");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aHostThatLeavesDeletesItsKeys() {
    String keys = "grep -rls 'PRIVATE KEY' " + FILES + " | wc -l";
    assertThat(worker.sh(keys)).isNotEqualTo("0");
    worker.sh("weft leave");
    awaitOutput(worker, keys, "0");
  }

  private static void crashAndRestart(Host host) {
    host.sh(
        """
        pid=$(ss -Hlxp src /run/weft/weft.sock | grep -oP 'pid=\\K\\d+')
        kill -KILL $pid
        tail -s 0.1 --pid $pid -f /dev/null
        """);
    host.startAgent();
  }

  private static void start(Host host, String name, String app) {
    host.sh(
        "docker run -d --name %s --network shop -l app=%s -v /usr:/usr:ro programs sleep infinity"
            .formatted(name, app));
  }

  private static void assertServed(Host host, String container, String identity) {
    eventually(() ->
        assertThat(host.sh(FETCH_SVID.formatted(container, 1)))
            .contains("spiffe://weft/" + identity));
  }

  /** Waits for the API to listen, but no attempt may yield an SVID. */
  private static void assertDenied(Host host, String container) {
    StringBuilder responses = new StringBuilder();
    eventually(() ->
        assertThat(responses.append(host.sh(FETCH_SVID.formatted(container, 10))))
            .contains("grpc-status: 7"));
    assertThat(responses).doesNotContain("spiffe://weft/");
  }

  /** The classes that each host's first agent has loaded so far. */
  private List<String> loadedClasses() {
    String script = "cut -d ' ' -f 1 /run/classes-*.log";
    return byPrompt.values().stream().flatMap(host -> host.sh(script).lines()).toList();
  }
}
