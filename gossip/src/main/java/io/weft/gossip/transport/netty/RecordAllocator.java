package io.weft.gossip.transport.netty;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * Keeps the buffers for outbound TLS records in Netty's pool. Netty asks for Bouncy Castle's packet
 * size for every record, which is 15 bytes above its largest size class, and then allocates far
 * more than it sends. The size class holds a full AES-GCM or ChaCha20 record of 16,406 bytes, and
 * Netty grows the buffer if the engine needs more.
 */
final class RecordAllocator extends AbstractByteBufAllocator {
  static final RecordAllocator INSTANCE = new RecordAllocator();

  private static final int PACKET_BYTES = 16_911;
  private static final int LARGEST_SIZE_CLASS = 16_896;

  private RecordAllocator() {
    super(/* preferDirect= */ true);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    int capacity = initialCapacity == PACKET_BYTES ? LARGEST_SIZE_CLASS : initialCapacity;
    return ByteBufAllocator.DEFAULT.heapBuffer(capacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return ByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return ByteBufAllocator.DEFAULT.isDirectBufferPooled();
  }
}
