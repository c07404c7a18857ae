package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.NetworkCreation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class DockerManyNetworksTest {
  @Test
  void turnoverAnd500NetworksNeedNoSubnet() throws Exception {
    try (DockerHosts hosts = DockerHosts.start("many-networks")) {
      Host one = hosts.host(1);
      Host two = hosts.host(2);
      // Quarantines the whole range.
      for (int i = 0; i < 20; i++) {
        one.client().createNetwork(NetworkCreation.overlay("preview", null, null));
        one.client().removeNetwork("preview");
      }
      one.sh("seq -f n%g 500 | xargs -n1 docker network create -d weft --ipam-driver weft");
      until(
          "h2 has them all",
          () -> two.sh("docker network ls -qf 'name=^n[0-9]' | wc -l").equals("500"));
      assertThat(one.client().networks().networks())
          .filteredOn(network -> network.name().equals("n500"))
          .singleElement()
          .matches(network -> network.subnet().endsWith("/24"));
      two.sh("docker run -d --name server --network n500 busybox sleep 600");
      until(
          "the last one works",
          () -> one.succeeds("docker run --rm --network n500 busybox ping -c1 -W2 server"));
    }
  }
}
