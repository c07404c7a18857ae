package com.example.shards;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.simulator.junit.Deployment;
import io.weft.simulator.junit.Fault;
import io.weft.simulator.junit.MemberCluster;
import io.weft.simulator.junit.Simulation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardServiceTest {
  private static final int HOSTS = 5;
  private static final Simulation<MemberCluster> SIMULATION = Simulation.members(HOSTS);

  @Test
  void randomFaultsFindTheSplitBrain() {
    Throwable failure =
        catchThrowable(() ->
            SIMULATION
                .seeds(20)
                .run(cluster -> survivesFaults(cluster, Quorum.ofPresentMembers())));
    assertThat(failure)
        .hasMessageContainingAll("no shard has two owners", "Shrunk")
        .hasMessageFindingMatch("partition|hold");
    System.out.println(failure.getMessage());
  }

  @Test
  void aQuorumOfTheWholeClusterFixesIt() {
    SIMULATION.seeds(5).run(cluster -> survivesFaults(cluster, Quorum.ofCluster(HOSTS)));
  }

  @Test
  void theMajorityTakesOverDuringAPartition() {
    SIMULATION.run(cluster -> {
      Deployment<ShardService> services = deploy(cluster, Quorum.ofCluster(HOSTS));
      cluster.partition(1, 2);
      List<ShardService> majority = List.of(services.on(3), services.on(4), services.on(5));
      cluster.await("the majority owns every shard", ofMinutes(1), () -> allOwned(majority));
    });
  }

  private static void survivesFaults(MemberCluster cluster, Quorum quorum) {
    Deployment<ShardService> services = deploy(cluster, quorum);
    // The leases assume that clocks run at one rate and do not jump.
    cluster.randomFaultsExcept(ofMinutes(1), Fault.CLOCK_JUMP, Fault.CLOCK_DRIFT);
    cluster.advance(ofMinutes(1));
    cluster.await("every shard recovers", ofMinutes(2), () -> allOwned(services.running()));
  }

  private static Deployment<ShardService> deploy(MemberCluster cluster, Quorum quorum) {
    Deployment<ShardService> services =
        cluster.deploy(host ->
            new ShardService(host.membership().start(), host.clock(), quorum)
                .start(host.scheduler(), host.random()));
    cluster.always(
        "no shard has two owners", () -> owners(services.running()).allMatch(n -> n <= 1));
    cluster.await("every shard has an owner", ofSeconds(30), () -> allOwned(services.running()));
    return services;
  }

  private static boolean allOwned(List<ShardService> services) {
    return owners(services).allMatch(n -> n == 1);
  }

  /** The number of owners of each shard. */
  private static IntStream owners(List<ShardService> services) {
    return IntStream.range(0, ShardService.SHARDS)
        .map(shard -> (int) services.stream().filter(service -> service.owns(shard)).count());
  }
}
