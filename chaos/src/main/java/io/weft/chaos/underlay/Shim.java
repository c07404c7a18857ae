package io.weft.chaos.underlay;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.underlay.PacketQueue.Packet;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Impairs a host's packets without dropping any (design/chaos.md). If this process dies, packets
 * pass unchanged.
 */
public final class Shim implements AutoCloseable {
  /** The name of this mechanism in the history. */
  public static final String MEANS = "nfqueue";

  private static final double DEFAULT_RATE = 1.0 / 3;

  /** The maximum number of packet copies that wait to be sent. */
  private static final int MOST_WAITING = 16_384;

  /**
   * Smaller packets are queued even beyond the limit, so that a flood cannot crowd out the probes
   * that verify the fault.
   */
  private static final int SMALL_BYTES = 48;

  /** This many of the oldest packets are replayed at the end. */
  private static final int MOST_KEPT = 1_000;

  /**
   * The most due packets sent per loop iteration. It exceeds the arrival rate so that a backlog
   * drains, but is limited because new packets wait for the next iteration.
   */
  private static final int DUE_A_TURN = 4;

  private static final int IDLE_MILLIS = 50;
  private static final long KEPT_PAUSE_NANOS = 1_000_000;

  private record Due(long nanos, Packet packet) {}

  private final HostNetwork network;
  private final Impairment impairment;
  private final int millis;
  private final double rate;
  private final RandomGenerator random;
  private final PacketQueue queue;
  private final RawSender sender;
  private final Queue<Due> waiting = new PriorityQueue<>(Comparator.comparingLong(Due::nanos));
  private final List<Packet> kept = new ArrayList<>();
  private final CompletableFuture<Void> work;
  private volatile boolean ending;

  /**
   * Starts a shim.
   *
   * @param millis the impairment's time; positive
   * @param random must not be shared
   * @throws ApiException if this machine cannot queue packets
   */
  public Shim(HostNetwork network, Impairment impairment, int millis, RandomGenerator random) {
    this(network, impairment, millis, DEFAULT_RATE, random);
  }

  /** Reorders or duplicates this fraction of the packets. */
  public Shim(
      HostNetwork network, Impairment impairment, int millis, double rate, RandomGenerator random) {
    this.rate = rate;
    this.network = network;
    this.impairment = impairment;
    this.millis = millis;
    this.random = random;
    if (!network.run(rule("-A", impairment))) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "packets cannot be queued: install iptables, and load xt_NFQUEUE and xt_policy");
    }
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(network.path()))) {
      sender = namespace.call(RawSender::new);
      queue = namespace.call(() -> new PacketQueue(impairment.queue()));
    }
    work =
        CompletableFuture.runAsync(
            this::forward, Thread.ofPlatform().name("chaos-shim").daemon()::start);
  }

  private static String rule(String verb, Impairment impairment) {
    return "iptables -w -t mangle %s %s -m mark ! --mark %d -j NFQUEUE --queue-num %d --queue-bypass"
        .formatted(verb, impairment.match(), RawSender.MARK, impairment.queue());
  }

  private void forward() {
    try (queue;
        sender) {
      while (!ending) {
        queue.take(waitMillis()).forEach(this::meet);
        passDue();
      }
      letAllGo();
      while (!waiting.isEmpty()) {
        LockSupport.parkNanos(waiting.element().nanos() - System.nanoTime());
        passDue();
      }
      for (Packet old : kept) {
        pass(old);
        // All at once would overrun the receiver's socket, and that is loss.
        LockSupport.parkNanos(KEPT_PAUSE_NANOS);
      }
    }
  }

  /**
   * Releases the held packets before the rule is removed, or newer ones could push them out of the
   * replay window. It avoids bursts, which could overrun a kernel queue.
   */
  private void letAllGo() {
    while (!impairment.copies() && !waiting.isEmpty()) {
      queue.release(waiting.remove().packet());
    }
    for (int i = 0; i < MOST_WAITING; i++) {
      List<Packet> come = queue.take(0);
      if (come.isEmpty()) {
        break;
      }
      come.forEach(queue::release);
    }
    queue.open();
  }

  private void passDue() {
    for (int i = 0; i < DUE_A_TURN && !waiting.isEmpty(); i++) {
      if (waiting.element().nanos() <= System.nanoTime()) {
        pass(waiting.remove().packet());
      }
    }
  }

  private int waitMillis() {
    Due next = waiting.peek();
    return next == null
        ? IDLE_MILLIS
        : Math.clamp(Math.ceilDiv(next.nanos() - System.nanoTime(), 1_000_000), 0, IDLE_MILLIS);
  }

  private void meet(Packet packet) {
    int afterMillis =
        switch (impairment) {
          case DELAY, REPLAY -> millis;
          case REORDER, DUPLICATE -> random.nextDouble() < rate ? 1 + random.nextInt(millis) : 0;
        };
    boolean room = waiting.size() < MOST_WAITING || packet.bytes().remaining() < SMALL_BYTES;
    boolean struck = afterMillis > 0 && room;
    if (struck) {
      waiting.add(new Due(System.nanoTime() + afterMillis * 1_000_000L, packet));
    }
    if (!struck || impairment.copies()) {
      queue.release(packet);
    }
    if (impairment == Impairment.REPLAY && kept.size() < MOST_KEPT) {
      kept.add(packet);
    }
  }

  private void pass(Packet packet) {
    if (impairment.copies()) {
      sender.send(packet.bytes());
    } else {
      queue.release(packet);
    }
  }

  /** Closes every shim, even if some fail, and throws the first failure. */
  public static void closeAll(List<Shim> shims) {
    if (!shims.isEmpty()) {
      try (Shim _ = shims.getLast()) {
        closeAll(shims.subList(0, shims.size() - 1));
      }
    }
  }

  /** Stops queueing packets, and returns once all held packets are released. */
  @Override
  public void close() {
    ending = true;
    // Also when it has failed: its rule must not stay.
    work.exceptionally(_ -> null).join();
    if (!network.run(rule("-D", impairment))) {
      throw new ClusterException("cannot delete the shim's iptables rule");
    }
    work.join();
  }
}
