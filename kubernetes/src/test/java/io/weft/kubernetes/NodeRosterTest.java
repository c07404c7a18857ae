package io.weft.kubernetes;

import static io.weft.kubernetes.ClusterStateTest.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeRosterTest {
  private static final String LIVE = id(1).hex();
  private static final String FAILED = id(2).hex();

  private final ClusterState state =
      new ClusterState(
          null,
          Stream.of(1, 2).map(n -> new Host(id(n), "host" + n, HostState.ACTIVE, 0)).toList(),
          List.of(ClusterStateTest.member(1, true)),
          List.of());

  @Test
  void onlyAFailedHostGoesWithItsNode() {
    assertThat(NodeRoster.removable(state, Map.of(LIVE, "a", FAILED, "b"), _ -> false))
        .containsExactly(id(2));
  }

  @Test
  void aFailedHostStaysWhileItsNodeExists() {
    assertThat(NodeRoster.removable(state, Map.of(LIVE, "a", FAILED, "b"), "b"::equals)).isEmpty();
  }

  @Test
  void aReinstalledNodeLosesItsFormerHost() {
    assertThat(NodeRoster.removable(state, Map.of(LIVE, "a", FAILED, "a"), _ -> true))
        .containsExactly(id(2));
  }

  @Test
  void aHostOutsideKubernetesIsNeverRemoved() {
    assertThat(NodeRoster.removable(state, Map.of(LIVE, "a"), _ -> false)).isEmpty();
  }
}
