package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipes of the host access and routes guides. The router is the laptop and partner. */
@Tag("slow")
final class OutsideAccessGuidesTest {
  private static final String PARTNER = " timeout 5 wget -qO- http://203.0.113.7";
  private static DockerHosts hosts;
  private static Host one;
  private static Host two;

  @BeforeAll
  static void start() throws IOException {
    hosts = DockerHosts.start("outside-access");
    one = hosts.host(1);
    two = hosts.host(2);
    one.sh("weft network create blue; weft network create red");
  }

  @AfterAll
  static void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @Test
  void aLaptopReachesAServiceThroughSsh() throws Exception {
    Programs.require("ssh", "sshd");
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "resolvers")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    Host laptop = hosts.router();
    HostNamesTest.startResolved(one);
    allowLogin(laptop);
    until("h2 has the network", () -> two.succeeds("docker network inspect blue"));
    two.sh(
        """
        docker run -d --network blue --label app=web busybox \\
          sh -c 'echo hello >/tmp/index.html; httpd -f -p 8080 -h /tmp'
        """);
    one.sh(
        """
        weft service create web --network blue --select app=web --port 80:8080
        weft policy apply - <<END
        name: web
        network: blue
        select: {app: web}
        allow: [{from: {app: bastion}}]
        END
        """);

    new ManualPage("guides/outside.md", "Reach a service from a laptop with SSH")
        .run(Map.of("h1", one, "laptop", laptop));

    String address = one.sh("weft service ls | awk '$1 == \"web\" {print $3}'");
    laptop.sh("ssh -fN -L 8081:%s:80 me@192.0.2.1".formatted(address));
    assertThat(laptop.sh("curl -sS -m 20 http://localhost:8081")).isEqualTo("hello");
    one.sh("weft expose blue --label app=other");
    until("policy refuses the host", () -> !laptop.succeeds("curl -s -m 2 http://localhost:8081"));
  }

  /** Each host has its own /etc and /run, so the user and the keys vanish with it. */
  private static void allowLogin(Host laptop) throws IOException {
    String keygen = "ssh-keygen -q -t ed25519 -N '' -f /run/key; cat /run/key.pub";
    Files.writeString(one.path("/run/authorized"), laptop.sh(keygen) + "\n");
    Files.writeString(laptop.path("/run/known"), "192.0.2.1 " + one.sh(keygen) + "\n");
    Files.writeString(
        laptop.path("/etc/ssh/ssh_config"),
        "IdentityFile /run/key\nUserKnownHostsFile /run/known\n");
    one.sh(
        """
        useradd --no-log-init -M -d /run -p '*' me
        id sshd || useradd --no-log-init --system sshd
        install -d -m 755 /run/sshd
        chmod 644 /run/authorized
        $(command -v sshd) -f /dev/null -h /run/key -o AuthorizedKeysFile=/run/authorized
        """);
  }

  @Test
  void onlyThePartnersTrafficLeavesThroughOneHost() throws Exception {
    hosts
        .router()
        .sh(
            SharedHosts.WEB_ROOT
                + """
                ip route add local 203.0.113.0/24 dev lo
                ip route add local 198.51.100.0/24 dev lo
                busybox httpd -p 0.0.0.0:80 -h /run/www
                """);
    until("h1 has the networks", () -> one.succeeds("docker network inspect blue red"));
    one.sh("docker run -d --name client --network blue busybox");
    String client = "docker exec client" + PARTNER;
    assertThat(one.sh(client)).isEqualTo("192.0.2.1");

    new ManualPage("guides/outside.md", "Send a partner's traffic through one host")
        .run(Map.of("h1", one, "h2", two));

    two.sh("weft route advertise blue 203.0.113.0/24");
    until("a running container follows", () -> one.run(client).out().equals("192.0.2.2\n"));
    String job = "docker run --rm --network blue busybox" + PARTNER;
    until("h2's containers reach it too", () -> two.run(job).out().equals("192.0.2.2\n"));
    assertThat(one.sh("docker exec client wget -qO- http://198.51.100.1")).isEqualTo("192.0.2.1");
    assertThat(one.sh("docker run --rm --network red busybox" + PARTNER)).isEqualTo("192.0.2.1");
    assertThat(one.sh("curl -sS -m 20 http://203.0.113.7")).isEqualTo("192.0.2.1");

    two.partition();
    try {
      until("h2 has failed", () -> !one.sh("weft route ls").contains("h2"));
      assertThat(one.run(client).out()).as("no fallback to the container's own host").isEmpty();
    } finally {
      two.heal();
    }
    until("the route works again", () -> one.run(client).out().equals("192.0.2.2\n"));
  }
}
