package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostEvent;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the operator hears of the members. */
class MemberEventsTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(61, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private static List<HostEvent> updates(SimHost observer) {
    return observer.events.stream().filter(e -> e.type().equals("member-updated")).toList();
  }

  @Test
  void returnWithNewLabelsOrAddressEmitsAnUpdateWithTheCause() {
    world.grown(2);
    SimHost observer = world.get(1);
    SimHost other = world.get(2);
    assertThat(updates(observer)).isEmpty();

    other.crash();
    other.start();
    world.run(3_000);
    assertThat(updates(observer)).isEmpty();

    other.crash();
    other.labels = new TreeMap<>(Map.of("zone", "b"));
    other.start();
    world.until("the labels are told", () -> updates(observer).size() == 1);
    assertThat(updates(observer).getFirst().subject()).isEqualTo(other.identity.name());
    assertThat(updates(observer).getFirst().cause()).startsWith("its labels changed; reported by ");

    String before = other.address.toString();
    other.crash();
    other.address = PeerAddress.parse("10.0.0.99:7940");
    other.start();
    world.until("the address is told", () -> updates(observer).size() == 2);
    assertThat(updates(observer).getLast().cause())
        .startsWith("its address was " + before + ", now 10.0.0.99:7940; reported by ");
  }

  @Test
  void twoHostsOfOneNameAreToldOfEverywhereWithTheSameWinner() {
    world.grown(2);
    assertThat(world.live()).noneMatch(host -> host.saw("member-name-conflict"));
    var request = HostWorld.request(3, world.token(1, 1)).toBuilder().setName("host-2").build();
    SimHost namesake = world.admit(3, world.ask(1, request.toByteArray()));
    world.until(
        "all tell", () -> world.live().stream().allMatch(h -> h.saw("member-name-conflict")));

    String winner = Collections.min(List.of(namesake.id, world.get(2).id)).shortForm();
    assertThat(world.live())
        .hasSize(3)
        .flatExtracting(host -> host.events)
        .filteredOn(event -> event.type().equals("member-name-conflict"))
        .allMatch(event -> event.subject().equals("host-2") && event.cause().startsWith(winner));

    SimHost observer = world.get(1);
    namesake.crash();
    world.until("it fails", () -> !observer.core().members().stream().allMatch(Member::present));
    observer.events.clear();
    namesake.start();
    world.until("the conflict is reported again", () -> observer.saw("member-name-conflict"));
  }

  @Test
  void tcpOnlyMemberIsDegradedUntilUdpReturns() {
    world.grown(2);
    HostCore core = world.get(1).core();
    world.network.datagramLossPercent = 100;
    world.until("it is degraded", () -> core.members().stream().anyMatch(Member::degraded));
    assertThat(core.members()).allMatch(Member::present);
    world.network.datagramLossPercent = 0;
    world.until("it is well", () -> core.members().stream().noneMatch(Member::degraded));
  }

  /** With its former key it would seal under the same nonces, and be taken for a replay. */
  @Test
  void aHostThatStartsFromACopyOfItsDiskSealsWithAnotherKey() { // INV-SEC-2
    world.grown(2);
    world.run(5_000);
    world.get(2).generation--;
    world.get(2).restart();
    world.run(5_000);
    assertThat(world.get(1).core().rejected()).doesNotContainKey("REPLAY");
  }
}
