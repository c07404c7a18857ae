package io.weft.overlay.agent.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.security.identity.NodeId;
import io.weft.testing.Tries;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RouteSearchTest {

  private static final int SOURCE = 0;
  private static final int DESTINATION = 9;
  private static final double NO_EDGE = Double.POSITIVE_INFINITY;

  private final double[][] costs = new double[DESTINATION + 1][DESTINATION + 1];

  @Test
  void aDirectEdgeOrADeadEndIsNoRoute() {
    path(1);
    costs[SOURCE][1] = 1;
    costs[2][DESTINATION] = 1;
    assertThat(routes()).isEmpty();
  }

  @Test
  void returnsTheThreeCheapestRoutesInOrder() {
    path(40, 1);
    path(30, 2);
    path(1, 4, 3);
    path(20, 5);
    assertThat(routes()).containsExactly(List.of(4, 3), List.of(5), List.of(2));
  }

  @Test
  void theSecondRouteAvoidsTheRelaysOfTheFirst() {
    path(1, 1);
    path(1, 1, 2);
    path(500, 3);
    assertThat(routes()).startsWith(List.of(1), List.of(3));
  }

  @Test
  void routesShareARelayThatNoneCanAvoid() {
    path(1, 1, 2);
    path(2, 1, 3);
    assertThat(routes()).containsExactly(List.of(1, 2), List.of(1, 3));
  }

  @Test
  void aCheapPrefixDoesNotHideTheOnlyRouteWithinTheHopLimit() {
    path(1, 1, 2, 3, 4, 5, 6, 7);
    assertThat(routes()).isEmpty();
    costs[SOURCE][2] = 100;
    assertThat(routes()).containsExactly(List.of(2, 3, 4, 5, 6, 7));
  }

  @Test
  void agreesWithExhaustiveSearchAndNeverLoops() {
    Random random = new Random(1);
    for (int graph = 0; graph < Tries.of(300); graph++) {
      for (double[] row : costs) {
        for (int to = 0; to < row.length; to++) {
          row[to] = random.nextInt(4) == 0 ? 1 + random.nextInt(100) : 0;
        }
      }
      List<List<Integer>> routes = routes();
      assertThat(routes.isEmpty() ? NO_EDGE : total(routes.getFirst()))
          .as("graph %d", graph)
          .isEqualTo(cheapest(SOURCE, RelayRoute.MAX_RELAYS));
      for (List<Integer> route : routes) {
        assertThat(route).doesNotHaveDuplicates().hasSizeBetween(1, RelayRoute.MAX_RELAYS);
        assertThat(total(route)).isFinite();
      }
    }
  }

  private double cheapest(int from, int relaysLeft) {
    double best = NO_EDGE;
    for (int relay = 1; relay < DESTINATION && relaysLeft > 0; relay++) {
      if (cost(from, relay) < NO_EDGE) {
        double rest = Math.min(cost(relay, DESTINATION), cheapest(relay, relaysLeft - 1));
        best = Math.min(best, cost(from, relay) + rest);
      }
    }
    return best;
  }

  private double total(List<Integer> route) {
    double total = 0;
    int from = SOURCE;
    for (int relay : route) {
      total += cost(from, relay);
      from = relay;
    }
    return total + cost(from, DESTINATION);
  }

  private void path(double costPerHop, int... relays) {
    int from = SOURCE;
    for (int relay : relays) {
      costs[from][relay] = costPerHop;
      from = relay;
    }
    costs[from][DESTINATION] = costPerHop;
  }

  private double cost(int from, int to) {
    return costs[from][to] == 0 ? NO_EDGE : costs[from][to];
  }

  private List<List<Integer>> routes() {
    var search =
        new RouteSearch(
            IntStream.range(1, DESTINATION).mapToObj(RouteSearchTest::vertex).toList(),
            (a, b) -> cost(number(a.id()), number(b.id())));
    return search.between(vertex(SOURCE), vertex(DESTINATION)).stream()
        .map(route -> route.relays().stream().map(RouteSearchTest::number).toList())
        .toList();
  }

  private static int number(NodeId id) {
    return id.bytes()[0];
  }

  private static HostGraph.Vertex vertex(int number) {
    return new HostGraph.Vertex(
        new NodeId("%02x".formatted(number).repeat(NodeId.BYTES)),
        MemberState.ALIVE,
        "",
        false,
        Reachability.DEFAULT);
  }
}
