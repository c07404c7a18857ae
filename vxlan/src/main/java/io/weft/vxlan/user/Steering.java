package io.weft.vxlan.user;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.TunnelPath;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps a peer's address to a queue, in Java and as a BPF filter. Safety does not depend on the two
 * agreeing, since each queue holds only its own peers' keys.
 *
 * @param queues at least 1
 */
public record Steering(int queues) {
  /** Modulo 255 weights all bytes equally, so hosts spread evenly whichever byte numbers them. */
  private static final int BYTE_MODULUS = 255;

  // Classic BPF (linux/bpf_common.h, linux/filter.h): A and X are registers, K is the constant.
  private static final int LOAD_WORD_AT_K = 0x20;
  private static final int A_TO_X = 0x07;
  private static final int XOR_X = 0xac;
  private static final int MODULO_K = 0x94;
  private static final int RETURN_A = 0x16;
  private static final int RETURN_K = 0x06;
  private static final int JUMP_IF_K = 0x15;
  private static final int IP_HEADER = -0x100000;

  /**
   * The most SPIs in the filter, to keep it within the default of net.core.optmem_max. Packets with
   * other SPIs reach their queue through a {@link QueueInbox}.
   */
  private static final int MAX_SPIS = 200;

  private record Instruction(int code, int k) {}

  public int queueOf(InetAddress peer) {
    ByteBuffer words = ByteBuffer.wrap(peer.getAddress());
    int mixed = 0;
    while (words.hasRemaining()) {
      mixed ^= words.getInt();
    }
    return Integer.remainderUnsigned(mixed, BYTE_MODULUS) % queues;
  }

  /** The queues of tunnels whose packets do not come from their peer's address, by inbound SPI. */
  Map<Integer, Integer> exceptions(List<DesiredTunnel> tunnels) {
    Map<Integer, Integer> queueBySpi = new HashMap<>();
    for (DesiredTunnel tunnel : tunnels) {
      if (queues > 1 && tunnel.path() instanceof TunnelPath.Hop && queueBySpi.size() < MAX_SPIS) {
        tunnel.inbound().forEach(sa -> queueBySpi.put(sa.spi(), queueOf(tunnel.peer())));
      }
    }
    return queueBySpi;
  }

  /** The exceptions, then {@link #queueOf} a datagram's source, as a {@code struct sock_fprog}. */
  MemorySegment program(Arena arena, boolean ipv6, Map<Integer, Integer> exceptions) {
    int source = IP_HEADER + (ipv6 ? 8 : 12);
    List<Instruction> all = new ArrayList<>();
    if (!exceptions.isEmpty()) {
      all.add(new Instruction(LOAD_WORD_AT_K, 0));
    }
    exceptions.forEach((spi, queue) -> {
      all.add(new Instruction(JUMP_IF_K, spi));
      all.add(new Instruction(RETURN_K, queue));
    });
    all.add(new Instruction(LOAD_WORD_AT_K, source));
    for (int at = 4; at < (ipv6 ? 16 : 4); at += 4) {
      all.add(new Instruction(A_TO_X, 0));
      all.add(new Instruction(LOAD_WORD_AT_K, source + at));
      all.add(new Instruction(XOR_X, 0));
    }
    all.add(new Instruction(MODULO_K, BYTE_MODULUS));
    all.add(new Instruction(MODULO_K, queues));
    all.add(new Instruction(RETURN_A, 0));
    MemorySegment code = arena.allocate(8L * all.size(), 8);
    for (int i = 0; i < all.size(); i++) {
      code.set(JAVA_SHORT, 8L * i, (short) all.get(i).code());
      if (all.get(i).code() == JUMP_IF_K) {
        code.set(ValueLayout.JAVA_BYTE, 8L * i + 3, (byte) 1); // jf: skip the return
      }
      code.set(JAVA_INT, 8L * i + 4, all.get(i).k());
    }
    MemorySegment program = arena.allocate(16, 8);
    program.set(JAVA_SHORT, 0, (short) all.size());
    program.set(JAVA_LONG, 8, code.address());
    return program;
  }
}
