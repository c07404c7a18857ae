package io.weft.lab.acceptance;

import io.weft.lab.FrameTap;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Notes which sequence number was seen under which SPI. The nonce is made of the sequence number,
 * so one that comes twice under a key is a nonce that was used twice (RFC 4106, INV-SEC-2).
 */
final class EspNonces implements Consumer<FrameTap.Frame> {
  private static final int ETHERNET_AND_IPV4 = 34;
  private static final int UDP_HEADER = 8;
  private static final int SHORTEST_PACKET = 32;
  private static final int NEAR = 1 << 16;

  private final TreeMap<Integer, BitSet> seen = new TreeMap<>();
  private long packets;
  private long repeated;

  @Override
  public synchronized void accept(FrameTap.Frame frame) {
    byte[] bytes = frame.bytes();
    if (frame.outgoing() || !WireTest.isEsp(bytes)) {
      return; // a router sees each packet come and go
    }
    int at = ETHERNET_AND_IPV4 + (Packet.protocol(bytes) == Packet.UDP ? UDP_HEADER : 0);
    ByteBuffer payload = ByteBuffer.wrap(bytes, at, bytes.length - at).slice();
    if (payload.remaining() < SHORTEST_PACKET || payload.getInt(0) == 0) {
      return; // a NAT keepalive or a path probe
    }
    // Between two namespaces many packets travel as one, and are cut only for a real wire: they are
    // equally long but for the last, and of one association.
    int spi = payload.getInt(0);
    int length = length(payload, spi);
    for (int start = 0; start + Long.BYTES <= payload.limit(); start += length) {
      note(payload.getInt(start), payload.getInt(start + Integer.BYTES));
    }
  }

  /**
   * Up to the next header: the SPI, and a number that is near, lest ciphertext be taken for one.
   */
  private static int length(ByteBuffer payload, int spi) {
    int sequence = payload.getInt(Integer.BYTES);
    for (int at = SHORTEST_PACKET; at + Long.BYTES <= payload.limit(); at += Integer.BYTES) {
      if (payload.getInt(at) == spi
          && Math.abs(payload.getInt(at + Integer.BYTES) - (long) sequence) < NEAR) {
        return at;
      }
    }
    return payload.limit();
  }

  private void note(int spi, int sequence) {
    BitSet sequences = seen.computeIfAbsent(spi, key -> new BitSet());
    packets++;
    if (sequences.get(sequence)) {
      repeated++;
    }
    sequences.set(sequence);
  }

  synchronized int keys() {
    return seen.size();
  }

  synchronized long packets() {
    return packets;
  }

  synchronized long repeated() {
    return repeated;
  }
}
