package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.Browser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares the page in Chromium, the command line and Docker's containers. */
@Tag("ci")
@SharedHosts.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DashboardTest {
  private static final String POLICY =
      "echo '{name: %s, network: board, select: {%s}, allow: [%s]}' | weft policy apply -";

  private Host one;
  private Host two;
  private Browser browser;

  @BeforeAll
  void start(DockerHosts hosts) throws IOException {
    Browser.require();
    one = hosts.host(1);
    two = hosts.host(2);
    one.sh(
        """
        weft network create board --subnet 10.236.0.0/16 --reserve 10.236.255.0/24
        weft network create board-small --subnet 10.237.0.0/16 --mtu 1300
        weft service create board-web --network board --select app=web --port 80 --publish 8171
        weft service create board-vip --network board
        weft dns add board wiki.example A 192.0.2.80
        weft identity create board-id --network board --select app=web --host h1
        """);
    awaitOutput(one, "docker network inspect -f '{{.Driver}}' board-small", "weft");
    serve(
        one,
        "board-front",
        "--network board -l app=web -l team=payments -l db.password=hunter2 -l traefik.note=hunter2");
    serve(one, "board-job", "--network board-small");
    two.sh(
        """
        ip netns add board; weft attach board --netns board --name board-db --label app=db --label shard=seven --ip 10.236.255.3
        weft route advertise board 198.18.171.0/24
        """);
    two.spawn("board", SharedHosts.in("board") + "busybox httpd -f -h /run/www -p 5432");
    one.sh(POLICY.formatted("board-db", "app: db", "{from: {app: web}, ports: [tcp/22]}"));
    String pid = Files.readString(hosts.directory().resolve("1/pid")).strip();
    try (NetworkNamespace host = NetworkNamespace.open(Path.of("/proc", pid, "ns/net"))) {
      browser = host.call(Browser::new);
    }
    browser.open(one.sh("weft dashboard | grep -o 'http://.*'").replace("localhost", "127.0.0.1"));
  }

  @AfterAll
  void stop() throws IOException {
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  void thePageListsWhatTheCommandLineLists() throws IOException {
    browser.await("#services", "board-web.*published 8171.*board-front");
    browser.await("#routes", "198.18.171.0/24");
    browser.await("#endpoints", "board-db");
    assertSame(
        "endpoints",
        List.of(1, 0, 2, 3, 6),
        "#endpoints",
        "Name",
        "ID",
        "Network",
        "Addresses",
        "Host");
    assertSame("service ls", List.of(0, 1, 2), "#services", "Name", "Network", "Addresses");
    assertSame("networks", List.of(0), "#networks", "Name");
    assertSame("policy ls", List.of(0, 1), "#policies", "Name", "Network");
    assertSame("dns ls", List.of(1, 0, 2, 3), "#dns", "Name", "Network", "Type", "Values");
    assertSame("route ls", List.of(1, 0, 2, 3), "#routes", "Subnet", "Network", "Type", "Host");
    assertSame(
        "identity ls",
        List.of(1, 2, 3, 4),
        "#identities",
        "SPIFFE ID",
        "Network",
        "Selects",
        "Hosts");
    assertThat(browser.texts(".host b"))
        .containsExactlyInAnyOrderElementsOf(table("members", List.of(1)));
    eventually(() -> {
      List<String> hosts = table("endpoints", List.of(6));
      assertThat(page("document.querySelector('#summary > :nth-child(4) b').textContent"))
          .isEqualTo("" + hosts.size());
      assertThat(page("document.querySelector('.self').textContent"))
          .contains(" " + hosts.stream().filter("h1"::equals).count() + " endpoint");
    });
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void theSearchFindsLabelsAndIdsButNoSecret() throws IOException {
    String endpoint = one.sh("weft endpoints -q -f name=board-front");
    String container = one.sh("docker inspect -f '{{.Id}}' board-front");
    for (String search : List.of("TEAM=payments", endpoint, container)) {
      assertFinds("shard=seven", "board-db");
      assertFinds(search, "board-front");
    }
    browser.fill("#endpoint-search", "hunter2");
    browser.await("#endpoints", "No endpoint matches");
    browser.fill("#endpoint-search", "");
    assertThat(one.sh(DockerChecks.DASHBOARD)).contains("db.password").doesNotContain("hunter2");
  }

  @Test
  void aBlockedConnectionStaysDeniedOnceThePolicyAllowsIt() throws IOException {
    String connect = fetch("board-front", "10.236.255.3:5432/cgi-bin/index.cgi");
    String flows = "weft flows --all-hosts --network board";
    eventually(() -> {
      var _ = one.run(connect.replace("timeout 5", "timeout 1"));
      assertThat(one.sh(flows)).containsPattern("web +db +tcp/5432 +denied +board-db +20");
    });
    one.sh(POLICY.formatted("board-db", "app: db", "{from: {app: web}}"));
    eventually(() -> one.sh(connect));
    eventually(() ->
        assertThat(one.sh(flows))
            .containsPattern("tcp/5432 +denied +board-db \\(since lifted\\)")
            .containsPattern("tcp/5432 +allowed +board-db"));
    browser.await("#flows tr", "web → db.*5432denied.*since lifted.*no rule lists this port");
    browser.await("#flows tr", "web → db.*5432allowed");
    String deniedAt = one.sh(flows + " --denied").replaceFirst("(?s).* (20\\S+)Z.*", "$1");
    assertThat(browser.count("#flows tr:has(.bad) time[title^='" + deniedAt + "']")).isOne();
    browser.screenshot("docker-desktop");
    browser.width(390);
    browser.screenshot("docker-phone");
    browser.width(1360);
  }

  @Test
  void statusShowsTheMtuOfEachContainer() {
    String mtu = "docker exec %s cat /sys/class/net/eth0/mtu";
    assertThat(one.sh("weft status"))
        .containsPattern("(?m)^mtu +" + one.sh(mtu.formatted("board-front")) + " in ")
        .containsPattern(one.sh(mtu.formatted("board-job")) + " in [^;]*board-small")
        .doesNotContainPattern("(?m)^(id|registry|generation|incarnation|feature level) ");
  }

  @Test
  void aLongSelectorIsWrapped() {
    String labels =
        "app.kubernetes.io/name: payment-gateway, app.kubernetes.io/component: settlement, com.docker.compose.project: shop";
    one.sh(POLICY.formatted("board-long", labels, "{from: {" + labels + "}, ports: [tcp/1]}"));
    String listing = one.sh("weft policy ls; weft policy rm board-long");
    assertThat(listing).contains("settlement");
    assertThat(listing.lines()).allMatch(line -> line.length() <= 120);
  }

  @Test
  void aMistypedNetworkGetsAHint() {
    for (String command :
        List.of(
            "attach baord --netns board",
            "network rm baord",
            "unexpose baord",
            "service create x --network baord",
            "identity create x --network baord --select a=b --host h1",
            "dns add baord x.example A 192.0.2.1",
            "policy explain a b tcp/1 --network baord",
            "policy rm x --network baord")) {
      assertRefused(two, "weft " + command, "no network 'baord'; did you mean 'board'?");
    }
    assertThat(two.run("weft endpoints -f network=baord").err()).contains("did you mean 'board'?");
    assertThat(one.run("weft token create --network baord --ttl 1s").err())
        .contains("did you mean 'board'?");
  }

  private void assertFinds(String search, String name) throws IOException {
    browser.fill("#endpoint-search", search);
    browser.await("#endpoints tr:only-child", name);
  }

  /** Waits until columns of a command's table, by index, equal those of a panel, by heading. */
  private void assertSame(String command, List<Integer> columns, String panel, String... headings) {
    // Of an address, only the first is compared: some tables have no column for IPv6.
    String rows =
        """
        [...document.querySelectorAll('%s tbody tr')].map(row => '%s'.split(',').map(heading =>
          row.querySelector(`[data-heading="${heading}"]`).innerText.trim().split(/\\s/)[0]).join(' ')).join('|')\
        """
            .formatted(panel, String.join(",", headings))
            .replace("\n", "");
    eventually(() ->
        assertThat(own(Stream.of(page(rows).split("\\|"))))
            .as(command)
            .isNotEmpty()
            .isEqualTo(own(table(command, columns).stream())));
  }

  /** Leaves out the rows of the other tests on these hosts. */
  private static List<String> own(Stream<String> rows) {
    return rows.filter(row -> row.contains("board")).sorted().toList();
  }

  private List<String> table(String command, List<Integer> columns) {
    return one.sh("weft " + command)
        .lines()
        .skip(1)
        .filter(line -> !line.startsWith(" "))
        .map(line -> line.split("  +", -1))
        .map(cells -> String.join(" ", columns.stream().map(i -> cells[i]).toList()))
        .toList();
  }

  private String page(String expression) {
    try {
      return browser.evaluate(expression);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
