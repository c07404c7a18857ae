package io.weft.kubernetes;

import static io.weft.kubernetes.ClusterStateTest.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.arbiter.NodeArbiter;
import io.weft.overlay.arbiter.Roster;
import io.weft.overlay.arbiter.Roster.Entry;
import io.weft.overlay.arbiter.Roster.Status;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NodeRosterTest {
  @Test
  void everyFieldIsStored() {
    TreeMap<NodeId, Entry> hosts = new TreeMap<>();
    for (Status status : Status.values()) {
      hosts.put(id(hosts.size()), new Entry("node-" + hosts.size(), status));
    }
    Roster roster =
        new Roster(
            "now",
            hosts,
            new TreeSet<>(List.of(id(5))),
            List.of(id(7), id(6)),
            List.of("b", "a"),
            new Roster.Epoch(10, "ca", 20, new Roster.Bid(id(1), true, 12, true)),
            "uid");
    assertThat(parse(new NodeRoster("3", Roster.EMPTY).patch(roster)))
        .isEqualTo(new NodeRoster("3", roster));
    assertThat(new NodeRoster("3", roster).patch(Roster.EMPTY)).contains(id(1).hex() + "\":null");
  }

  @Test
  void anOlderAgentsEntryIsAMemberEvenIfItWasLost() {
    Roster roster =
        parse(
                "data: {'%s': a}\nmetadata: {annotations: {weft.kubernetes/lost: '%<s'}}"
                    .formatted(id(1).hex()))
            .roster();
    assertThat(roster.hosts()).isEqualTo(Map.of(id(1), new Entry("a", Status.MEMBER)));
    assertThat(roster.lost()).isEmpty();
  }

  @Test
  void onlyARosterThatWouldListOutsideHostsRetiresItsCluster() {
    String entry = "data: {'%s': a}\n".formatted(id(1).hex());
    String named = "metadata: {annotations: {weft.kubernetes/cluster: c}}";
    assertThat(afterReimage(entry + named).retired()).containsExactly("c");
    assertThat(afterReimage(entry + "metadata: {}").retired())
        .as("written by older agents")
        .isEmpty();
    assertThat(afterReimage(named).retired()).as("emptied").isEmpty();
  }

  @Test
  void aMissingOrMalformedConfigMapNamesTheRemedy() {
    assertThatThrownBy(() -> NodeRoster.of(null)).hasMessageContaining("apply the chart");
    assertThatThrownBy(() -> parse("metadata: {annotations: {weft.kubernetes/epoch: x}}"))
        .hasMessageContaining("delete it");
  }

  private static Roster afterReimage(String yaml) {
    return new NodeArbiter("a", 0).enroll(0, id(2), parse(yaml).roster(), _ -> "uid");
  }

  private static NodeRoster parse(String yaml) {
    return NodeRoster.of(Serialization.unmarshal(yaml, ConfigMap.class));
  }
}
