package io.weft.hostnet.bandwidth;

import io.weft.linux.tc.QueueKind;
import io.weft.linux.tc.TokenBucket;
import io.weft.linux.tc.TrafficControl.Slot;
import io.weft.vxlan.desired.Bandwidth;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.LinkState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * One container's limit in one direction.
 *
 * @param port the bridge port of the endpoint that sets the limit
 * @param slots a filter for each of the container's interfaces
 */
record Budget(String port, Direction direction, TokenBucket bucket, List<Slot> slots) {
  /** The length of the burst, which makes up for late timers, and of TCP's standing queue. */
  private static final int WINDOW_MILLIS = 50;

  private static final int MIN_BURST_FRAMES = 2;

  /** At low rates, a shorter queue would drop part of TCP's initial window. */
  private static final int MIN_QUEUE_FRAMES = 24;

  /** The frames of the largest datagram or GSO packet, which arrive at once. */
  private static final int MIN_QUEUE_BYTES = 72 << 10;

  /** More than a socket's default send buffer, which a program can fill at once. */
  private static final int MIN_BACKLOG_BYTES = 256 << 10;

  /** The kernel gives up on a datagram's fragments after this time. */
  private static final long MAX_BACKLOG_MICROS = 30_000_000;

  /** The memory that the kernel may use for each queued byte. */
  private static final int OVERHEAD = 4;

  private static final int FRAME_BYTES = 1_514;
  private static final int MAX_WINDOW_BYTES = 32 << 20;
  private static final int ETHERNET_HEADER_BYTES = 14;

  /** The name of the IFB device. */
  String queue() {
    return DeviceNames.queue(port, direction == Direction.INGRESS);
  }

  /** The burst that must arrive whole from a sender that does not adapt: one second's traffic. */
  int backlogBytes() {
    return Math.clamp(bucket.bytesPerSecond(), MIN_BACKLOG_BYTES, MAX_WINDOW_BYTES);
  }

  /**
   * CoDel drops once a flow's delay has exceeded the target for a whole interval. Its default of
   * 100 ms would cut a burst short, so the interval is the time that a full backlog takes.
   */
  QueueKind flowQueues() {
    int window = WINDOW_MILLIS * 1_000;
    return new QueueKind.FqCodel(
        Math.max(window, micros(bucket.burstBytes())),
        Math.max(window, micros(backlogBytes())),
        OVERHEAD * backlogBytes(),
        FRAME_BYTES);
  }

  private int micros(int bytes) {
    return (int) Math.min(bytes * 1_000_000L / bucket.bytesPerSecond(), MAX_BACKLOG_MICROS);
  }

  /** Gives each network namespace the lowest limits of its endpoints. */
  static List<Budget> plan(Map<String, Bandwidth> limitsByPort, Collection<LinkState> links) {
    Map<Integer, List<LinkState>> byNamespace = new TreeMap<>();
    for (LinkState link : links) {
      if (leadsToContainer(link)) {
        // A peer in the host's namespace, such as one that Docker has yet to move, stands alone.
        LinkState.Peer peer = link.peer();
        int namespace = peer == null ? -link.index() : peer.namespace();
        byNamespace.computeIfAbsent(namespace, _ -> new ArrayList<>()).add(link);
      }
    }
    List<Budget> budgets = new ArrayList<>();
    // Egress comes first, because it may take over a qdisc that would obstruct ingress.
    for (Direction direction : List.of(Direction.EGRESS, Direction.INGRESS)) {
      ToLongFunction<LinkState> rate =
          link ->
              direction.bitsPerSecond(limitsByPort.getOrDefault(link.name(), Bandwidth.UNLIMITED));
      for (List<LinkState> devices : byNamespace.values()) {
        devices.stream()
            .filter(link -> rate.applyAsLong(link) > 0)
            .min(Comparator.comparingLong(rate).thenComparingInt(LinkState::index))
            .ifPresent(port -> budgets.add(of(port, direction, rate.applyAsLong(port), devices)));
      }
    }
    return budgets;
  }

  /**
   * Whether the link is the host's end of a container's veth pair. Ports of other bridges count,
   * since Docker and podman route outside traffic through them.
   */
  private static boolean leadsToContainer(LinkState link) {
    return link.kind().equals(LinkState.VETH)
        && (link.port() != null
            || DeviceNames.isPort(link.name())
            || DeviceNames.isGateway(link.name()));
  }

  private static Budget of(
      LinkState port, Direction direction, long bitsPerSecond, List<LinkState> devices) {
    long rate = bitsPerSecond / Byte.SIZE;
    int window = (int) Math.min(rate * WINDOW_MILLIS / 1000, MAX_WINDOW_BYTES);
    int frame =
        devices.stream().mapToInt(LinkState::mtu).max().orElseThrow() + ETHERNET_HEADER_BYTES;
    return new Budget(
        port.name(),
        direction,
        new TokenBucket(
            rate,
            Math.max(window, MIN_BURST_FRAMES * frame),
            Math.max(Math.max(window, MIN_QUEUE_BYTES), MIN_QUEUE_FRAMES * frame)),
        devices.stream().map(link -> direction.slot(link.index())).toList());
  }
}
