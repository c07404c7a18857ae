package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Programs that detect their own address form one cluster across two engines. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DockerClustersTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Pattern PEER = Pattern.compile("\"address\":\"(.*?)\"");
  private static final String ALERTMANAGER = "localhost:9093/api/v2/";

  @AutoClose private DockerHosts hosts;
  private List<Host> both;

  @BeforeAll
  void start() throws Exception {
    hosts = DockerHosts.create("clusters");
    both = List.of(hosts.host(1), hosts.host(2));
    ClusteredProgram.startHosts(hosts, both);
  }

  @Test
  void hazelcastMembersJoinByMulticastAndShareAMap() {
    try (var hazelcast = new ClusteredProgram("hazelcast", both)) {
      for (Host host : both) {
        hazelcast.startMember(host);
        eventually(TIMEOUT, () -> assertThat(hazelcast.log(host)).contains("is STARTED"));
        assertThat(hazelcast.log(host))
            .contains("[" + hazelcast.address(host) + "]:5701 is STARTED");
      }
      for (Host host : both) {
        eventually(TIMEOUT, () -> assertThat(hazelcast.log(host)).contains("Members {size:2"));
      }
      String entry = "localhost:5701/hazelcast/rest/maps/shared/greeting";
      eventually(() -> hazelcast.curl(both.getFirst(), entry + " -d hello"));
      eventually(() -> assertThat(hazelcast.curl(both.getLast(), entry)).isEqualTo("hello"));
      assertThat(hosts.router().sh("curl -sSf -m 60 " + entry.replace("localhost", "192.0.2.2")))
          .isEqualTo("hello");
    }
  }

  @Test
  void alertmanagerPeersShareSilences() {
    try (var alertmanager = new ClusteredProgram("alertmanager", both)) {
      both.forEach(host -> startBehindRouter(alertmanager, host));
      assertPeersShareSilences(alertmanager);
    }
  }

  @Test
  void publishedAlertmanagersClusterWithOneInterface() {
    try (var alertmanager = new ClusteredProgram("alertmanager", both)) {
      for (Host host : both) {
        alertmanager.compose(
            host, "-f alertmanager/published.yaml up -d alertmanager" + alertmanager.number(host));
      }
      assertPeersShareSilences(alertmanager);
      for (String address : List.of("192.0.2.1", "192.0.2.2")) {
        assertThat(hosts.router().sh("curl -sSf -m 60 " + address + ":9093/api/v2/silences"))
            .contains("from host 1", "from host 2");
      }
    }
  }

  /** Before Docker 28 the router races the process, and Alertmanager can win on a busy machine. */
  private static void startBehindRouter(ClusteredProgram alertmanager, Host host) {
    alertmanager.startMember(host);
    for (int spare = host.dockerVersion() < 28 ? 4 : 0; spare > 0; spare--) {
      eventually(() -> alertmanager.curl(host, ALERTMANAGER + "status"));
      if (alertmanager
          .curl(host, ALERTMANAGER + "status")
          .contains('"' + alertmanager.address(host) + ":9094")) {
        return;
      }
      alertmanager.compose(host, "restart alertmanager" + alertmanager.number(host));
    }
  }

  private void assertPeersShareSilences(ClusteredProgram alertmanager) {
    List<String> peers = alertmanager.addresses(9094);
    for (Host host : both) {
      eventually(() ->
          assertThat(PEER.matcher(alertmanager.curl(host, ALERTMANAGER + "status")).results())
              .map(peer -> peer.group(1))
              .containsExactlyInAnyOrderElementsOf(peers));
      alertmanager.curl(host, ALERTMANAGER + newSilence(alertmanager.number(host)));
    }
    for (Host host : both) {
      eventually(
          TIMEOUT,
          () ->
              assertThat(alertmanager.curl(host, ALERTMANAGER + "silences"))
                  .contains("from host 1", "from host 2"));
    }
  }

  private static String newSilence(int host) {
    return """
    silences -H 'Content-Type: application/json' -d '{
      "matchers": [{"name": "job", "value": "web", "isRegex": false}],
      "startsAt": "2020-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z",
      "createdBy": "test", "comment": "from host %d"}'
    """
        .formatted(host);
  }
}
