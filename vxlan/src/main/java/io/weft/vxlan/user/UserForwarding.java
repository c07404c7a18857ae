package io.weft.vxlan.user;

import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.relay.Forwarder;
import io.weft.vxlan.relay.Injector;
import io.weft.vxlan.relay.RelayTable;
import io.weft.vxlan.relay.SidebandMessage;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The state that an encryptor's queues share: the relay table, held frames and the sideband. */
final class UserForwarding implements AutoCloseable {
  /** The source of packets from a TLS link: AF_UNSPEC, to which no tunnel roams. */
  private final MemorySegment noSource = new NativeBuffer(SocketAddresses.INET6_BYTES).segment();

  private final Map<DropCause, LongAdder> drops = new ConcurrentHashMap<>();
  private final List<QueueInbox> queues;
  private final boolean segmentation;
  private final HeldFrames held;
  private volatile RelayTable table = RelayTable.EMPTY;
  private volatile @Nullable Sideband sideband;

  UserForwarding(List<QueueInbox> queues, Offloads offloads) {
    this.queues = queues;
    segmentation = offloads != Offloads.NONE;
    held =
        new HeldFrames(
            this::toAgent, drops(DropCause.NO_KEY), () -> queues.forEach(QueueInbox::wake));
  }

  /** A forwarder for one thread. */
  Forwarder forwarder(int espSocket) {
    return new Forwarder(
        new GsoSender(espSocket, segmentation),
        () -> table,
        this::toAgent,
        drops(DropCause.SEND_FAILED));
  }

  HeldFrames held() {
    return held;
  }

  LongAdder drops(DropCause cause) {
    return drops.computeIfAbsent(cause, _ -> new LongAdder());
  }

  /** Opens the sideband unless it is open. */
  void connect(NetworkNamespace inside, int vxlanPort, int espSocket) {
    if (sideband == null) {
      Injector injector = new Injector(forwarder(espSocket), this::deliver);
      sideband = new Sideband(inside, vxlanPort, Sideband.End.ENCRYPTOR, injector::inject);
    }
  }

  void relay(RelayTable next) {
    table = next;
  }

  void toAgent(SidebandMessage message) {
    Sideband open = sideband;
    if (open != null) {
      open.send(message);
    }
  }

  private void deliver(NativeBuffer in, int at, int length) {
    QueueInbox owner = QueueInbox.ofOwner(queues, in.u32(at));
    if (owner == null) {
      drops(DropCause.UNKNOWN_SPI).increment();
    } else if (!owner.offer(noSource, in, at, length)) {
      drops(DropCause.QUEUE_FULL).increment();
    }
  }

  /** Call before closing the queues, whose descriptors the sideband's thread uses. */
  @Override
  public void close() {
    Sideband open = sideband;
    if (open != null) {
      open.close();
    }
  }
}
