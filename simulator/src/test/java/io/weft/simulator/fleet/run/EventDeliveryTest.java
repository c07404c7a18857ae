package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.QueryFilter;
import io.weft.simulator.junit.MemberCluster;
import io.weft.simulator.junit.Simulation;
import io.weft.testing.Mutant;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** INV-EVT-1: an accepted event arrives exactly once, or its loss is reported. */
@Tag("ci")
final class EventDeliveryTest {
  private static final String CORE = "io.weft.gossip.core.";

  @TempDir private Path reports;

  static void randomRuns(Path reports, int members, int seeds) {
    Simulation.members(members)
        .seed(members)
        .seeds(seeds)
        .reports(reports)
        .run(EventTraffic::random);
  }

  private void run(BiConsumer<MemberCluster, EventTraffic> script) {
    Simulation.members(5)
        .seeds(1)
        .reports(reports)
        .run(cluster -> script.accept(cluster, new EventTraffic(cluster)));
  }

  @Test
  void holdsUnderRandomTrafficAndFaults() {
    randomRuns(reports, 5, 3);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 8, 20})
  void holdsAtOtherSizes(int members) {
    randomRuns(reports, members, 80 / members);
  }

  static Stream<Mutant> mutants() {
    return Stream.of(
        Mutant.of(
            "only gossip carries events", new Mutant.DoesNothing(CORE + "EventOutbox", "respond")),
        Mutant.of(
            "gossiped events arrive twice",
            new Mutant.DoesNothing(CORE + "EventReplica", "deliveredEarly")),
        Mutant.of("gaps are silent", new Mutant.DoesNothing(CORE + "EventStore", "reportGap")));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  @Tag("slow")
  void findsPlantedBug(Mutant mutant) throws ReflectiveOperationException {
    var runs =
        new MutantLoader(mutant)
            .loadClass(getClass().getName())
            .getDeclaredMethod("randomRuns", Path.class, int.class, int.class);
    runs.setAccessible(true);
    assertThatThrownBy(() -> runs.invoke(null, reports, 5, 3))
        .cause()
        .hasMessageContaining("INV-EVT-1");
  }

  @Test
  void aThousandASecondAreAcceptedAndStarveNoQuery() {
    run((_, traffic) -> {
      traffic.stream(1, 100, 20);
      var query =
          traffic.members.on(1).query("q", new byte[400], QueryFilter.ALL, Duration.ofSeconds(2));
      traffic.stream(1, 150, 20);
      traffic.check();
      assertThat(traffic.inboxes.values()).allMatch(inbox -> inbox.events.cardinality() == 5_000);
      assertThat(query).isCompletedWithValueMatching(result -> result.missing().isEmpty());
    });
  }

  @Test
  void aSlowReceiverMakesTheSenderWait() {
    run((cluster, traffic) -> {
      cluster.delay(5, Duration.ofMillis(100));
      traffic.stream(1, 200, 100);
      assertThat(traffic.refusal)
          .contains(traffic.members.on(5).self().name(), "has not acknowledged");
      traffic.check();
      assertThat(traffic.inboxes.get(5).missed).isZero();
    });
  }

  @Test
  void peersSupplyTheEventsOfACrashedSenderAndReportThoseEvicted() {
    run((cluster, traffic) -> {
      cluster.partition(5);
      cluster.advance(Duration.ofSeconds(30));
      traffic.stream(1, 340, 50);
      cluster.advance(Duration.ofSeconds(1));
      cluster.crash(1);
      cluster.heal();
      traffic.check();
      long missed = traffic.inboxes.get(5).missed;
      assertThat(missed).isBetween(1L, traffic.accepted - 16_384L);
      assertThat(traffic.members.on(5).dropped()).containsEntry("EVENTS_MISSED", missed);
    });
  }

  @Test
  void aLeavingSenderHandsOverItsEvents() {
    run((_, traffic) -> {
      traffic.stream(1, 5, 1);
      traffic.send(1, 1_000, 400);
      traffic.members.on(1).leave();
      traffic.check();
      assertThat(traffic.inboxes.get(5).events.cardinality()).isEqualTo(1_005);
    });
  }

  @Test
  void aRestartedMemberGetsNeitherEarlierEventsNorAGap() {
    run((cluster, traffic) -> {
      traffic.stream(1, 10, 1);
      cluster.advance(Duration.ofMinutes(6));
      traffic.stream(1, 10, 1);
      cluster.crash(5);
      cluster.advance(Duration.ofSeconds(5));
      cluster.restart(5);
      cluster.advance(Duration.ofSeconds(20));
      traffic.stream(1, 10, 20);
      cluster.advance(Duration.ofSeconds(20));
      assertThat(traffic.inboxes.get(5).events.stream()).hasSize(200).startsWith(20);
      assertThat(traffic.inboxes.get(5).missed).isZero();
    });
  }
}
