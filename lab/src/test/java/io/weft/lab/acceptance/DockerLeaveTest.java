package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaving and uninstalling, before and after a Compose stack stops. */
@Tag("slow")
class DockerLeaveTest {
  private static final String COMPOSE = "docker compose -p shop -f /run/shop.yaml ";
  private static final String STACK =
      """
      services:
        web: {image: busybox, command: httpd -f -h /etc, ports: ["8080:80"], networks: [default, blue]}
        db: {image: busybox, command: httpd -f -h /etc, ports: ["5432:80"], labels: {app: db}, networks: [local, blue]}
      networks:
        default: {driver: weft, ipam: {driver: weft}}
        local: {}
        blue: {external: true}
      """;
  private static final String LEFTOVERS =
      """
      docker network ls -qf driver=weft
      ip -o link | grep -o ' wf[^:]*'
      nft list tables | grep weft
      iptables-save | grep weft
      ip rule | grep 794
      find /etc/docker /run/docker/plugins -name 'weft*'
      pgrep -af 'io[.]weft|/weft-[a-z-]*/s[hl]'
      true
      """;

  private DockerHosts hosts;
  private Host host;

  @BeforeEach
  void start() throws Exception {
    hosts = DockerHosts.start("leave");
    host = hosts.host(2);
    DockerChecks.createNetwork(hosts, "blue", "");
    Files.writeString(host.path("/run/shop.yaml"), STACK);
    host.sh(COMPOSE + "up -d --pull never");
  }

  @AfterEach
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  private void assertNothingIsLeft() throws Exception {
    awaitOutput(host, "(set +e; " + LEFTOVERS + ")", "");
    assertThat(host.log("dockerd"))
        .doesNotContain("Unable to locate plugin", "Unable to connect to plugin");
  }

  @Test
  void aHostLeavesBeforeItsStackStopsAndReturnsAsANewHost() throws Exception {
    String before = host.client().status().node();
    host.sh("cd /var/lib/weft; mkdir -p discarded/1; touch registry-2027-01-05T101500.123Z.backup");
    assertThat(host.sh("weft leave")).contains("erased its keys", "audit.log");
    assertThat(host.sh("ls -A /var/lib/weft").lines())
        .isSubsetOf("audit.log", "audit.head", "backups");
    host.sh(COMPOSE + "down -t 0");
    assertNothingIsLeft();

    host.sh("weft up 192.0.2.1 --token " + hosts.host(1).sh("weft token create"));
    assertThat(host.client().status().node()).isNotEqualTo(before);
    host.sh(COMPOSE + "up -d --pull never; weft audit verify");
    host.sh("touch /var/lib/weft/notes");
    assertThat(host.sh("weft leave --purge")).endsWith("keeps notes");
    assertThat(host.sh("ls -A /var/lib/weft")).isEqualTo("notes");
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compose down -t 0; weft leave; weft down",
        "compose stop -t 0; weft leave --purge; weft down; compose down",
        "weft down; compose down -t 0; docker network rm shop_default || true",
        "weft down; compose stop -t 0; weft down --uninstall; compose down",
        "weft down --uninstall; compose down -t 0",
        "weft down; weft up; compose restart -t 0; weft leave; compose down -t 0"
      })
  void noOrderLeavesAnythingOrMakesDockerWait(String steps) throws Exception {
    host.sh(steps.replace("compose ", COMPOSE));
    assertNothingIsLeft();
  }

  @Test
  void aHostLeavesWhileDockerIsStopped() throws Exception {
    host.stopDocker();
    host.sh("weft leave --purge");
    host.startDocker();
    assertRefused(host, "docker network rm blue", "weft down --uninstall");
    host.sh("weft down --uninstall; " + COMPOSE + "down");
    assertNothingIsLeft();
  }

  @Test
  void uninstallingOpensNoIsolatedContainer() throws Exception {
    String fetch = "curl -sf -m 1 http://192.0.2.2:5432/hostname";
    until("the port is open", () -> hosts.router().succeeds(fetch));
    host.sh("echo '{name: db, network: blue, select: {app: db}, allow: []}' | weft policy apply -");
    until("the policy closes it", () -> !hosts.router().succeeds(fetch));
    host.sh("weft down --uninstall");
    assertNothingIsLeft();
    assertThat(hosts.router().succeeds(fetch)).isFalse();
    assertThat(host.sh("docker exec shop-db-1 ip -o link show up")).hasLineCount(1);
  }
}
