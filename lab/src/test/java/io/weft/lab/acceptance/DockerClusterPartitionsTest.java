package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Replicated stores with a member and a writing client on each of three hosts. They must keep every
 * acknowledged write when the leader's host is cut off and returns.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DockerClusterPartitionsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String CLIENT = "docker exec client /files/client ";
  private static final int WRITES_PER_PHASE = 10;

  @AutoClose private DockerHosts hosts;
  private List<Host> all;

  @BeforeAll
  void start() throws Exception {
    hosts = DockerHosts.create("cluster-partitions", 3);
    all = List.of(hosts.host(1), hosts.host(2), hosts.host(3));
    ClusteredProgram.startHosts(hosts, all);
  }

  @Test
  void etcdFromTheGuideKeepsAcknowledgedWrites() throws Exception {
    try (var etcd = new ClusteredProgram("etcd", all)) {
      ManualPage page = new ManualPage("guides/docker.md");
      page.define("IMAGE", "etcd");
      for (Host host : all) {
        host.sh(
            """
            cd '%s'
            tar -ch usr/bin $(ldd usr/bin/etcd | grep -o '/[^ ]*') | docker import - etcd
            """
                .formatted(etcd.directory()));
        page.saveFiles(host);
      }
      page.run(Map.of("h1", all.get(0), "h2", all.get(1), "h3", all.get(2)));
      assertWritesSurvivePartition(etcd);
    }
  }

  @Test
  void etcdTakesItsWeftAddressFromTheDefaultRoute() {
    try (var etcd = new ClusteredProgram("etcd", all)) {
      Host host = all.getFirst();
      host.sh("weft network create lone");
      DockerChecks.awaitOutput(host, "docker network inspect -f '{{.Driver}}' lone", "weft");
      host.sh(
          """
          docker run -d --name lone --network lone -p 2379 -v /usr:/usr:ro -v '%s':/program:ro programs \
            /program/usr/bin/etcd --name lone --data-dir /tmp --listen-peer-urls http://0.0.0.0:2380
          """
              .formatted(etcd.directory()));
      String members = "docker exec lone /program/usr/bin/etcdctl member list";
      String url = "http://" + DockerChecks.address(host, "lone") + ":2380";
      eventually(() -> assertThat(host.sh(members)).contains(url));
    }
  }

  @Test
  void kafkaKeepsAcknowledgedWrites() {
    try (var kafka = new ClusteredProgram("kafka", all)) {
      all.forEach(kafka::startMember);
      assertWritesSurvivePartition(kafka);
    }
  }

  @Test
  void natsKeepsAcknowledgedWritesAndAdvertisesWeftAddresses() {
    try (var nats = new ClusteredProgram("nats", all)) {
      all.forEach(nats::startMember);
      assertWritesSurvivePartition(nats);
      List<String> urls = nats.addresses(4222);
      for (Host host : all) {
        eventually(
            () -> assertThat(advertisedUrls(host)).containsExactlyInAnyOrderElementsOf(urls));
      }
    }
  }

  @Test
  void redisSentinelPromotesAReplicaWithTheReplicatedWrites() {
    try (var redis = new ClusteredProgram("redis", all)) {
      all.forEach(redis::startMember);
      all.forEach(host -> redis.compose(host, "up -d sentinel" + redis.number(host)));
      assertWritesSurvivePartition(redis);
    }
  }

  private void assertWritesSurvivePartition(ClusteredProgram program) {
    for (Host host : all) {
      program.startClient(host);
      eventually(TIMEOUT, () -> host.sh(CLIENT + "prepare"));
      host.sh("docker exec -d client sh -c '/files/client write >/tmp/acks 2>/proc/1/fd/2'");
    }
    awaitWrites(all);

    Host leader = awaitLeader();
    List<Host> majority = all.stream().filter(host -> !host.equals(leader)).toList();
    leader.partition();
    try {
      // The partition must last until Weft withdraws the host's names and forwarding entries.
      String failed = "h" + program.number(leader) + " .*failed";
      for (Host host : majority) {
        eventually(TIMEOUT, () -> assertThat(host.sh("weft members")).containsPattern(failed));
      }
      List<String> before = acknowledged(leader);
      awaitWrites(majority);
      assertThat(acknowledged(leader)).as("writes on the isolated host").isEqualTo(before);
    } finally {
      leader.heal();
    }
    awaitWrites(all);

    List<String> written = all.stream().flatMap(host -> acknowledged(host).stream()).toList();
    for (Host host : all) {
      eventually(TIMEOUT, () -> assertThat(host.sh(CLIENT + "read").lines()).containsAll(written));
    }
  }

  private Host awaitLeader() {
    List<Host> leaders = new ArrayList<>();
    eventually(() -> {
      leaders.clear();
      all.stream().filter(host -> host.succeeds(CLIENT + "leads")).forEach(leaders::add);
      assertThat(leaders).as("leaders").hasSize(1);
    });
    return leaders.getFirst();
  }

  private static void awaitWrites(List<Host> writers) {
    for (Host host : writers) {
      int wanted = acknowledged(host).size() + WRITES_PER_PHASE;
      eventually(TIMEOUT, () -> assertThat(acknowledged(host)).hasSizeGreaterThanOrEqualTo(wanted));
    }
  }

  private static List<String> acknowledged(Host host) {
    return host.sh("docker exec client sh -c 'touch /tmp/acks; cat /tmp/acks'").lines().toList();
  }

  private static List<String> advertisedUrls(Host host) {
    return host.sh(CLIENT + "urls").lines().toList();
  }
}
