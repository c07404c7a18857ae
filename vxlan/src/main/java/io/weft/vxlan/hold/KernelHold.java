package io.weft.vxlan.hold;

import io.weft.linux.ffi.PollThread;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Nftables;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.hold.BridgeQueue.Frame;
import io.weft.vxlan.relay.HoldQueue;
import io.weft.vxlan.relay.SidebandMessage;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Holds frames for peers without keys, and reports the demand. The frames stay in the kernel and in
 * front of both plaintext guards. Works in the calling thread's network namespace.
 */
public final class KernelHold implements AutoCloseable {
  private static final int EXPIRY_CHECK_MILLIS = 250;

  private final BridgeQueue queue = new BridgeQueue();
  private final HoldTable table;
  private final HoldQueue<Frame> held;
  private final PollThread reader;

  /** Peers that let a frame expire. A flood is one frame for all peers, so it skips these. */
  private final Set<InetAddress> overdue = new HashSet<>();

  private Map<Integer, DesiredNetwork> networkByPort = Map.of();
  private Set<InetAddress> keyed = Set.of();

  public KernelHold(Nftables nftables, Consumer<SidebandMessage> agent) {
    table = new HoldTable(nftables);
    held = new HoldQueue<>(agent, this::expired);
    reader = new PollThread("weft-hold", queue.fd(), this::poll);
  }

  /** Holds the frames for all but these peers, and releases theirs. For one thread at a time. */
  public void apply(List<DesiredNetwork> networks, Set<InetAddress> keyedPeers) {
    Map<Integer, DesiredNetwork> byPort = new HashMap<>();
    networks.forEach(network -> byPort.put(Sockets.ifNameToIndex(network.vxlanName()), network));
    synchronized (this) {
      networkByPort = byPort;
      keyed = keyedPeers;
      overdue.removeAll(keyedPeers);
      release();
    }
    table.apply(networks, keyedPeers);
  }

  private synchronized int poll() {
    release();
    queue.take().forEach(this::dispatch);
    return held.isEmpty() ? PollThread.FOREVER : EXPIRY_CHECK_MILLIS;
  }

  private void release() {
    held.release(keyed::contains, System.nanoTime()).forEach(this::dispatch);
  }

  private void dispatch(Frame frame) {
    long nowNanos = System.nanoTime();
    List<InetAddress> missing = unkeyed(frame);
    missing.forEach(peer -> held.demand(peer, nowNanos));
    Optional<InetAddress> awaited =
        missing.stream().filter(peer -> !isFlood(frame) || !overdue.contains(peer)).findFirst();
    if (awaited.isEmpty() || !held.hold(awaited.get(), frame.bytes(), () -> frame, nowNanos)) {
      queue.accept(frame);
    }
  }

  private void expired(Frame frame) {
    overdue.addAll(unkeyed(frame));
    queue.accept(frame);
  }

  private List<InetAddress> unkeyed(Frame frame) {
    DesiredNetwork network = networkByPort.get(frame.port());
    if (network == null) {
      return List.of();
    }
    Stream<InetAddress> peers =
        isFlood(frame)
            ? network.floodTo().stream()
            : Stream.ofNullable(network.fdb().get(frame.destination()));
    return peers.filter(peer -> !keyed.contains(peer)).toList();
  }

  private static boolean isFlood(Frame frame) {
    return (frame.destination().octets()[0] & 1) != 0;
  }

  /** Removes the table, which a killed agent leaves behind. */
  public static void removeTable() {
    LinuxNftables.remove(HoldTable.TABLE);
  }

  @Override
  public void close() {
    reader.close();
    queue.close();
    removeTable();
  }
}
