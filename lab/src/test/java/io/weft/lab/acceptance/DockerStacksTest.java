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
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Applications that span two real engines, through deployments, restarts and reboots. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerStacksTest {
  private static final String COMPOSE = "docker compose -f /etc/compose.yaml ";
  private static final String CREATE = "docker network create -d weft --ipam-driver weft ";

  private DockerHosts hosts;
  private Host one;
  private Host two;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.start("stacks");
    one = hosts.host(1);
    two = hosts.host(2);
    createNetwork(hosts, "blue", "--subnet 10.60.0.0/16");
  }

  @AfterEach
  void nothingLeaks() {
    List.of(one, two).forEach(DockerChecks::assertCleanAfterRemoval);
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @Test
  void aRedisClusterRecoversFromAFullStopAndAReboot() {
    // One program serves as both, by the name that it is run under.
    String server = new Prerequisite("docker").program("redis-check-rdb");
    String run =
        " --network blue --restart unless-stopped %s -v %s:/redis-server:ro busybox /redis-server --cluster-enabled yes --cluster-node-timeout 3000 --protected-mode no --appendonly yes"
            .formatted(DockerChecks.HOST_PROGRAMS, server);
    one.sh("docker run -d --name r1" + run);
    two.sh("docker run -d --name r2" + run + "; docker run -d --name r3" + run);
    List<String> nodes = List.of(address(one, "r1"), address(two, "r2"), address(two, "r3"));
    String cli = "docker exec r1 timeout 60 redis-cli ";
    nodes.forEach(ip -> awaitOutput(one, cli + "-h " + ip + " ping", "PONG"));
    one.sh(cli + "--cluster create " + String.join(":6379 ", nodes) + ":6379 --cluster-yes");
    String eachShard = "for key in a b c; do " + cli + "-c %s; done";
    awaitOutput(one, eachShard.formatted("set $key $key"), "OK\nOK\nOK");

    one.sh("docker stop r1");
    two.sh("docker stop r2");
    reboot(two);
    two.sh("docker start r2");
    one.sh("docker start r1");
    assertThat(List.of(address(one, "r1"), address(two, "r2"), address(two, "r3")))
        .isEqualTo(nodes);
    awaitOutput(one, eachShard.formatted("get $key"), "a\nb\nc");
  }

  @Test
  void containersThatStartTogetherKeepTheirSetOfAddresses() {
    List<String> names = List.of("c1", "c2", "c3", "fixed");
    names.subList(0, 3).forEach(name -> serve(two, name, "--network blue --restart always"));
    serve(two, "fixed", "--network blue --restart always --ip 10.60.9.9");
    List<String> before = names.stream().map(name -> address(two, name)).toList();
    for (Runnable restart :
        List.<Runnable>of(
            () -> two.sh("echo c1 c2 c3 fixed | xargs -n1 -P4 docker restart"),
            () -> reboot(two))) {
      restart.run();
      assertThat(names).map(name -> address(two, name)).hasSameElementsAs(before);
    }
  }

  @Test
  void oneComposeFileStartedOnBothHostsAtOnceYieldsOneNetwork() throws IOException {
    writeComposeFile("{driver: weft}");
    assertRefused(one, COMPOSE + "up -d", "ipam: {driver: weft}");
    writeComposeFile("{driver: weft, ipam: {driver: weft}}");
    atOnce(COMPOSE + "up -d", COMPOSE + "up -d");
    String remote = address(two, "shop-web-1");
    eventually(() ->
        assertThat(one.sh("docker exec shop-web-1 nslookup -type=a web"))
            .contains(remote, address(one, "shop-web-1")));
    two.sh(COMPOSE + "up -d --force-recreate");
    assertThat(address(two, "shop-web-1")).isEqualTo(remote);
    eventually(() -> one.sh("docker exec shop-web-1 ping -c1 -W1 " + remote));
  }

  @Test
  void composeAcceptsANamedNetworkThatAnotherHostCreated() throws IOException {
    writeComposeFile("{name: custom, driver: weft, ipam: {driver: weft}}");
    one.sh(COMPOSE + "up -d");
    DockerChecks.awaitNetwork(hosts, "custom");
    two.sh(COMPOSE + "up -d");
    eventually(() -> assertThat(DockerChecks.names(one, "custom")).hasSize(2));
  }

  @Test
  void networksCreatedAtOnceWorkWhateverSubnetsTheEnginesWereOffered() {
    atOnce(CREATE + "left", CREATE + "right");
    // The agents' mirrors may come first, and then Docker refuses the name.
    String same = CREATE + "same || docker network inspect same";
    atOnce(same, same);
    for (String network : List.of("left", "right", "same")) {
      DockerChecks.awaitNetwork(hosts, network);
      serve(one, network + "1", "--network " + network);
      serve(two, network + "2", "--network " + network);
      awaitOutput(one, fetch(network + "1", network + "2"), network + "2");
    }
  }

  @Test
  void aNetworkWithAPlaceholderSubnetSurvivesAReboot() {
    // IPAM never sees -o, so this engine gets another subnet, like the loser of a race.
    two.sh(CREATE + "-o network=blue loser");
    serve(two, "late", "--network loser --restart always");
    serve(one, "early", "--network blue");
    String before = address(two, "late");
    reboot(two);
    assertThat(two.sh("docker exec late ip addr")).contains(before + "/16");
    awaitOutput(one, fetch("early", "late"), "late");
    two.sh("docker rm -f late; docker network rm loser");
  }

  private void writeComposeFile(String network) throws IOException {
    for (Host host : List.of(one, two)) {
      Files.writeString(
          host.path("/etc/compose.yaml"),
          """
          name: shop
          services:
            web: {image: busybox, pull_policy: never, stop_signal: SIGKILL}
          networks:
            default: %s
          """
              .formatted(network));
    }
  }

  private void atOnce(String onOne, String onTwo) {
    CompletableFuture<Void> first =
        CompletableFuture.runAsync(() -> one.sh(onOne), Thread::startVirtualThread);
    two.sh(onTwo);
    first.join();
  }

  private static void reboot(Host host) {
    host.reboot();
    host.startAgent();
    host.startDocker();
  }
}
