package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.WorkerLimits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A scoped, ephemeral worker's life on real agents. */
@Tag("slow")
class ScopedWorkerTest {
  private static final String LAN = "192.168.77.0/24";

  @Test
  void aWorkerStaysInScopeAndExpiresWithoutItsAgent() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(2)) {
      lab.createNetwork(1, "blue", "10.61.0.0/16");
      lab.createNetwork(1, "red", "10.62.0.0/16");
      rejoinAsWorker(lab);
      Attached db = lab.attach(1, "blue", "db");
      Attached job = lab.attach(2, "blue", "ci-1");
      Attached neighbour = lab.attach(2, "blue", "ci-2");
      lab.untilAllPing(List.of(db, job, neighbour));
      assertThatThrownBy(() -> lab.attach(2, "red", "ci-3"))
          .hasMessageContaining("network 'red' is outside this worker's scope");
      assertThatThrownBy(() -> lab.attach(2, "blue", "db"))
          .hasMessageContaining("name 'db' is outside");

      approveARoute(lab, db);

      lab.lab().kill(2);
      until(
          "the worker is removed",
          () ->
              lab.client(1).events(0).events().stream()
                  .anyMatch(e -> e.type().equals("host-removed")));
      assertThat(lab.pings(job, neighbour)).as("on its own bridge").isFalse();
      assertThat(lab.sh(2, "nft list table bridge weft-expiry")).contains("meta time <");
      lab.lab().start(2);
      lab.untilAllPing(List.of(db, job, neighbour));
    }
  }

  private static void rejoinAsWorker(AcceptanceLab lab) throws Exception {
    WorkerLimits limits =
        new WorkerLimits(null, List.of("blue"), null, null, List.of("ci-*"), 30_000L);
    String token =
        lab.client(1).createToken(new TokenRequest(600_000, 1, "worker", limits)).token();
    lab.client(2).leave(new LeaveRequest(true));
    until("its agent exits", () -> AcceptanceLab.processes(lab.config(2)).isEmpty());
    var joined =
        lab.offline(2, "join", lab.lab().status().hosts().getFirst().address(), "--token", token);
    assertThat(joined.err()).doesNotContain("weft:");
    lab.lab().start(2);
  }

  private static void approveARoute(AcceptanceLab lab, Attached client) throws Exception {
    Path lan = lab.lab().newEndpointNamespace();
    lab.sh(
        2,
        "ip link add lan0 up type veth peer name eth0 netns %s && ip addr add 192.168.77.1/24 dev lan0"
            .formatted(lan));
    lab.sh(
        2,
        "nsenter --net=%s sh -c 'ip addr add 192.168.77.2/24 dev eth0 && ip link set eth0 up'"
            .formatted(lan));
    String ping =
        "nsenter --net=%s ping -c1 -W1 192.168.77.2 2>&1 || true".formatted(client.netns());
    assertThat(lab.weft(2, "route", "advertise", "blue", LAN).out()).contains("pending");
    until(
        "the admin sees the request",
        () -> lab.weft(1, "node", "approvals").out().contains("pending"));
    assertThat(lab.weft(2, "node", "approve", "host2", "--route", "blue=" + LAN).err())
        .contains("requires the admin role");
    assertThat(lab.sh(1, ping)).contains("unreachable");

    assertThat(lab.weft(1, "node", "approve", "host2", "--route", "blue=" + LAN).out())
        .containsPattern("host2.* route +blue=" + LAN + " +approved");
    until("the LAN responds", () -> lab.sh(1, ping).contains("1 received"));
    assertThat(lab.weft(1, "node", "unapprove", "host2", "--route", "blue=" + LAN).out())
        .contains("pending");
    until("the route is gone", () -> lab.sh(1, ping).contains("unreachable"));
  }
}
