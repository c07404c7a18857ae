package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterStateTest {

  @Test
  void theLowestWatchingVoterCoordinates() {
    assertThat(coordinators(List.of(2, 3, 4), List.of(1, 3, 4))).containsExactly(3);
  }

  @Test
  void anotherHostStepsInWhenNoVoterWatches() {
    assertThat(coordinators(List.of(1), List.of(2, 4))).containsExactly(2);
  }

  @Test
  void nobodyCoordinatesWithStaleWatches() {
    assertThat(coordinators(List.of(1), List.of())).isEmpty();
  }

  private static List<Integer> coordinators(List<Integer> voters, List<Integer> watching) {
    List<Integer> hosts = List.of(4, 3, 2, 1);
    List<Member> members = hosts.stream().map(n -> member(n, watching.contains(n))).toList();
    List<NodeId> ids = voters.stream().map(ClusterStateTest::id).toList();
    return hosts.stream()
        .filter(n -> new ClusterState(identity(n), List.of(), members, ids).isCoordinator())
        .toList();
  }

  private static NodeIdentity identity(int number) {
    return new NodeIdentity(id(number), "host" + number, "cluster", null, null, null, null);
  }

  static Member member(int number, boolean watching) {
    var labels = new TreeMap<>(Map.of(ClusterState.WATCHING, String.valueOf(watching)));
    var address = new PeerAddress(InetAddress.getLoopbackAddress(), number);
    return new Member(
        id(number), "host" + number, address, MemberState.ALIVE, 1, 1, 1, 0, labels, false);
  }

  static NodeId id(int number) {
    return new NodeId("%064x".formatted(number));
  }
}
