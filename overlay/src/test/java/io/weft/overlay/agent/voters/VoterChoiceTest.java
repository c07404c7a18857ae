package io.weft.overlay.agent.voters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.overlay.agent.voters.VoterChoice.Candidate;
import io.weft.overlay.agent.voters.VoterChoice.Eligibility;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.security.identity.NodeId;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who should vote, in any cluster of up to twelve hosts. */
class VoterChoiceTest {
  private static final int MOST_HOSTS = 12;
  private static final int STEPS = 40;

  /** A cluster as its leader sees it; some voters may be gone altogether. */
  record Cluster(List<Candidate> hosts, List<NodeId> voters, NodeId leader, VoterPolicy policy) {
    List<NodeId> next(boolean settled) {
      return VoterChoice.of(hosts, voters, leader, policy, settled);
    }

    Cluster with(List<NodeId> others) {
      return new Cluster(hosts, others, leader, policy);
    }

    long eligibility(Eligibility eligibility) {
      return hosts.stream().filter(h -> h.eligibility() == eligibility).count();
    }

    Cluster allWell() {
      return new Cluster(
          hosts.stream()
              .map(h -> new Candidate(h.id(), Eligibility.FIT, h.region(), h.zone(), 0))
              .toList(),
          voters.stream().filter(v -> hosts.stream().anyMatch(h -> h.id().equals(v))).toList(),
          leader,
          policy);
    }

    /** What it comes to when each choice is carried out before the next one is made. */
    Cluster settled() {
      Cluster cluster = this;
      for (int i = 0; i < STEPS; i++) {
        List<NodeId> next = cluster.next(true);
        if (next.equals(cluster.voters())) {
          return cluster;
        }
        cluster = cluster.with(next);
      }
      throw new AssertionError("no end of changes: " + this);
    }
  }

  private static NodeId id(int number) {
    byte[] bytes = new byte[NodeId.BYTES];
    bytes[0] = (byte) number;
    return NodeId.ofBytes(bytes);
  }

  private static Candidate host(int number, Eligibility eligibility, String region, String zone) {
    return new Candidate(id(number), eligibility, region, zone, 0);
  }

  private static List<NodeId> ids(int... numbers) {
    return IntStream.of(numbers).mapToObj(VoterChoiceTest::id).toList();
  }

  private static List<Candidate> fit(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(n -> host(n, Eligibility.FIT, "", "")).toList();
  }

  private static Gen<Cluster> clusters() {
    Gen<Eligibility> standings =
        Gen.frequency(Gen.of(Eligibility.FIT).weight(4), Gen.of(Eligibility.values()).weight(3));
    Gen<String> regions = Gen.of("", "eu", "us", "asia");
    Gen<String> zones = Gen.of("", "a", "b");
    Gen<NodeId> voterIds =
        Gen.of(
            IntStream.rangeClosed(1, MOST_HOSTS + 2)
                .mapToObj(VoterChoiceTest::id)
                .toArray(NodeId[]::new));
    Gen<VoterPolicy> policies =
        Gen.frequency(
            Gen.of(VoterPolicy.AUTOMATIC).weight(4),
            Gen.of(1, 3, 5, 7).map(n -> new VoterPolicy(n, 60_000, List.of())).weight(1),
            Gen.of(ids(1), ids(1, 2, 3), ids(2, 4, 6), ids(1, 3, 5, 7, 9))
                .map(VoterPolicy.AUTOMATIC::pinnedTo)
                .weight(1));
    return s -> {
      List<Candidate> hosts =
          IntStream.rangeClosed(1, Gen.ints(1, MOST_HOSTS).next(s))
              .mapToObj(n -> host(n, standings.next(s), regions.next(s), zones.next(s)))
              .toList();
      int voterCount = Gen.ints(1, 7).next(s);
      TreeSet<NodeId> voters = new TreeSet<>();
      while (voters.size() < voterCount) {
        voters.add(voterIds.next(s));
      }
      return new Cluster(hosts, List.copyOf(voters), hosts.getFirst().id(), policies.next(s));
    };
  }

  @PropertyTest(tries = 500)
  void thereIsAnOddNumberOfThem(Inputs inputs) {
    Cluster cluster = inputs.get("cluster", clusters());
    boolean settled = inputs.get("settled", Gen.booleans());
    assumeTrue(cluster.eligibility(Eligibility.FIT) > 0);
    assertThat(cluster.next(settled).size() % 2).isEqualTo(1);
  }

  @PropertyTest(tries = 500)
  void ofSeveralAMajorityStaysUnlessThereIsOnlyOneLeft(Inputs inputs) {
    Cluster cluster = inputs.get("cluster", clusters());
    boolean settled = inputs.get("settled", Gen.booleans());
    List<NodeId> next = cluster.next(settled);
    assumeTrue(next.size() > 1);
    long stay = cluster.voters().stream().filter(next::contains).count();
    assertThat(stay).isGreaterThanOrEqualTo(Math.min(next.size(), cluster.voters().size() / 2 + 1));
  }

  @PropertyTest(tries = 500)
  void nobodyNewVotesWhoIsNotThere(Inputs inputs) {
    Cluster cluster = inputs.get("cluster", clusters());
    boolean settled = inputs.get("settled", Gen.booleans());
    for (NodeId voter : cluster.next(settled)) {
      assertThat(
              cluster.voters().contains(voter)
                  || cluster.hosts().stream()
                      .anyMatch(h -> h.id().equals(voter) && h.eligibility() == Eligibility.FIT))
          .isTrue();
    }
  }

  @PropertyTest(tries = 500)
  void whileAVoterIsAwayNothingChangesThatNeedNot(Inputs inputs) {
    Cluster drawn = inputs.get("drawn", clusters());
    Cluster cluster = drawn.allWell().settled();
    assumeTrue(cluster.voters().size() > 1);
    for (NodeId away : cluster.voters()) {
      List<Candidate> hosts =
          cluster.hosts().stream()
              .map(h ->
                  h.id().equals(away)
                      ? new Candidate(h.id(), Eligibility.AWAY, h.region(), h.zone(), 0)
                      : h)
              .toList();
      assertThat(
              new Cluster(hosts, cluster.voters(), cluster.leader(), cluster.policy()).next(true))
          .isEqualTo(cluster.voters());
    }
  }

  @PropertyTest(tries = 500)
  void whatIsWellSettlesAndEachBetterChoiceChangesOneVoter(Inputs inputs) {
    Cluster drawn = inputs.get("drawn", clusters());
    Cluster cluster = drawn.allWell();
    cluster = cluster.with(cluster.next(false));
    assumeTrue(cluster.next(false).equals(cluster.voters()));
    for (List<NodeId> next = cluster.next(true);
        !next.equals(cluster.voters());
        next = cluster.next(true)) {
      TreeSet<NodeId> come = new TreeSet<>(next);
      come.removeAll(cluster.voters());
      assertThat(come).hasSize(1);
      assertThat(next).hasSameSizeAs(cluster.voters());
      cluster = cluster.with(next);
    }
    assertThat(cluster.settled().voters()).isEqualTo(cluster.voters());
  }

  private static long most(
      Cluster cluster, List<NodeId> voters, Function<Candidate, String> place) {
    TreeMap<String, Long> counts = new TreeMap<>();
    cluster.hosts().stream()
        .filter(h -> voters.contains(h.id()))
        .forEach(h -> counts.merge(place.apply(h), 1L, Long::sum));
    return counts.values().stream().mapToLong(n -> n).max().orElse(0);
  }

  /** Of each place no more than so many: whether that makes enough voters. */
  private static boolean possible(Cluster cluster, int size, Function<Candidate, String> place) {
    TreeMap<String, Long> counts = new TreeMap<>();
    cluster.hosts().forEach(h -> counts.merge(place.apply(h), 1L, Long::sum));
    return counts.values().stream().mapToLong(n -> Math.min(n, size / 2)).sum() >= size;
  }

  @PropertyTest(tries = 500)
  void noRegionAndNoZoneHoldsAMajorityWhereThatIsPossible(Inputs inputs) {
    Cluster drawn = inputs.get("drawn", clusters());
    Cluster cluster = drawn.allWell().settled();
    assumeTrue(cluster.policy().pinned().isEmpty() && cluster.voters().size() > 1);
    int size = cluster.voters().size();
    if (possible(cluster, size, Candidate::region)) {
      assertThat(most(cluster, cluster.voters(), Candidate::region)).isLessThanOrEqualTo(size / 2);
    }
    Function<Candidate, String> zone = h -> h.region() + "/" + h.zone();
    if (possible(cluster, size, zone)) {
      assertThat(most(cluster, cluster.voters(), zone)).isLessThanOrEqualTo(size / 2);
    }
  }

  @Test
  void theNumberFollowsTheHosts() {
    int[] expected = {1, 1, 3, 3, 3, 3, 5, 5, 5};
    List<NodeId> voters = ids(1);
    for (int hosts = 1; hosts <= expected.length; hosts++) {
      voters = new Cluster(fit(hosts), voters, id(1), VoterPolicy.AUTOMATIC).next(true);
      assertThat(voters).as(hosts + " hosts").hasSize(expected[hosts - 1]);
    }
    for (int hosts = expected.length; hosts >= 1; hosts--) {
      voters = new Cluster(fit(hosts), voters, id(1), VoterPolicy.AUTOMATIC).next(true);
      assertThat(voters).as(hosts + " hosts").hasSize(hosts >= 5 ? 5 : hosts >= 3 ? 3 : 1);
    }
  }

  @Test
  void pinnedHostsReplaceOtherVotersOneAtATime() {
    VoterPolicy pinned = VoterPolicy.AUTOMATIC.pinnedTo(ids(4, 5, 6));
    Cluster before = new Cluster(fit(7), ids(1, 2, 3), id(1), pinned);
    assertThat(before.next(false))
        .as("not while another change is under way")
        .isEqualTo(ids(1, 2, 3));
    assertThat(before.next(true)).hasSize(3).contains(id(4));
    assertThat(before.settled().voters()).isEqualTo(ids(4, 5, 6));
  }

  @Test
  void aPinnedHostThatHasLeftIsStoodInFor() {
    List<Candidate> left = fit(5).stream().filter(h -> !h.id().equals(id(2))).toList();
    VoterPolicy pinned = VoterPolicy.AUTOMATIC.pinnedTo(ids(2, 4, 5));
    Cluster cluster = new Cluster(left, ids(2, 4, 5), id(4), pinned);
    assertThat(cluster.settled().voters()).isEqualTo(ids(1, 4, 5));
  }

  @Test
  void aVoterThatLeavesHandsOverAndTheLastOneToo() {
    List<Candidate> two =
        List.of(host(1, Eligibility.LEAVING, "", ""), host(2, Eligibility.FIT, "", ""));
    assertThat(new Cluster(two, ids(1), id(1), VoterPolicy.AUTOMATIC).next(true)).isEqualTo(ids(2));
  }

  @Test
  void longFailedVoterIsReplacedOnlyIfACandidateExists() {
    List<Candidate> three = new ArrayList<>(fit(2));
    three.add(host(3, Eligibility.LOST, "", ""));
    assertThat(new Cluster(three, ids(1, 2, 3), id(1), VoterPolicy.AUTOMATIC).next(true))
        .as("one disk alone would hold the registry")
        .isEqualTo(ids(1, 2, 3));
    three.add(host(4, Eligibility.FIT, "", ""));
    assertThat(new Cluster(three, ids(1, 2, 3), id(1), VoterPolicy.AUTOMATIC).next(true))
        .isEqualTo(ids(1, 2, 4));
  }
}
