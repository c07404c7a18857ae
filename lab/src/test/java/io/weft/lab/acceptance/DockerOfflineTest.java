package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.WarningView;
import io.weft.security.audit.AuditLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Containers on hosts that have no network, no quorum or no writable disk. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerOfflineTest {
  private static final String DATA = "/var/lib/weft";
  private static final String RESERVED = "10.60.255.10";
  private static final String RUN = "docker run --rm --network blue busybox true";

  private DockerHosts hosts;
  private Host voter;
  private Host other;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.start("offline");
    voter = hosts.host(1);
    other = hosts.host(2);
    other.sh("sed -i /^advertise/d /etc/weft/weft.yaml");
    createNetwork(hosts, "blue", "--subnet 10.60.0.0/16 --reserve 10.60.255.0/24");
    other.sh("weft up --network blue");
    assertThat(other.client().leases().leases()).as("taken by 'weft up'").hasSize(1);
    serve(voter, "web", "--network blue");
    serve(other, "db", "--network blue --restart always -l app=db --ip " + RESERVED);
    serve(other, "app", "--network blue --restart always");
    voter.sh("weft service create store --network blue --select app=db --port 80");
    awaitTraffic();
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @AfterEach
  void awaitTraffic() {
    awaitOutput(voter, fetch("web", "app"), "app");
    awaitOutput(voter, fetch("web", "store"), "db");
    awaitOutput(other, fetch("app", "web"), "web");
  }

  private static List<String> problems(Host host) {
    return host.client().local().status().warnings().stream().map(WarningView::code).toList();
  }

  @ParameterizedTest(name = "clean shutdown, and then a new address: {0}")
  @ValueSource(booleans = {false, true})
  void containersStartBeforeTheNetwork(boolean clean) {
    if (clean) {
      other.stopDocker();
      other.stopAgent();
    }
    other.reboot();
    other.sh("ip -4 address flush eth0");
    other.startAgent();
    other.startDocker();

    awaitOutput(other, fetch("app", "db"), "db");
    assertThat(address(other, "db")).isEqualTo(RESERVED);
    assertThat(problems(other)).contains("address-lost");
    other.sh(
        "ip address add 192.0.2.%d/24 dev eth0; ip route add default via 192.0.2.254"
            .formatted(clean ? 22 : 2));
  }

  @Test
  void aFullDiskStopsOnlyNewContainers() throws IOException {
    other.stopAgent();
    other.sh(
        "cd /var/lib; cp -a weft saved; mount -t tmpfs -o size=32m,mode=700 small weft; cp -a saved/. weft");
    other.startAgent();
    eventually(() -> other.sh(RUN));
    other.sh("! cat /dev/zero >" + DATA + "/filler");
    SharedHosts.createNetwork(voter, "during", "10.61.0.0/16", null);
    assertDegraded(other, "No space left");
    other.killAgent();
    other.startAgent();
    assertDegraded(other, "No space left");

    other.sh("rm " + DATA + "/filler");
    assertRecovers(other);
    other.sh("docker run --rm --network during busybox true");
    assertThat(Files.readString(other.path(DATA + "/audit.log"))).contains("during");

    other.stopAgent();
    other.sh("cd /var/lib; cp -a weft/. saved; umount weft; cp -a saved/. weft");
    other.startAgent();
    eventually(() -> other.sh(RUN));
  }

  @Test
  void theOnlyVoterStartsOnAReadOnlyDisk() throws IOException {
    voter.killAgent();
    voter.sh("mount -o bind,ro %1$s %1$s".formatted(DATA));
    voter.startAgent();
    assertDegraded(voter, "Read-only");
    assertRefused(voter, "weft network create late --subnet 10.62.0.0/16", DATA, "Read-only");

    voter.sh("mount -o remount,bind,rw " + DATA);
    assertRecovers(voter);
    SharedHosts.createNetwork(voter, "late", "10.62.0.0/16", null);
  }

  private void assertDegraded(Host host, String cause) {
    eventually(() -> assertThat(problems(host)).contains("disk-write-failed"));
    assertRefused(host, RUN, DATA, cause);
    awaitTraffic();
  }

  private static void assertRecovers(Host host) throws IOException {
    eventually(
        () -> assertThat(problems(host)).doesNotContain("disk-write-failed", "raft-log-failed"));
    host.sh(RUN);
    assertThat(AuditLog.verify(host.path(DATA + "/audit.log")))
        .isInstanceOf(AuditLog.Verification.Intact.class);
  }
}
