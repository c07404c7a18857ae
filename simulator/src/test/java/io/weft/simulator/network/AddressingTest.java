package io.weft.simulator.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.PeerAddress;
import io.weft.simulator.world.World;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The same cases that {@code LabNatTest} runs against real NATs. */
final class AddressingTest {
  private static final int PORT = 7000;

  private final World world = new World(1);
  private final Addressing addressing;

  AddressingTest() {
    SortedMap<Integer, PeerAddress> hosts = new TreeMap<>();
    IntStream.rangeClosed(1, 7).forEach(host -> hosts.put(host, at("10.0.0." + host)));
    addressing =
        new Addressing(
            world,
            hosts,
            List.of(
                new NatProfile(List.of(2, 3), false, false, true, 30_000),
                new NatProfile(List.of(4), false, true, true, 30_000),
                new NatProfile(List.of(5), true, false, true, 30_000),
                new NatProfile(List.of(6), false, false, false, 30_000),
                new NatProfile(List.of(7), false, false, true, 1_000)));
  }

  @Test
  void twoPortPreservingNatsCanBePunchedUntilOneRebinds() {
    assertThat(addressing.address(4)).isEqualTo(addressing.address(2));
    assertThat(send(2, at("10.98.0.2"), 4)).isEmpty();
    assertThat(send(4, at("10.98.0.1"), 2)).contains(at("10.98.0.2"));
    assertThat(send(2, at("10.98.0.2"), 4)).contains(at("10.98.0.1"));
    addressing.rebind(2);
    assertThat(send(2, at("10.98.0.2"), 4)).isEmpty();
  }

  @Test
  void neighboursUseTheirLanAndShareOnePublicAddress() {
    assertThat(send(3, at("192.168.1.10"), 2)).contains(at("192.168.1.11"));
    assertThat(send(2, at("10.0.0.1"), 1)).contains(at("10.98.0.1"));
    assertThat(send(1, send(3, at("10.0.0.1"), 1).orElseThrow(), 3)).isPresent();
  }

  @Test
  void aNatCanRandomizeBlockOrExpire() {
    assertThat(send(6, at("10.0.0.1"), 1)).isEmpty();
    PeerAddress random = send(5, at("10.0.0.1"), 1).orElseThrow();
    assertThat(random.port()).isNotEqualTo(PORT);
    PeerAddress brief = send(7, at("10.0.0.1"), 1).orElseThrow();
    world.runUntil(1_200_000_000);
    assertThat(send(1, brief, 7)).isEmpty();
    assertThat(send(1, random, 5)).isPresent();
  }

  private static PeerAddress at(String address) {
    return PeerAddress.parse(address + ":" + PORT);
  }

  private Optional<PeerAddress> send(int sender, PeerAddress to, int receiver) {
    return Optional.ofNullable(addressing.udp(sender, PORT, to, true))
        .filter(arrival -> arrival.host() == receiver)
        .map(Addressing.Arrival::source);
  }
}
