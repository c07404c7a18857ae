package io.weft.lab.acceptance;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.weft.lab.FrameTap;
import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netns.NetworkNamespace;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Keeps every frame of every device of a namespace, coming and going, and sends some. */
final class WireTap implements AutoCloseable {
  private static final int MAX_FRAMES = 200_000;
  private static final int LINK_ADDRESS_BYTES = 20;

  private final List<FrameTap.Frame> frames = new ArrayList<>();
  private final FrameTap tap;
  private final int sender;

  WireTap(NetworkNamespace namespace) {
    tap = new FrameTap(namespace, this::keep);
    // Of no protocol: it hears nothing.
    sender =
        namespace.call(
            () -> Sockets.socket(Sockets.AF_PACKET, Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC, 0));
  }

  private void keep(FrameTap.Frame frame) {
    synchronized (frames) {
      if (frames.size() < MAX_FRAMES) {
        frames.add(frame);
      }
    }
  }

  /** All frames up to now. */
  List<FrameTap.Frame> frames() {
    synchronized (frames) {
      return List.copyOf(frames);
    }
  }

  /** How many frames there are up to now. */
  int mark() {
    synchronized (frames) {
      return frames.size();
    }
  }

  /** The frames that came in, not those that went out, and hold these bytes. */
  long received(byte[] run) {
    return frames().stream().filter(frame -> !frame.outgoing() && frame.contains(run)).count();
  }

  /** Sends a frame out of a device, as it is. */
  void inject(int device, byte[] frame) {
    try (Arena local = Arena.ofConfined()) {
      MemorySegment address = local.allocate(LINK_ADDRESS_BYTES, 8);
      address.set(JAVA_SHORT, 0, (short) Sockets.AF_PACKET);
      address.set(
          JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN),
          2,
          (short) (((frame[12] & 0xff) << 8) | (frame[13] & 0xff)));
      address.set(JAVA_INT, 4, device);
      address.set(JAVA_BYTE, 11, (byte) 6);
      MemorySegment.copy(frame, 0, address, JAVA_BYTE, 12, 6);
      MemorySegment bytes = local.allocate(frame.length, 8);
      MemorySegment.copy(frame, 0, bytes, JAVA_BYTE, 0, frame.length);
      long unused = Sockets.sendto(sender, bytes, frame.length, 0, address);
      assert unused == frame.length;
    }
  }

  @Override
  public void close() {
    tap.close();
    Descriptors.close(sender);
  }
}
