package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the Kamal guide with real Kamal, PostgreSQL and Redis, and testing/kamal/app. */
@Tag("slow")
final class KamalGuideTest {
  private static final String APP = "$(docker ps -qf label=role=web)";
  private static final String VISIT = "docker exec " + APP + " timeout 20 wget -qO- 127.0.0.1";
  private static final String SQL = "docker exec shop-db psql -U postgres -Atc ";
  private static final String REDIS = "docker exec shop-redis redis-cli ";
  private static final String IN_PROJECT = "cd /run/page; ";
  private static final String BRIDGE_REMAINS = "docker-network-failed";

  @AutoClose private DockerHosts hosts;
  private Host one;
  private Host two;
  private Host laptop;
  private ManualPage page;

  @BeforeEach
  void createTheProject() throws Exception {
    KamalHosts.requirePrograms();
    hosts = DockerHosts.create("kamal", 3);
    KamalHosts.prepare(hosts);
    one = hosts.host(1);
    two = hosts.host(2);
    laptop = hosts.host(3);
    page = new ManualPage("guides/compose.md");
    page.define("amd64", laptop.sh("docker version -f '{{.Server.Arch}}'"));
    page.saveFiles(laptop);
    laptop.sh(IN_PROJECT + "cp '%s'/app/* .; git init -q".formatted(KamalHosts.FILES));
  }

  @Test
  void bothHostsShareTheDatabaseThroughADeploymentAndARollback() throws Exception {
    commit("v1");
    runStep(1);
    runStep(3);
    assertServes("v1");
    assertPublishes("v1");
    assertThat(one.sh("docker port shop-db")).isEmpty();
    assertThat(two.sh("docker exec shop-redis wget -qO- " + APP + "/version"))
        .as("kamal-proxy's target is the short ID")
        .isEqualTo("v1");

    commit("v2");
    runStep(4);
    assertServes("v2");
    assertPublishes("v2");

    runStep(5);
    assertServes("v1");
    assertPublishes("v1");
  }

  @Test
  void replacingTheBridgeKeepsTheDataAndTheOldVersion() throws Exception {
    laptop.sh(IN_PROJECT + "sed -i /weft.host-local/d config/deploy.yml");
    commit("v1");
    laptop.sh(IN_PROJECT + "kamal setup");
    awaitOutput(one, VISIT, "v1");
    assertThat(two.sh(VISIT)).contains("could not translate host name \"shop-db\"");
    one.sh(SQL + "\"create table orders as select 'from the bridge'\"");

    runStep(1);
    for (Host host : List.of(one, two)) {
      eventually(() -> assertThat(host.run("weft status").out()).contains(BRIDGE_REMAINS));
    }
    assertThat(one.sh(VISIT)).as("Weft leaves the bridge alone").isEqualTo("v1");

    page.saveFiles(laptop);
    commit("v2");
    runStep(6);
    assertServes("v2");
    assertThat(one.sh(SQL + "'table orders'")).isEqualTo("from the bridge");
    for (Host host : List.of(one, two)) {
      eventually(() -> assertThat(host.sh("weft status")).doesNotContain(BRIDGE_REMAINS));
    }
    DockerChecks.assertRefused(
        two, "docker start $(docker ps -qf status=exited)", "network", "not found");

    runStep(5);
    assertServes("v1");
  }

  private void commit(String version) {
    laptop.sh(
        IN_PROJECT
            + """
            echo %1$s >version
            git add .
            git -c user.name=test -c user.email=test@example.com commit -qm %1$s
            """
                .formatted(version));
  }

  private void runStep(int number) throws Exception {
    page.runStep(number, Map.of("h1", one, "h2", two, "laptop", laptop));
    assertThat(laptop.run("cat /run/kamal-failures").out()).as("failed commands").isEmpty();
  }

  /** Each host runs this version, whose visits reach the one PostgreSQL and that host's Redis. */
  private void assertServes(String version) {
    awaitOutput(one, VISIT, version);
    awaitOutput(two, VISIT, version);
    one.sh(SQL + "'truncate visits'");
    Map<String, Host> byAddress = Map.of("192.0.2.1", one, "192.0.2.2", two);
    byAddress.forEach((address, host) -> {
      host.sh(REDIS + "del visits");
      for (int visit = 0; visit < 5; visit++) {
        assertThat(host.sh(VISIT)).isEqualTo(version);
      }
      assertThat(host.sh(REDIS + "lrange visits 0 -1").lines())
          .isEqualTo(Collections.nCopies(5, address));
      // A client that prefers the nearest address would hide a second one.
      assertThat(host.sh("docker exec " + APP + " nslookup -type=a shop-redis.").lines())
          .filteredOn(line -> line.startsWith("Address: "))
          .containsExactly("Address: " + address(host, "shop-redis"));
    });
    assertThat(one.sh(SQL + "'select host, count(*) from visits group by 1 order by 1'").lines())
        .containsExactly("192.0.2.1|5", "192.0.2.2|5");
  }

  private void assertPublishes(String version) {
    awaitOutput(laptop, "curl -fsS -m 10 192.0.2.{1,1,2,2}:8000 | uniq", version);
  }
}
