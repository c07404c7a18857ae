package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.weft.gossip.EventGap;
import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.embed.Builder;
import io.weft.gossip.embed.Membership;
import io.weft.security.secret.ClusterSecret;
import io.weft.simulator.junit.MembershipContractTest.Network;
import io.weft.testing.Tries;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member does before it has joined, on loopback sockets and in the simulator. */
class JoiningTest {
  private static final Duration PATIENCE = ofMinutes(1);
  private static final GossipConfig QUICK = GossipConfig.defaults().withProbe(200, 100);
  private static final byte[] EMPTY = {};

  /** Two hosts, of which the second has the first as its seed. */
  private interface Hosts {
    Membership start(int host, UnaryOperator<Builder> settings) throws Exception;

    void await(String name, BooleanSupplier condition);

    default Membership start(int host) throws Exception {
      return start(host, builder -> builder);
    }

    default <T> CompletableFuture<T> done(CompletableFuture<T> future) {
      await("the future completes", future::isDone);
      return future;
    }

    default void awaitCount(Membership member, String cause) {
      await(cause, () -> member.dropped().containsKey(cause));
    }
  }

  private interface Contract {
    void check(Hosts hosts) throws Exception;
  }

  private static final class Sockets implements Hosts {
    final ClusterSecret secret = ClusterSecret.generate("joining");
    final PeerAddress anyPort = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
    final List<Membership> opened = new ArrayList<>();
    final PeerAddress seed;

    Sockets() throws UnknownHostException {
      try (Membership placeholder = Membership.builder("h1", secret).bind(anyPort).start()) {
        seed = placeholder.self().address();
      }
    }

    @Override
    public Membership start(int host, UnaryOperator<Builder> settings) throws Exception {
      Builder builder = Membership.builder("h" + host, secret).seeds(seed.toString());
      opened.add(settings.apply(builder.bind(host == 1 ? seed : anyPort)).start());
      return opened.getLast();
    }

    @Override
    public void await(String name, BooleanSupplier condition) {
      MembershipContractTest.awaitInRealTime(name, condition);
    }
  }

  private record Simulated(MemberCluster cluster) implements Hosts {
    @Override
    public Membership start(int host, UnaryOperator<Builder> settings) {
      return cluster.deploy(h -> settings.apply(h.membership()).start(), host).on(host);
    }

    @Override
    public void await(String name, BooleanSupplier condition) {
      cluster.await(name, PATIENCE, condition);
    }
  }

  private static void on(Network network, Contract contract) throws Exception {
    if (network == Network.SIMULATOR) {
      Simulation.members(2)
          .seeds(Tries.of(5))
          .run(cluster -> contract.check(new Simulated(cluster)));
      return;
    }
    Sockets sockets = new Sockets();
    try {
      contract.check(sockets);
    } finally {
      sockets.opened.forEach(Membership::close);
    }
  }

  private static List<String> eventsOf(Membership member) {
    List<String> names = new CopyOnWriteArrayList<>();
    member.listenEvents(event -> names.add(event.name()));
    return names;
  }

  @ParameterizedTest
  @EnumSource
  void jobThatPublishesAndLeavesAtOnceLosesNothing(Network network) throws Exception {
    on(
        network,
        hosts -> {
          List<String> seen = eventsOf(hosts.start(1));
          Membership job = hosts.start(2);
          job.event("first", EMPTY);
          job.event("second", EMPTY);
          job.leave();
          hosts.await("both arrive", () -> seen.size() >= 2);
          assertThat(seen).containsExactlyInAnyOrder("first", "second");
        });
  }

  @ParameterizedTest
  @EnumSource
  void callsWaitForASeedThatStartsLater(Network network) throws Exception {
    on(
        network,
        hosts -> {
          Membership early = hosts.start(2);
          early.event("early", EMPTY);
          var joined = early.joined(PATIENCE);
          var query = early.query("q", EMPTY, QueryFilter.ALL, PATIENCE);
          assertThat(hosts.done(early.joined(ofMillis(300)))).isCompletedExceptionally();
          assertThat(List.of(joined, query)).noneMatch(CompletableFuture::isDone);

          List<String> seen = eventsOf(hosts.start(1));
          assertThat(hosts.done(joined)).isCompleted();
          assertThat(early.members()).hasSize(2);
          assertThat(hosts.done(query).resultNow().responses())
              .extracting(QueryResult.Response::name)
              .containsExactlyInAnyOrder("h1", "h2");
          hosts.await("the event arrives", () -> seen.equals(List.of("early")));
        });
  }

  @Test
  void aQueryAtTheStartFindsEveryMemberWithTheLabel() {
    var databases = new QueryFilter(new TreeSet<>(), new TreeMap<>(Map.of("role", "db")));
    Simulation.members(3)
        .seeds(Tries.of(8))
        .run(cluster -> {
          cluster.deploy(host -> host.membership().label("role", "db").start(), 1, 2);
          cluster.advance(ofSeconds(20));
          var query =
              cluster.deploy(
                  host -> host.membership().start().query("q", EMPTY, databases, ofSeconds(2)), 3);
          assertThat(query.on(3).join().responses())
              .extracting(QueryResult.Response::name)
              .containsExactlyInAnyOrder("h1", "h2");
        });
  }

  @ParameterizedTest
  @EnumSource
  void callersAreToldWhyTheMemberHasNotJoined(Network network) throws Exception {
    on(
        network,
        hosts -> {
          Membership job = hosts.start(2, builder -> builder.drainTimeout(ofMillis(200)));
          job.event("lost", EMPTY);
          var query = job.query("q", EMPTY, QueryFilter.ALL, ofMillis(100));
          for (var call : List.of(query, job.joined(ofMillis(100)))) {
            assertThat(hosts.done(call).exceptionNow())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("has not joined", "is unreachable");
          }
          hosts.awaitCount(job, "SEED_UNREACHABLE");
          var open = job.joined(PATIENCE);
          assertThatIllegalStateException()
              .isThrownBy(job::leave)
              .withMessageContainingAll("no peer has confirmed 1 ", "is unreachable");
          assertThat(hosts.done(open).exceptionNow()).hasMessageContaining("closed");
        });
  }

  @ParameterizedTest
  @EnumSource
  @Tag("ci")
  void unreachableAddressAndIsolationAreCounted(Network network) throws Exception {
    on(
        network,
        hosts -> {
          GossipConfig patient = QUICK.withSuspicion(100_000, 1, 4);
          Membership seed = hosts.start(1, builder -> builder.config(patient));
          PeerAddress nowhere = PeerAddress.parse("127.0.0.1:1");
          Membership hidden = hosts.start(2, builder -> builder.config(QUICK).advertise(nowhere));
          hosts.awaitCount(hidden, "ADDRESS_UNREACHABLE");
          seed.close();
          hosts.awaitCount(hidden, "ISOLATED");
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 20})
  void queryBeforeTheJoinReachesTheWholeCluster(int size) {
    Simulation.members(size)
        .seeds(Tries.of(2))
        .run(cluster -> {
          var running =
              cluster.deploy(h -> h.membership().start(), IntStream.range(1, size).toArray());
          cluster.advance(ofSeconds(40));
          Membership job = new Simulated(cluster).start(size);
          QueryResult result = job.query("q", EMPTY, QueryFilter.ALL, Duration.ZERO).join();
          assertThat(result.responses().size() + result.missing().size()).isEqualTo(size);
          assertThat(result.missing()).isEmpty();
          cluster.advance(ofSeconds(40));
          assertThat(running.running()).allSatisfy(m -> assertThat(m.dropped()).isEmpty());
        });
  }

  @Test
  void membersThatStartTogetherReceiveEachOthersFirstEvents() {
    Simulation.members(7)
        .seeds(Tries.of(5))
        .run(cluster -> {
          var seen =
              cluster.deploy(host -> {
                Membership member = host.membership().start();
                List<String> names = eventsOf(member);
                member.event(host.name(), EMPTY);
                return names;
              });
          cluster.advance(ofSeconds(30));
          assertThat(seen.running())
              .allSatisfy(names -> assertThat(names).hasSize(7).doesNotHaveDuplicates());
        });
  }

  @Test
  void eventsThatExpireBeforeTheJoinAreReportedAsAGap() {
    Simulation.members(2)
        .run(cluster -> {
          Hosts hosts = new Simulated(cluster);
          Membership early = hosts.start(2, builder -> builder.seeds("mistyped"));
          assertThat(early.dropped()).containsOnlyKeys("SEED_UNRESOLVED");
          early.event("expires", EMPTY);
          cluster.advance(ofMinutes(7));
          List<EventGap> gaps = new ArrayList<>();
          hosts.start(1).listenGaps(gaps::add);
          cluster.advance(ofSeconds(30));
          assertThat(gaps).extracting(EventGap::count).containsExactly(1L);
        });
  }

  @Test
  void isolatedMemberWaitsForAPeerBeforeItLeaves() {
    Simulation.members(2)
        .seeds(Tries.of(3))
        .run(cluster -> {
          Hosts hosts = new Simulated(cluster);
          List<String> seen = eventsOf(hosts.start(1));
          var deployed = cluster.deploy(host -> host, 2);
          Membership job = deployed.on(2).membership().drainTimeout(PATIENCE).start();
          job.joined(PATIENCE).join();
          cluster.partition(2);
          hosts.awaitCount(job, "ISOLATED");
          job.event("late", EMPTY);
          deployed.on(2).scheduler().execute(job::leave);
          cluster.advance(ofSeconds(5));
          cluster.heal();
          hosts.await("the event arrives", () -> seen.contains("late"));
        });
  }

  @Test
  void flapDampingIsCounted() {
    Simulation.members(16)
        .run(cluster -> {
          Membership lossy = cluster.deploy(host -> host.membership().start()).on(16);
          cluster.advance(ofSeconds(20));
          cluster.loss(16, 0.6);
          cluster.await(
              "it is damped", ofMinutes(5), () -> lossy.dropped().containsKey("FLAP_DAMPED"));
        });
  }
}
