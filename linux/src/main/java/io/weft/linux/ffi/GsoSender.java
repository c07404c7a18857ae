package io.weft.linux.ffi;

import java.lang.foreign.MemorySegment;

/**
 * Sends adjacent datagrams of one size with one system call (UDP_SEGMENT, udp(7)); the last may be
 * shorter. For one thread at a time.
 */
public final class GsoSender {
  /** UDP_MAX_SEGMENTS before Linux 6.9. */
  public static final int MAX_SEGMENTS = 64;

  /** The longest UDP payload over IPv4. */
  public static final int MAX_BYTES = 65_507;

  private static final int SOL_UDP = 17;
  private static final int UDP_SEGMENT = 103;
  private static final int HEADER_BYTES = 56;
  private static final int CONTROL_BYTES = 24;
  private static final int CONTROL_LENGTH = 18;

  private final int socket;
  private final NativeBuffer header = new NativeBuffer(HEADER_BYTES);
  private final NativeBuffer vector = new NativeBuffer(16);
  private final NativeBuffer control = new NativeBuffer(CONTROL_BYTES);
  private boolean segmentation;
  private int errno;

  public GsoSender(int socket, boolean segmentation) {
    this.socket = socket;
    this.segmentation = segmentation;
    // struct msghdr: name 0, namelen 8, iov 16, iovlen 24, control 32, controllen 40.
    header.putHost64(16, vector.address());
    header.putHost64(24, 1);
    control.putHost64(0, CONTROL_LENGTH);
    control.putHost32(8, SOL_UDP);
    control.putHost32(12, UDP_SEGMENT);
  }

  /** Returns the bytes sent; if fewer than {@code length}, {@link #errno} has the cause. */
  public int send(MemorySegment sockaddr, NativeBuffer from, int at, int length, int segmentBytes) {
    header.putHost64(0, sockaddr.address());
    header.putHost32(8, (int) sockaddr.byteSize());
    if (segmentation && length > segmentBytes) {
      int sent = sendmsg(from, at, length, segmentBytes);
      // EIO: no checksum offload. EINVAL: too big, on Linux 6.1; single sends report the cause.
      if (sent > 0 || (errno != Errno.EIO && errno != Errno.EINVAL)) {
        return sent;
      }
      segmentation = errno != Errno.EIO;
    }
    int sent = 0;
    for (int done = 0; done < length; done += segmentBytes) {
      sent += sendmsg(from, at + done, Math.min(segmentBytes, length - done), 0);
    }
    return sent;
  }

  /** The cause of the last failure. */
  public int errno() {
    return errno;
  }

  private int sendmsg(NativeBuffer from, int at, int length, int segmentBytes) {
    vector.putHost64(0, from.address(at, length));
    vector.putHost64(8, length);
    header.putHost64(32, segmentBytes == 0 ? 0 : control.address());
    header.putHost64(40, segmentBytes == 0 ? 0 : CONTROL_BYTES);
    control.putHost16(16, segmentBytes);
    long result = Sockets.trySendmsg(socket, header.segment(), 0);
    if (result < 0) {
      errno = (int) -result;
      return 0;
    }
    return length;
  }
}
