package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Body.EventCursor;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.UserItem;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker cannot forge or silence others' events (INV-SEC-6), which still reach everyone. */
class RestrictedEventsTest {
  private static final int ADMIN = 1;
  private static final int SENDER = 2;
  private static final int RECEIVER = 3;
  private static final int ROGUE = 4;
  private static final long GENERATION = 1_000;
  private static final long FAR = 1_000_000;

  private final Cluster cluster = new Cluster(5);

  /** Starts one admin and otherwise workers, without links. */
  private void start(int hosts) {
    cluster.withLinks = false;
    IntStream.rangeClosed(2, hosts).forEach(n -> cluster.workers.add(Cluster.id(n)));
    for (int n = 1; n <= hosts; n++) {
      cluster.node(n, GENERATION, Cluster.address(n)).join(Cluster.address(ADMIN));
    }
    cluster.seconds(15);
    assertThat(cluster.secondsToConverge(60)).isNotNegative();
  }

  private static UserItem item(
      int owner, long generation, long number, UserItem.@Nullable Asking asking) {
    return new UserItem(
        Cluster.id(owner), generation, number, 1, 0, "forged", ByteString.EMPTY, asking);
  }

  private static EventCursor cursor(int owner, long generation, long position) {
    return new EventCursor(Cluster.id(owner), generation, position, position);
  }

  private void rogueSends(int to, Body body, UserItem... items) {
    Hearsay.hear(
        cluster, ROGUE, to, new Envelope(null, body, List.of(), List.of(), List.of(items)));
  }

  private void rogueOffers(int to, int owner, long position) {
    List<EventCursor> heads =
        LongStream.range(0, 100).mapToObj(i -> cursor(owner, GENERATION - i, position)).toList();
    rogueSends(to, new Body.EventOffer(heads));
  }

  private void query(int host) {
    cluster.get(host).input(new GossipInput.Ask(1, "query", new byte[0], QueryFilter.ALL, 5_000));
  }

  private static List<String> queries(Cluster.Node node) {
    return node.events.stream()
        .filter(GossipEvent.QuerySeen.class::isInstance)
        .map(e -> ((GossipEvent.QuerySeen) e).query().name())
        .toList();
  }

  private void assertAllReceived(String... names) {
    for (Cluster.Node node : cluster.nodes) {
      assertThat(node.heard()).as("host %d", node.number).containsExactlyInAnyOrder(names);
      assertThat(node.gaps).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, FAR})
  void forgedItemsAreNeitherDeliveredNorRemembered(long number) {
    start(4);
    var asking = new UserItem.Asking(5_000, List.of(), new TreeMap<>());
    rogueSends(RECEIVER, new Body.News(), item(SENDER, GENERATION, number, null));
    rogueSends(ADMIN, new Body.News(), item(SENDER, GENERATION, number, asking));
    cluster.seconds(2);

    query(SENDER);
    cluster.get(SENDER).fire("real");
    cluster.seconds(3);

    assertAllReceived("real");
    assertThat(cluster.nodes).allSatisfy(n -> assertThat(queries(n)).containsExactly("query"));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, FAR})
  void aForgedBatchNeitherMovesNorFillsAStream(long floor) {
    start(4);
    rogueSends(RECEIVER, new Body.EventOffer(List.of(cursor(SENDER, GENERATION, floor + 1))));
    List<UserItem> events = List.of(item(SENDER, GENERATION, floor + 1, null));
    rogueSends(
        RECEIVER,
        new Body.EventBatch(cursor(SENDER, GENERATION, floor), 0, floor, floor + 1, events));

    cluster.get(SENDER).fire("real");
    cluster.seconds(3);

    assertAllReceived("real");
  }

  @Test
  void anOfferThatNobodySuppliesCausesNoGap() {
    start(4);
    rogueOffers(RECEIVER, SENDER, FAR);
    cluster.seconds(330);

    cluster.get(SENDER).fire("real");
    cluster.seconds(3);

    assertAllReceived("real");
  }

  @Test
  void forgedGenerationsDoNotEvictARealOne() {
    start(4);
    cluster.get(SENDER).fire("real");
    cluster.seconds(3);
    cluster.get(SENDER).kill();
    cluster.node(SENDER, 2 * GENERATION, Cluster.address(SENDER)).join(Cluster.address(ADMIN));
    cluster.seconds(3);

    for (int i = 1; i <= 100; i++) {
      rogueSends(RECEIVER, new Body.EventOffer(List.of(cursor(SENDER, GENERATION + i, 1))));
    }
    cluster.seconds(60);

    assertThat(cluster.get(RECEIVER).heard()).containsExactly("real");
  }

  @ParameterizedTest
  @ValueSource(ints = {SENDER, ROGUE})
  void falseOffersDoNotBlockPulls(int owner) {
    start(4);
    for (int tick = 0; tick < 200; tick++) {
      rogueOffers(RECEIVER, owner, FAR);
      if (tick == 10) { // most of these are too many for gossip
        cluster.get(SENDER).fire("first");
      } else if (tick == 100) {
        IntStream.range(0, 200).forEach(i -> cluster.get(SENDER).fire("e" + i));
      }
      cluster.seconds(0.01);
    }

    assertThat(cluster.get(RECEIVER).heard()).hasSize(201).doesNotHaveDuplicates();
  }

  @Test
  void aFloodInManyGenerationsEvictsOnlyTheRoguesEvents() {
    start(4);
    cluster.isolate(RECEIVER);
    cluster.seconds(30);
    for (int i = 0; i < 500; i++) {
      cluster.get(SENDER).fire("e" + i);
      cluster.seconds(0.01);
    }
    cluster.seconds(2);
    cluster.get(SENDER).kill();
    for (long generation = GENERATION - 63; generation <= GENERATION; generation++) {
      long of = generation;
      List<UserItem> events =
          IntStream.range(0, 256).mapToObj(i -> item(ROGUE, of, 0, null)).toList();
      rogueSends(ADMIN, new Body.EventOffer(List.of(cursor(ROGUE, of, 256))));
      rogueSends(ADMIN, new Body.EventBatch(cursor(ROGUE, of, 0), 0, 0, 256, events));
    }
    assertThat(cluster.get(ADMIN).heard()).hasSize(500 + 64 * 256);
    cluster.get(ROGUE).kill();

    cluster.network.healAll();
    cluster.seconds(120);

    assertThat(cluster.get(RECEIVER).heard()).filteredOn(name -> name.startsWith("e")).hasSize(500);
  }

  /** The rogue either never responds, or acknowledges only the first event. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withheldAcknowledgementsDoNotStopTheSender(boolean responds) {
    start(4);
    cluster.get(ROGUE).ignoresEventStreams = true;
    cluster.get(SENDER).fire("first");
    cluster.seconds(1);
    if (responds) {
      rogueSends(SENDER, new Body.EventOffer(List.of(cursor(SENDER, GENERATION, 1))));
    }

    for (int i = 1; i <= 3_000; i++) {
      cluster.get(SENDER).fire("e" + i);
      cluster.seconds(i % 100 == 0 ? 0.25 : 0);
    }
    cluster.seconds(5);

    assertThat(cluster.get(RECEIVER).heard()).hasSize(3_001).doesNotHaveDuplicates();
  }

  @Test
  void eventsAndQueriesReachEveryWorker() {
    start(30);

    cluster.get(SENDER).fire("real");
    query(SENDER);
    cluster.seconds(5);

    assertAllReceived("real");
    assertThat(cluster.nodes).allSatisfy(n -> assertThat(queries(n)).containsExactly("query"));
  }

  @Test
  void aQueryReachesEveryWorkerWhileItsSenderStreamsEvents() {
    start(30);
    for (int tick = 0; tick < 300; tick++) {
      IntStream.range(0, 10).forEach(i -> cluster.get(SENDER).fire("e"));
      if (tick == 50) {
        query(SENDER);
      }
      cluster.seconds(0.02);
    }

    assertThat(cluster.nodes).allSatisfy(n -> assertThat(queries(n)).containsExactly("query"));
  }

  @Test
  void aFloodOfTheRoguesQueriesStarvesNoOther() {
    start(10);
    var asking = new UserItem.Asking(5_000, List.of(0L), new TreeMap<>());
    ByteString payload = ByteString.copyFrom(new byte[480]);
    for (int i = 1; i <= 250; i++) {
      var item = new UserItem(Cluster.id(ROGUE), GENERATION, i, 1, 0, "flood", payload, asking);
      IntStream.rangeClosed(1, 10).forEach(to -> rogueSends(to, new Body.News(), item));
      if (i == 50) {
        query(SENDER);
      }
      cluster.seconds(0.02);
    }

    assertThat(cluster.nodes).allSatisfy(n -> assertThat(queries(n)).containsExactly("query"));
  }

  @Test
  void anEventThatOnlyTheAdminHasReachesEveryWorker() {
    start(60);
    for (int n = RECEIVER; n <= 60; n++) {
      cluster.network.cut(Cluster.address(SENDER), Cluster.address(n));
    }
    cluster.get(SENDER).fire("last");
    cluster.seconds(0.05);
    cluster.get(SENDER).kill();
    cluster.seconds(90);

    assertAllReceived("last");
  }
}
