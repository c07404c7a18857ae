package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.embed.Membership;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Property: replaying any listener's events gives the peers in members() and records(). */
@Tag("ci")
class ListenerReplayTest {
  /** Short retention, so that members are forgotten and tombstones collected within a run. */
  private static final GossipConfig CONFIG = GossipConfig.defaults().withRetention(8_000, 8_000);

  private final Set<String> eventTypes = new TreeSet<>();

  private final class Replica {
    final Map<NodeId, Member> members = new TreeMap<>();
    final Map<NodeId, SortedMap<String, byte[]>> records = new TreeMap<>();
    final boolean keepsHiddenRecords;

    Replica(boolean keepsHiddenRecords) {
      this.keepsHiddenRecords = keepsHiddenRecords;
    }

    void apply(GossipEvent event) {
      eventTypes.add(event.getClass().getSimpleName());
      NodeId id = event.member().id();
      switch (event) {
        case GossipEvent.RecordChanged change ->
            records
                .computeIfAbsent(id, _ -> new TreeMap<>())
                .compute(change.key(), (_, _) -> change.value());
        case GossipEvent.MemberForgotten _ -> members.remove(id);
        default -> members.put(id, event.member());
      }
      if (event instanceof GossipEvent.MemberLeft
          || (event instanceof GossipEvent.MemberFailed && !keepsHiddenRecords)) {
        records.remove(id);
      }
    }
  }

  private record Node(Membership membership, List<Replica> replicas) {
    void check() {
      List<List<?>> expected = peers(membership.members(), membership.records(""));
      for (Replica replica : replicas) {
        assertThat(peers(replica.members.values(), replica.records)).isEqualTo(expected);
      }
    }

    private List<List<?>> peers(
        Collection<Member> members, Map<NodeId, SortedMap<String, byte[]>> records) {
      NodeId self = membership.self().id();
      List<List<?>> peers = new ArrayList<>();
      for (Member m : members) {
        Map<String, String> values = new TreeMap<>();
        if (m.present() && records.containsKey(m.id())) {
          records
              .get(m.id())
              .forEach((key, value) -> values.put(key, HexFormat.of().formatHex(value)));
        }
        if (!m.id().equals(self)) {
          peers.add(
              List.of(
                  m.name(),
                  m.address(),
                  m.state(),
                  m.generation(),
                  m.incarnation(),
                  m.labels(),
                  m.degraded(),
                  values));
        }
      }
      return peers;
    }
  }

  @Test
  void replayedEventsEqualTheView() {
    Simulation.members(4).seeds(Integer.getInteger("weft.seeds", 8)).run(this::script);
    assertThat(eventTypes)
        .contains(
            "MemberRejoined", "MemberLeft", "MemberForgotten", "MemberUpdated", "RecordChanged");
  }

  private void script(MemberCluster cluster) {
    Deployment<Node> nodes =
        cluster.deploy(host ->
            new Node(
                host.membership().config(CONFIG).label("host", host.name()).start(),
                new ArrayList<>()));
    // The script's calls would change a paused member's view while its listeners wait.
    cluster.randomFaultsExcept(ofSeconds(80), Fault.PAUSE);
    for (int step = 0; step < 200; step++) {
      int host = 1 + cluster.random().nextInt(cluster.hosts().size());
      if (cluster.running().contains(host)) {
        act(cluster, host, nodes.on(host));
      } else if (cluster.random().nextInt(4) == 0) {
        cluster.restart(host);
      }
      cluster.advance(ofMillis(cluster.random().nextInt(1, 900)));
      nodes.running().forEach(Node::check);
    }
  }

  private void act(MemberCluster cluster, int host, Node node) {
    RandomGenerator random = cluster.random();
    Membership member = node.membership();
    String key = "k" + random.nextInt(4);
    switch (random.nextInt(24)) {
      case 0 -> {
        member.leave();
        cluster.crash(host);
      }
      case 1 -> member.members().forEach(peer -> member.forceLeave(peer.id()));
      case 2 -> member.put(key, new byte[1_500]); // needs links
      case 3, 4 -> member.labels(new TreeMap<>(Map.of("label", key)));
      case 5, 6, 7, 8 -> member.remove(key);
      case 9, 10, 11, 12, 13 -> {
        Replica replica = new Replica(random.nextBoolean());
        node.replicas().add(replica);
        member.listen(replica::apply);
      }
      default -> member.put(key, new byte[] {(byte) random.nextInt()});
    }
  }
}
