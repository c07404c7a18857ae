package io.weft.vxlan.relay;

import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.esp.Esp;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays ESP packets, and passes path probes to the agent. Adjacent packets for one hop leave as
 * one GSO batch, straight from the receive buffer. For one thread at a time.
 */
public final class Forwarder {

  private final GsoSender sender;
  private final Supplier<RelayTable> table;
  private final Consumer<SidebandMessage> agent;
  private final LongAdder failed;

  private RelayTable.@Nullable Row row;
  private @Nullable NativeBuffer buffer;
  private int start;
  private int bytes;
  private int packetBytes;

  /** Counts the packets that the socket or a rate limit refuses in {@code failed}. */
  public Forwarder(
      GsoSender sender,
      Supplier<RelayTable> table,
      Consumer<SidebandMessage> agent,
      LongAdder failed) {
    this.sender = sender;
    this.table = table;
    this.agent = agent;
    this.failed = failed;
  }

  /**
   * Takes a datagram if it is a probe or has a relay entry. Call {@link #flush} before changing or
   * overwriting the buffer.
   */
  public boolean offer(MemorySegment source, NativeBuffer in, int at, int length) {
    if (length <= Esp.SPI_BYTES) {
      return false;
    }
    int spi = in.u32(at);
    return spi == 0
        ? probe(source, in, at + Esp.SPI_BYTES, length - Esp.SPI_BYTES)
        : length >= Esp.MIN_BYTES && append(table.get().fromUdp(source, spi), in, at, length);
  }

  boolean offerFromLink(String node, NativeBuffer in, int at, int length) {
    return append(table.get().fromLink(node, in.u32(at)), in, at, length);
  }

  private boolean probe(MemorySegment source, NativeBuffer in, int at, int length) {
    if (!table.get().pathProbes() || length > SidebandMessage.Probe.MAX_BYTES) {
      return false;
    }
    agent.accept(new SidebandMessage.Probe(SocketAddresses.decode(source), in.toArray(at, length)));
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // rows of one table
  private boolean append(RelayTable.@Nullable Row next, NativeBuffer in, int at, int length) {
    if (next == null) {
      return false;
    }
    if (next != row
        || at != start + bytes
        || length > packetBytes
        || bytes + length > GsoSender.MAX_BYTES) {
      flush();
      row = next;
      buffer = in;
      start = at;
      bytes = 0;
      packetBytes = length;
    }
    bytes += length;
    if (length < packetBytes || bytes == GsoSender.MAX_SEGMENTS * packetBytes) {
      flush();
    }
    return true;
  }

  /** Sends the pending batch. */
  public void flush() {
    RelayTable.Row pending = row;
    if (pending == null || buffer == null) {
      return;
    }
    row = null;
    Policer policer = pending.policer();
    if (policer != null && !policer.admits(System.nanoTime(), bytes)) {
      failed.add(Math.ceilDiv(bytes, packetBytes));
    } else if (pending.entry().to() instanceof TunnelPath.Link link) {
      SidebandMessage.Frames.pack(link.node(), buffer, start, bytes, packetBytes, agent);
    } else {
      send(pending.to(), buffer, start, bytes, packetBytes);
    }
  }

  /** Sends adjacent datagrams to a {@code struct sockaddr} at once. */
  public void send(MemorySegment to, NativeBuffer from, int at, int length, int segmentBytes) {
    int unsent = length - sender.send(to, from, at, length, segmentBytes);
    if (unsent > 0) {
      failed.add(Math.ceilDiv(unsent, segmentBytes));
    }
  }
}
