package io.weft.vxlan.relay;

import io.weft.linux.ffi.NativeBuffer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;

/** A message between the agent and the packet path, apart from plans. Arrays are not copied. */
@SuppressWarnings("ArrayRecordComponent") // never compared or modified
public sealed interface SidebandMessage {
  /** An unauthenticated datagram from or to an ESP port, without its non-ESP marker (RFC 3948). */
  record Probe(InetSocketAddress remote, byte[] payload) implements SidebandMessage {
    public static final int MAX_BYTES = 1200;
  }

  /**
   * ESP packets from or to the TLS link with a node.
   *
   * @param batch a 16-bit packet size, then packets of that size; the last may be shorter
   */
  record Frames(String node, byte[] batch) implements SidebandMessage {
    /** The size limit of a batch, which leaves room for the sideband's header in a datagram. */
    static final int MAX_BYTES = 65_200;

    /** Packs adjacent packets into as few messages as possible. */
    public static void pack(
        String node,
        NativeBuffer from,
        int at,
        int length,
        int packetBytes,
        Consumer<SidebandMessage> out) {
      int step = Math.max(1, (MAX_BYTES - Character.BYTES) / packetBytes) * packetBytes;
      for (int done = 0; done < length; done += step) {
        int bytes = Math.min(step, length - done);
        ByteBuffer batch = ByteBuffer.allocate(Character.BYTES + bytes).putChar((char) packetBytes);
        batch.put(from.segment().asSlice((long) at + done, bytes).asByteBuffer());
        out.accept(new Frames(node, batch.array()));
      }
    }
  }

  /** To the agent only: all peers whose authentic frames come from an unadvertised address. */
  record Sources(Map<InetAddress, InetSocketAddress> byPeer) implements SidebandMessage {}

  /** To the agent only: a frame is held until this peer has an outbound key. */
  record Demand(InetAddress peer) implements SidebandMessage {}
}
