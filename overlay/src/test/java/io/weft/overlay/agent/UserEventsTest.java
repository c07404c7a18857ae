package io.weft.overlay.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.Member;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.UserEvent;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.tunnels.TakeoverController;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.request.Refusal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users' events and queries among hosts. */
class UserEventsTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(71, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Answer<Long> firing(int number, String name, int payloadBytes) {
    Answer<Long> answer = new Answer<>();
    world.get(number).put(new HostInput.FireEvent(name, new byte[payloadBytes], answer));
    return answer;
  }

  private QueryResult asked(int number, String name, QueryFilter whom) {
    Answer<QueryResult> answer = new Answer<>();
    world.get(number).put(new HostInput.Ask(name, new byte[0], whom, 0, answer));
    return world.await(answer).granted();
  }

  private static List<UserEvent> userEvents(SimHost host) {
    return host.events.stream()
        .filter(e -> e.type().equals("user-event"))
        .map(HostEvent::userEvent)
        .filter(Objects::nonNull)
        .toList();
  }

  @Test
  void anEventIsToldOnAllHostsOnceAndMakesNoPlan() {
    world.grown(3);
    world.run(4 * TakeoverController.LOOK_MILLIS);
    long plans = world.get(2).planVersion;
    assertThat(world.await(firing(1, "deploy", 100)).granted()).isEqualTo(1);
    world.run(5_000);
    for (int number = 1; number <= 3; number++) {
      assertThat(userEvents(world.get(number)))
          .singleElement()
          .satisfies(e -> {
            assertThat(e.name()).isEqualTo("deploy");
            assertThat(e.payload()).hasSize(100);
            assertThat(e.from()).isEqualTo(world.get(1).id);
            assertThat(e.ltime()).isEqualTo(1);
          });
    }
    assertThat(world.get(2).planVersion).isEqualTo(plans);
  }

  @Tag("ci")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void floodsArriveExactlyOnceWithinWorkersRateLimits_INV_EVT_1(boolean sparse) {
    if (sparse) {
      world.topology = new TopologyConfig(2, 10_000);
    }
    world.grown(4).joined(5, 1, Grant.WORKER);
    world.joined(6, 1, Grant.WORKER);
    world.run(sparse ? 80_000 : 5_000);
    for (int i = 0; i < 20_000; i++) {
      firing(i % 2 == 0 ? 1 : 6, "e" + i, 400);
      world.run(i % 20 == 0 ? 20 : 0);
    }
    world.run(30_000);
    List<String> accepted = new ArrayList<>();
    for (SimHost sender : List.of(world.get(1), world.get(6))) {
      List<String> own =
          userEvents(sender).stream()
              .filter(e -> e.from().equals(sender.id))
              .map(UserEvent::name)
              .toList();
      assertThat(own.size()).isGreaterThan(2_000);
      accepted.addAll(own);
    }
    accepted.sort(null);
    for (SimHost host : world.live()) {
      assertThat(userEvents(host).stream().map(UserEvent::name).sorted().toList())
          .isEqualTo(accepted);
      assertThat(host.core().rejected()).doesNotContainKey("RATE_LIMITED");
      assertThat(host.saw("user-events-missed")).isFalse();
    }
  }

  @Tag("ci")
  @Test
  void eventsAndQueriesCrossASparseMeshOfWorkers_INV_EVT_1() {
    world.topology = new TopologyConfig(2, 10_000);
    world.founded();
    for (int number = 2; number <= 12; number++) {
      world.joined(number, 1, Grant.WORKER);
    }
    world.run(80_000);

    world.await(firing(1, "from-admin", 100)).granted();
    world.await(firing(12, "from-worker", 100)).granted();

    assertThat(asked(12, "ping", QueryFilter.ALL).responses()).hasSize(12);
    world.run(2_000);
    for (SimHost host : world.live()) {
      assertThat(userEvents(host))
          .extracting(UserEvent::name)
          .containsExactlyInAnyOrder("from-admin", "from-worker");
    }
  }

  @Test
  @Tag("ci")
  void aHostThatReturnsTooLateReportsTheGap() {
    world.grown(3);
    world.network.cut(3);
    world.await(firing(1, "deploy", 100)).granted();
    world.run(330_000);
    world.network.heal();
    world.until("the gap is reported", () -> world.get(3).saw("user-events-missed"));
    assertThat(userEvents(world.get(3))).isEmpty();
  }

  @Test
  void oversizedInputIsRejectedAsInvalid() {
    world.founded();
    Refusal refusal = world.await(firing(1, "big", 510)).refusal();
    assertThat(refusal.kind()).isEqualTo(Refusal.Kind.INVALID);
    assertThat(refusal.message())
        .isEqualTo("event 'big' has 513 bytes of name and payload; at most 512 are allowed");
  }

  @Test
  void aLabelWithoutValueNeverComesSoFarAsToTheHost() throws Exception {
    TreeMap<String, String> labels = new TreeMap<>();
    // As what reads JSON may do it, which knows no types that are never null.
    TreeMap.class.getMethod("put", Object.class, Object.class).invoke(labels, "zone", null);
    assertThatThrownBy(() -> new QueryFilter(new TreeSet<>(), labels))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("filter label 'zone' has no value; set one or omit the label");
  }

  @Test
  void pingIsAnsweredByAllWithNameAndVersionAndAnotherQueryIsOnlyAcknowledged() {
    world.grown(3);
    QueryResult ping = asked(1, "ping", QueryFilter.ALL);
    assertThat(ping.missing()).isEmpty();
    assertThat(
            ping.responses().stream()
                .map(QueryResult.Response::answer)
                .filter(Objects::nonNull)
                .map(answer -> new String(answer, UTF_8)))
        .containsExactlyInAnyOrderElementsOf(
            world.live().stream().map(h -> h.identity.name() + " test").toList());

    QueryResult other = asked(2, "other", QueryFilter.ALL);
    assertThat(other.responses()).hasSize(3);
    assertThat(other.answers()).isZero();
  }

  @Test
  void queryTargetsHostsByNameOrLabelAndListsSilentOnes() {
    world.founded();
    world.joined(2, 1);
    world.get(2).crash();
    world.get(2).labels = new TreeMap<>(Map.of("zone", "b"));
    world.get(2).start();
    world.until(
        "the label is known",
        () ->
            world.get(1).core().members().stream()
                .anyMatch(m -> m.labels().equals(world.get(2).labels)));
    QueryFilter labelled = new QueryFilter(new TreeSet<>(), world.get(2).labels);
    assertThat(asked(1, "ping", labelled).responses())
        .singleElement()
        .satisfies(r -> assertThat(r.id()).isEqualTo(world.get(2).id));

    world.get(2).crash();
    QueryFilter named = new QueryFilter(new TreeSet<>(List.of(world.get(2).id)), new TreeMap<>());
    QueryResult silent = asked(1, "ping", named);
    assertThat(silent.responses()).isEmpty();
    assertThat(silent.missing().stream().map(Member::id)).containsExactly(world.get(2).id);
  }
}
