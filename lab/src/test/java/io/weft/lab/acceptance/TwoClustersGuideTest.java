package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Programs;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the guide, which cuts off a gateway of west. Then calls east, and cuts off one there. */
@Tag("slow")
final class TwoClustersGuideTest {
  @Test
  void servicesAnswerByNameInBothDirectionsWhileAGatewayIsCutOff() throws Exception {
    Programs.require("bird", "birdc");
    try (DockerHosts hosts = DockerHosts.create("two-clusters", 4)) {
      ManualPage page = new ManualPage("guides/outside.md", "Connect two clusters");
      Map<String, Host> named = new TreeMap<>();
      for (int number = 1; number <= 4; number++) {
        Host host = hosts.host(number);
        named.put("h" + number, host);
        host.startDocker();
        ExamplesTest.importImage(host, "nginx", "latest");
        host.sh("mkdir -p /run/bird /etc/bird; echo 'protocol device {}' >/etc/bird/bird.conf");
        host.spawn("bird", "bird -f");
        page.saveFiles(host);
      }
      page.run(named);

      Host east = hosts.host(2);
      Host west = hosts.host(3);
      east.sh(
          """
          docker run -d -h api --network east -l app=api -v /run/page:/page nginx nginx -c /page/web.conf
          weft service create api --network east --select app=api --port 80:8080
          docker run -d --name client --network east busybox
          """);
      west.sh("docker run -d --name client --network west busybox");
      awaitBackends(hosts.host(1), "web.west.weft", "web-3", "web-4");
      awaitBackends(west, "api.east.weft", "api", "api");
      String ping = "docker exec client ping -c1 -W1 ";
      until("west reaches a container", () -> west.succeeds(ping + "tasks.api.east.weft"));
      assertThat(east.run(ping + "client.west.weft").out())
          .as("west's policy")
          .contains("100% packet loss");

      hosts.host(1).partition();
      awaitBackends(west, "api.east.weft", "api", "api");
      awaitBackends(east, "web.west.weft", "web-3", "web-4");
    }
  }

  /** Waits until two calls in a row reach these backends, from the client's own address. */
  private static void awaitBackends(Host host, String name, String first, String second)
      throws Exception {
    String client =
        host.sh(
            "docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' client");
    String expected = "%1$s sees %3$s\n%2$s sees %3$s\n".formatted(first, second, client);
    String calls =
        "for i in 1 2; do docker exec client timeout 5 wget -qO- " + name + "; done | sort";
    until(expected, () -> host.run(calls).out().equals(expected));
  }
}
