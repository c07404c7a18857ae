package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.QueryFilter;
import io.weft.gossip.embed.Membership;
import io.weft.simulator.junit.Deployment;
import io.weft.simulator.junit.Fault;
import io.weft.simulator.junit.Host;
import io.weft.simulator.junit.MemberCluster;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Sends numbered events among simulated members, and checks INV-EVT-1. */
final class EventTraffic {
  private static final Duration TICK = Duration.ofMillis(20);

  /** What one process has received. */
  static final class Inbox {
    final BitSet events = new BitSet();
    long missed;
    int duplicates;

    void add(int event) {
      duplicates += events.get(event) ? 1 : 0;
      events.set(event);
    }
  }

  final Map<Integer, Inbox> inboxes = new TreeMap<>();
  final Deployment<Membership> members;
  int accepted;
  String refusal = "";
  private final MemberCluster cluster;

  EventTraffic(MemberCluster cluster) {
    this.cluster = cluster;
    members = cluster.deploy(this::start);
    cluster.advance(Duration.ofSeconds(30));
  }

  private Membership start(Host host) throws Exception {
    Inbox inbox = new Inbox();
    inboxes.put(host.number(), inbox);
    Membership member = host.membership().start();
    member.listenEvents(event -> inbox.add(Integer.parseInt(event.name())));
    member.listenGaps(gap -> inbox.missed += gap.count());
    return member;
  }

  /** Runs phases with random rates, sizes, senders, records, queries and network faults. */
  static void random(MemberCluster cluster) {
    EventTraffic traffic = new EventTraffic(cluster);
    RandomGenerator random = cluster.random();
    int hosts = cluster.hosts().size();
    for (int phase = 0; phase < 4; phase++) {
      int victim = 1 + random.nextInt(hosts);
      switch (random.nextInt(5)) {
        case 0 -> cluster.partition(victim);
        case 1 -> cluster.loss(victim, random.nextDouble(0.4));
        case 2 -> cluster.delay(victim, Duration.ofMillis(1 + random.nextInt(300)));
        case 3 -> cluster.partitionOneWay(victim);
        default -> cluster.heal();
      }
      traffic.mix(random, 1 + random.nextInt(hosts));
    }
    cluster.randomFaults(Duration.ofSeconds(20), Fault.PARTITION, Fault.BRIDGE, Fault.LOSS);
    traffic.mix(random, hosts);
    cluster.advance(Duration.ofSeconds(20));
    cluster.heal();
    traffic.check();
    assertThat(traffic.inboxes.values())
        .as("INV-EVT-1: no gap within the window")
        .allMatch(inbox -> inbox.missed == 0);

    cluster.partition(hosts);
    traffic.stream(1, 1 + random.nextInt(50), 1);
    cluster.advance(Duration.ofSeconds(random.nextInt(320, 400)));
    cluster.heal();
    traffic.check();
  }

  private void mix(RandomGenerator random, int senders) {
    int perTick = 1 << random.nextInt(6);
    int maxBytes = 1 + random.nextInt(507);
    int recordBytes = 1 << random.nextInt(12); // large records open links
    double others = random.nextDouble(0.3);
    for (int tick = 0; tick < 100; tick++) {
      int host = 1 + random.nextInt(senders);
      send(host, random.nextInt(perTick + 1), random.nextInt(maxBytes + 1));
      if (random.nextDouble() < others) {
        members.on(host).put("k" + random.nextInt(4), new byte[recordBytes]);
        var _ =
            members.on(host).query("q", new byte[maxBytes], QueryFilter.ALL, Duration.ofSeconds(1));
      }
      cluster.advance(TICK);
    }
  }

  /** Tries to send events of 400 bytes, with 50 ticks to the second. */
  void stream(int host, int ticks, int perTick) {
    for (int tick = 0; tick < ticks; tick++) {
      send(host, perTick, 400);
      cluster.advance(TICK);
    }
  }

  void send(int host, int count, int bytes) {
    try {
      for (int i = 0; i < count; i++) {
        members.on(host).event(Integer.toString(accepted), new byte[bytes]);
        accepted++;
      }
    } catch (IllegalStateException refused) {
      refusal = refused.getMessage();
    }
  }

  /** Every running member must have received each accepted event once, or counted it in a gap. */
  void check() {
    cluster.await(
        "INV-EVT-1: every event arrives or is reported",
        Duration.ofMinutes(2),
        () -> cluster.running().stream().allMatch(host -> accounted(host) >= accepted));
    cluster.advance(Duration.ofSeconds(15));
    for (int host : cluster.running()) {
      assertThat(inboxes.get(host).duplicates).as("INV-EVT-1: duplicates").isZero();
      assertThat(accounted(host)).as("INV-EVT-1: received or missed").isEqualTo(accepted);
    }
  }

  private long accounted(int host) {
    return inboxes.get(host).events.cardinality() + inboxes.get(host).missed;
  }
}
