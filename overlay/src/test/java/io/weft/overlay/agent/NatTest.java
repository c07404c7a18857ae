package io.weft.overlay.agent;

import static io.weft.vxlan.desired.Encapsulation.ESP;
import static io.weft.vxlan.desired.Encapsulation.ESP_IN_UDP;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.Encapsulation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three hosts with the {@code kernel} driver; what the third sends may pass a NAT. */
@Tag("ci")
class NatTest {
  private static final long MIN_NAT_MILLIS = 10_000;
  private static final long MAX_NAT_MILLIS = 600_000;
  private static final PeerAddress NAT = PeerAddress.parse("198.51.100.7:40000");

  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(56, directory).grown(3);
    world.until("all speak protocol 50", () -> third(ESP));
  }

  @AfterEach
  void close() {
    world.close();
  }

  /** What a host's plan has for its tunnel to another: nothing, or one. */
  private List<Encapsulation> planned(int host, int peer) {
    DesiredState plan = world.get(host).plan;
    List<DesiredTunnel> all = plan == null ? List.of() : plan.tunnels();
    return all.stream()
        .filter(tunnel -> tunnel.peer().equals(world.get(peer).address.ip()))
        .map(DesiredTunnel::encapsulation)
        .toList();
  }

  private boolean both(int a, int b, Encapsulation wanted) {
    return planned(a, b).contains(wanted) && planned(b, a).contains(wanted);
  }

  private boolean third(Encapsulation wanted) {
    return both(1, 3, wanted) && both(2, 3, wanted);
  }

  private void behindANat() {
    world.get(3).nat = NAT;
    world.until("the third host's tunnels are in UDP", () -> third(ESP_IN_UDP));
  }

  @Test
  void bothEndsPutEspIntoUdpAndOtherTunnelsStayAsTheyAre() {
    behindANat();

    assertThat(both(1, 2, ESP)).isTrue();
    assertThat(world.get(1).events)
        .filteredOn(event -> event.type().equals("nat-found"))
        .singleElement()
        .isEqualTo(
            new HostEvent(
                "nat-found",
                "host-3",
                "its gossip comes from 198.51.100.7, not 10.0.0.3; using ESP in UDP"));
    assertThat(world.get(3).saw("nat-found")).isTrue();
  }

  @Test
  void aTunnelThatStaysDownAlternatesBetweenBothEncapsulations() {
    for (Encapsulation next : List.of(ESP_IN_UDP, ESP, ESP_IN_UDP)) {
      for (int second = 0; second < 40 && !both(1, 3, next); second++) {
        reportDown(1, 3);
        reportDown(3, 1);
        world.run(1_000);
      }
      assertThat(both(1, 3, next)).isTrue();
      assertThat(both(1, 2, ESP)).isTrue();
    }
  }

  /** INV-SEC-3: the fallback would discard keys that carry frames. */
  @Test
  void anOutageCountsOnlyOnceARestartedPeerHasKeys() {
    stayDown(5);
    world.network.filter = (_, _, channel, _) -> channel != Channel.TUNNEL;
    world.get(3).restart();
    world.run(2_000);
    stayDown(15);
    assertThat(world.get(1).saw("esp-fallback")).isFalse();

    world.get(1).events.clear();
    world.network.filter = (_, _, _, _) -> true;
    world.until("the tunnel has new keys", () -> world.get(1).saw("key-rotated"));
    stayDown(8);
    assertThat(world.get(1).saw("esp-fallback")).isFalse();

    stayDown(5);
    assertThat(world.get(1).saw("esp-fallback")).isTrue();
  }

  @Test
  void frequentKeyRotationDoesNotPostponeTheFallback() {
    for (int i = 0; i < 7; i++) {
      stayDown(2);
      world.get(1).put(new HostInput.RotateTunnelKeys(new Answer<>()));
    }
    assertThat(world.get(1).saw("esp-fallback")).isTrue();
  }

  private void stayDown(int seconds) {
    for (int second = 0; second < seconds; second++) {
      reportDown(1, 3);
      world.run(1_000);
    }
  }

  private void reportDown(int host, int peer) {
    world
        .get(host)
        .put(
            new UnderlayInput.Paths(
                world.get(host).core().watchedPeers().stream()
                    .filter(watched -> watched.id().equals(world.get(peer).id))
                    .map(
                        watched ->
                            new PathStatus(
                                watched, PathState.DOWN, 0, -1, 100, false, false, true, false))
                    .toList()));
  }

  @Test
  void aFewDatagramsFromElsewhereAreNoNat() {
    world.get(3).nat = NAT;
    world.run(MIN_NAT_MILLIS - 1_000);
    world.get(3).nat = null;
    world.run(6 * MIN_NAT_MILLIS);

    assertThat(third(ESP)).isTrue();
  }

  @Test
  void norAreTwoThatAreLongApart() {
    for (int stray = 0; stray < 2; stray++) {
      world.get(3).nat = NAT;
      world.run(MIN_NAT_MILLIS - 1_000);
      world.get(3).nat = null;
      world.run(MAX_NAT_MILLIS);
    }

    assertThat(third(ESP)).isTrue();
  }

  @Test
  void aHostThatWantsUdpWithAllTakesNoPlaceInOthersRecords() {
    behindANat();
    world.get(3).crash();
    world.get(3).alwaysUdp = true;
    world.get(3).restart();
    world.run(6 * MIN_NAT_MILLIS);

    assertThat(third(ESP_IN_UDP)).isTrue();
    assertThatTheFirstNamesNobody();
  }

  private void assertThatTheFirstNamesNobody() {
    assertThat(world.get(2).core().host(world.get(1).id))
        .satisfies(told -> assertThat(told.udp().with()).isEmpty());
  }

  /** INV-NET-4: a tunnel that changed its form would need new keys, and lose frames. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void eitherEndRelearnsTheNatFromItsPeerAfterARestart(int host) {
    behindANat();
    world.run(5_000);
    world.get(host).restart();

    world.until(
        "its tunnels are planned again",
        () -> {
          assertThat(List.of(planned(1, 3), planned(3, 1))).noneMatch(one -> one.contains(ESP));
          return third(ESP_IN_UDP);
        });
    world.run(MIN_NAT_MILLIS / 2);
    assertThat(third(ESP_IN_UDP)).isTrue();
  }

  @Test
  void aMoveWhoseRecordComesLateIsNoNat() {
    SimHost host = world.get(3);
    for (int i = 0; i < 30; i++) { // more than a datagram holds, and no link carries anything
      host.labels.put("label-" + i, "x".repeat(150));
    }
    world.network.filter = (from, to, channel, bytes) -> false;
    host.crash();
    host.address = ModelNetwork.address(33);
    host.restart();
    world.run(6 * MIN_NAT_MILLIS);

    assertThat(world.live()).noneMatch(each -> each.saw("nat-found"));
  }

  @Test
  void aHostThatMovesBeginsWithProtocol50Again() {
    behindANat();
    SimHost host = world.get(3);
    host.crash();
    host.nat = null;
    host.address = ModelNetwork.address(33);
    host.restart();

    world.until("its tunnels speak protocol 50", () -> third(ESP));
    world.run(6 * MIN_NAT_MILLIS);
    assertThat(third(ESP)).isTrue();
    assertThatTheFirstNamesNobody();
  }
}
