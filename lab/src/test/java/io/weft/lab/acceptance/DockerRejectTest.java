package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rejecting policy with a pasted list, on real containers. */
@Tag("ci")
@SharedDockerPair.Use
class DockerRejectTest {
  @Test
  void containersOfBothModesAreRefused(DockerHosts hosts) throws Exception {
    DockerHosts.Host host = hosts.host(1);
    new Internet(hosts, "host-record=www.example.com,198.51.100.1").connect(host);
    Internet.importCurl(host, "curl");
    for (String mode : List.of("one", "hidden")) {
      host.sh(
"""
weft network create %1$s --docker-interfaces %1$s
echo '{name: %1$s, network: %1$s, select: {}, reject: true,
  egress: [{domain: "w*.example.com:443"}]}' | weft policy apply -
"""
              .formatted(mode));
      until("Docker has the network", () -> host.succeeds("docker network inspect " + mode));
      String curl =
          "docker run --rm --network " + mode + " curl curl -s -m 60 -w 'exit=%{exitcode} '";
      // curl exits 7 if it is refused, and 28 after a timeout.
      assertThat(
              host.sh(curl + " http://198.51.100.2 http://www.example.com https://www.example.com"))
          .as(mode)
          .startsWith("exit=7 exit=7 hello from www.example.com");
    }
  }
}
