package io.weft.hostnet.service;

import static io.weft.linux.nftables.Field.CONNECTION_ID;

import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetWriter;
import io.weft.vxlan.desired.Frontend;
import java.util.function.Supplier;

/**
 * A backend's connection limit, which the service's ports and IP versions share. Each open
 * connection holds a place: a random number in a set whose size is the limit.
 *
 * <p>A deleted element fills its set until garbage collection, so deleting places would limit the
 * rate of connections. A connection that closes therefore leaves its place in the set, and appends
 * it to a queue, from which the next connection takes it. The queue is a map, and its head and tail
 * are the counters of two rules.
 *
 * <p>Elements expire instead of being deleted, because older kernels count a deleted one forever.
 */
record Places(String name, int limit) {
  /** Outlasts the pauses before a SYN's first three retransmissions. */
  static final int HANDSHAKE_MILLIS = 5_000;

  /** Conntrack's default for an idle connection. */
  static final int ESTABLISHED_MILLIS = 432_000_000;

  /** One tick of the slowest kernel clock; a timeout of no ticks would mean the set's default. */
  static final int TICK_MILLIS = 10;

  /** Carries a place to and from the chains, and is then cleared. Veth pairs clear it anyway. */
  static final Field ARGUMENT = Field.PRIORITY;

  /** How long a record must last for a packet on another CPU to find it. */
  private static final int RACE_MILLIS = 500;

  /** Room in the other sets for expired elements, of which a flood of SYNs leaves many. */
  private static final int SLACK = 1 << 19;

  private static final int GC_MILLIS = 100;

  /** Garbage collection walks the whole set, so a large one is collected less often. */
  private static final int GC_ELEMENTS_PER_MILLI = 50;

  private static final Field PLACE = Field.RANDOM;
  private static final Field POSITION = Field.sequence(0, Integer.MAX_VALUE);

  static Places of(Frontend frontend, IpPort backend) {
    int limit = frontend.limit().connections();
    return new Places(
        frontend.service() + "-" + LimitRules.endpointId(frontend, backend) + "-" + limit, limit);
  }

  /** The places that are held or queued. */
  NamedSet all() {
    return sized(NamedSet.dynamic("places-" + name, ESTABLISHED_MILLIS, PLACE), 0);
  }

  /** The place of each open connection. */
  NamedSet holders() {
    return map("holders-", CONNECTION_ID);
  }

  NamedSet queue() {
    return map("queue-", POSITION);
  }

  /** Lets only one of a connection's FINs and RSTs release its place. */
  NamedSet closed() {
    return sized(NamedSet.dynamic("closed-" + name, RACE_MILLIS, CONNECTION_ID), SLACK);
  }

  /** The chain that returns a queued place, or else a new one. */
  String take() {
    return "take-" + name;
  }

  /** The chain that appends a place to the queue. */
  String release() {
    return "release-" + name;
  }

  /**
   * Adds both chains. A counter cannot be read without advancing it, so a connection that finds the
   * queue empty leaves a 0 at that position, and releases a new place to advance the tail too. A
   * release that lands on a 0 lets its place expire.
   */
  void render(Ruleset rules) {
    Supplier<SetWriter> take = () -> rules.rule(take()).sets();
    // Deletes something only if the ID of a connection that has just ended is reused.
    take.get().value(CONNECTION_ID).delete(closed()).delete(holders()).then().end();
    SetWriter head = take.get().ticket(POSITION).zero().update(queue(), RACE_MILLIS);
    head.get(queue()).store(ARGUMENT).then().leave();
    take.get().value(PLACE).store(ARGUMENT).then().jump(release());
    take.get().value(PLACE).store(ARGUMENT).then().end();

    SetWriter tail = rules.rule(release()).sets().ticket(POSITION).value(ARGUMENT);
    tail.add(queue(), ESTABLISHED_MILLIS).get(queue()).then().leave();
    rules.rule(release()).sets().value(ARGUMENT).in(all()).update(all(), TICK_MILLIS).then().end();
    rules.preserve(take());
    rules.preserve(release());
  }

  private NamedSet map(String prefix, Field key) {
    return sized(NamedSet.dynamic(prefix + name, ESTABLISHED_MILLIS, key).mappedTo(PLACE), SLACK);
  }

  private NamedSet sized(NamedSet set, int slack) {
    return set.bounded(limit + slack, Math.max(GC_MILLIS, limit / GC_ELEMENTS_PER_MILLI));
  }
}
