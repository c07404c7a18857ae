package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.HostZonesView;
import io.weft.node.testing.Requests;
import io.weft.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real resolvers and WireGuard on host 1, with its own /run and /etc. The server is on host 2. */
@Tag("ci")
final class HostNamesTest {
  private static final String SERVICE =
      Path.of("../testing/host-software/service").toAbsolutePath() + " ";
  private static final String CURL = "resolvectl flush-caches; curl -sS -m 10 http://db.blue.weft";
  private static DockerHosts hosts;
  private static Host one;
  private static String db;

  @BeforeAll
  static void start() throws Exception {
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "resolvers")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    hosts = DockerHosts.create("host-names");
    one = hosts.host(1);
    startResolved(one);
    hosts.startCluster();
    SharedHosts.createNetwork(one, "blue", "10.32.0.0/16", null);
    assertThat(expose(null)).isEqualTo("10.32.0.1");
    Host two = hosts.host(2);
    two.sh(
        "ip netns add db; mkdir /run/www; echo hello >/run/www/index.html; "
            + SharedHosts.in("db")
            + "busybox httpd -h /run/www");
    db =
        two.client()
            .attach(
                Requests.attach(
                    "blue", "/run/netns/db", null, "db", new TreeMap<>(Map.of("app", "db"))))
            .ip();
    expose(true);
    assertThat(one.sh("resolvectl domain")).as("%s", zones()).contains("~blue.weft");
    awaitName();
  }

  @AfterAll
  static void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  static void startResolved(Host host) {
    host.sh(SERVICE + "install resolvers; " + SERVICE + "start systemd-resolved");
  }

  private static String expose(Boolean dns) {
    return one.client().expose(new ExposeRequest("blue", null, null, null, null, dns)).ip();
  }

  private static HostZonesView zones() {
    return one.client().get("/v1/host-zones", HostZonesView.class);
  }

  private static void awaitName() throws Exception {
    until("the host reaches db by name", () -> one.run(CURL).out().equals("hello\n"));
  }

  @Test
  @Tag("slow")
  void namesSurviveRestartsOfResolvedTheAgentAndTheHost() throws Exception {
    one.sh(SERVICE + "stop systemd-resolved; " + SERVICE + "start systemd-resolved");
    assertThat(one.sh(CURL)).isEqualTo("hello");

    one.stopAgent();
    assertThat(one.sh("resolvectl domain")).contains("~blue.weft");
    one.startAgent();
    awaitName();

    one.reboot();
    one.sh(
        "rm -r /var/lib/usr; "
            + SERVICE
            + "install resolvers; install -d -o systemd-resolve -g systemd-resolve /run/systemd/resolve");
    one.startAgent();
    until(
        "a stopped resolver is reported",
        () -> one.client().status().warnings().toString().contains("cannot resolve blue.weft"));
    one.sh(SERVICE + "start systemd-resolved");
    awaitName();
  }

  @Test
  void theZoneIsWithdrawnAndATakenPortIsReported() throws Exception {
    expose(null);
    assertThat(zones().zones()).hasSize(1);
    one.sh("weft expose blue --no-dns");
    assertThat(one.sh("resolvectl domain")).doesNotContain("weft");

    one.spawn("squatter", "busybox httpd -f -p 10.32.0.1:7940");
    until("the port is taken", () -> one.sh("ss -ltn").contains("10.32.0.1:7940"));
    var refused = one.run("weft expose blue --dns");
    one.kill("squatter");
    assertThat(refused.err()).contains("cannot listen on 10.32.0.1");
    assertThat(refused.code()).isEqualTo(5);
    assertThat(zones().zones()).isEmpty();
    expose(true);
    awaitName();
  }

  @Test
  void otherResolversForwardTheZone() throws Exception {
    new ManualPage("guides/outside.md", "Names on the host").saveFiles(one);
    one.sh("printf 'server:\\n username: \"\"\\n' >>/etc/unbound/unbound.conf.d/weft.conf");
    for (String resolver :
        List.of(
            "dnsmasq -d -C /etc/dnsmasq.d/weft.conf",
            "unbound -dd -c /etc/unbound/unbound.conf.d/weft.conf")) {
      one.spawn("resolver", resolver);
      until(resolver, () -> one.run("dig +short @127.0.0.1 db.blue.weft").out().strip().equals(db));
      one.kill("resolver");
    }
    assertThat(one.sh("dig +short +tcp @10.32.0.1 db.blue.weft")).isEqualTo(db);
    assertThat(one.sh("dig @10.32.0.1 localhost")).as("not forwarded").contains("NXDOMAIN");
  }

  @Test
  @Tag("slow")
  void aWireGuardClientReachesAContainerByName() throws Exception {
    Host laptop = hosts.router();
    startResolved(laptop);
    ManualPage page = new ManualPage("guides/outside.md", "Connect a laptop with WireGuard");
    for (String side : List.of("HOST", "LAPTOP")) {
      String key = one.sh("wg genkey");
      page.define(side + "_PRIVATE_KEY", key);
      page.define(side + "_PUBLIC_KEY", one.sh("wg pubkey <<<" + key));
    }
    page.saveFiles(one);
    page.saveFiles(laptop);
    page.run(Map.of("h1", one, "laptop", laptop));
    awaitName();
    one.sh("wg-quick down wg0");
  }
}
