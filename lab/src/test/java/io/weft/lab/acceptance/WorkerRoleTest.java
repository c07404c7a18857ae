package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.TokenRequest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker's life on real hosts, with Docker and CNI. */
@Tag("ci")
class WorkerRoleTest {
  @Test
  void aWorkerRunsContainersAndChangesNothingElse() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("worker")) {
      Host admin = hosts.host(1);
      Host worker = hosts.host(2);
      admin.sh("weft init");
      admin.startAgent();
      String token = admin.sh("weft token create --role worker --network blue");
      for (String name : List.of("aside", "blue")) {
        admin.client().createNetwork(NetworkCreation.overlay(name, null, null));
      }
      worker.startDocker();
      worker.sh("weft join 192.0.2.1:7940 --token " + token);
      worker.startAgent();

      until("Docker has the network", () -> worker.succeeds("docker network inspect blue"));
      assertThat(worker.sh("docker network ls")).doesNotContain("aside");
      worker.sh("docker run -d --name app --network blue busybox");
      admin.sh(cniAdd("db", "blue"));
      worker.sh(cniAdd("pod", "blue"));
      String db = admin.sh("ip -n db -4 -o address show eth0 | awk -F '[ /]+' '{print $4}'");
      String ping = "busybox ping -c 1 -W 1 " + db;
      until(
          "both reach the admin's endpoint",
          () -> worker.succeeds("docker exec app " + ping + "; ip netns exec pod " + ping));
      assertThat(worker.run(cniAdd("other", "aside")).out()).contains("scope");

      var refused = worker.run("weft token create");
      assertThat(refused.code()).isEqualTo(ErrorKind.NOT_PERMITTED.exitCode());
      assertThat(refused.err()).contains("requires the admin role");
      until(
          "the voter audits it",
          () ->
              admin.succeeds("grep 'CreateToken requires the admin role' /var/lib/weft/audit.log"));
      assertThat(admin.client().status().quorum().caKeyHolders()).containsExactly("h1");

      assertThat(worker.run("weft explain h2 h1 tcp/7940").out())
          .contains("requires the admin role");
      worker.sh("weft explain app " + db);

      admin.client().promoteNode("h2");
      worker.client().createToken(new TokenRequest(60_000, 1, null, null));
      assertThat(admin.sh("weft node demote h2 --network blue")).contains("rotated the CA");
      assertThat(admin.client().tokens().tokens()).isEmpty();
      assertThat(admin.sh("weft node ls -f role=worker"))
          .contains("h2", "worker")
          .doesNotContain("h1");
      worker.sh(
          "docker exec app " + ping.replace("-c 1 -W 1", "-c 3 -W 20") + "; docker rm -f app");
      assertThat(worker.client().leave(new LeaveRequest(false)).state()).isEqualTo("left");
    }
  }

  private static String cniAdd(String container, String network) {
    return """
    ip netns add %1$s
    CNI_COMMAND=ADD CNI_CONTAINERID=%1$s CNI_NETNS=/run/netns/%1$s CNI_IFNAME=eth0 CNI_PATH=/usr/lib/cni \
    %2$s <<<'{"cniVersion": "1.1.0", "type": "weft", "name": "%3$s"}'
    """
        .formatted(container, PluginExecutable.path(), network);
  }
}
