package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Containers keep their addresses, on a real engine. */
@Tag("ci")
@SharedHosts.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerAddressesTest {
  private static final String FLAGS = "--network stable -l stable";

  private Host host;

  @BeforeAll
  void start(DockerHosts hosts) {
    host = hosts.host(1);
    SharedHosts.createNetwork(host, "stable", "10.141.0.0/16", "fd00:141::/64");
    awaitOutput(host, "docker network inspect -f '{{.Driver}}' stable", "weft");
  }

  @AfterEach
  void removeContainers() {
    host.sh("docker ps -aqf label=stable | xargs -r docker rm -f");
  }

  @Test
  void nginxKeepsABackendThatIsRestartedReconnectedOrReplaced() throws IOException {
    String nginx = new Prerequisite("docker").program("nginx");
    serve(host, "backend", FLAGS);
    String before = addresses("backend");
    Files.writeString(
        host.path("/run/stable.conf"),
        """
        daemon off; master_process off; user root; pid /tmp/pid; events {}
        http { access_log off; server { location / { proxy_pass http://backend; } } }
        """);
    host.sh(
        "docker run -d --name proxy %s %s -v /run/stable.conf:/conf -v /etc/passwd:/etc/passwd:ro -v /etc/group:/etc/group:ro --tmpfs /var/lib/nginx busybox %s -e stderr -c /conf"
            .formatted(FLAGS, DockerChecks.HOST_PROGRAMS, nginx));
    awaitOutput(host, fetch("proxy", "127.0.0.1"), "backend");
    for (String change :
        List.of(
            "docker restart backend",
            "docker network disconnect stable backend; docker network connect stable backend",
            "docker rm -f backend; docker run -d --name backend -h backend "
                + FLAGS
                + DockerChecks.SERVER)) {
      host.sh(change);
      assertThat(addresses("backend")).as(change).isEqualTo(before);
      awaitOutput(host, fetch("proxy", "127.0.0.1"), "backend");
    }
  }

  @Test
  void stoppedContainersKeepTheirAddressesWhateverStartsFirst() {
    List.of("s1", "s2", "s3").forEach(name -> serve(host, name, FLAGS));
    String before = addresses("s1 s2 s3");
    host.sh("docker stop s1 s2 s3; docker rename s3 s4");
    serve(host, "newcomer", FLAGS);
    host.sh("docker start s2; docker start s4; docker start s1");
    assertThat(addresses("s1 s2 s4")).isEqualTo(before);
  }

  private String addresses(String containers) {
    return host.sh(
        "docker inspect -f '{{with .NetworkSettings.Networks.stable}}{{.IPAddress}} {{.GlobalIPv6Address}} {{.MacAddress}}{{end}}' "
            + containers);
  }
}
