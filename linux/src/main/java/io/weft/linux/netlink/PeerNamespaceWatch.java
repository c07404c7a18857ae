package io.weft.linux.netlink;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.PollThread;
import io.weft.linux.ffi.Sockets;
import java.util.function.IntConsumer;

/**
 * Reports which other network namespace has notified a multicast group. It covers those that have
 * an ID in this one, such as the other ends of veth pairs, and keeps none of them alive.
 */
public final class PeerNamespaceWatch implements AutoCloseable {
  /** Stands for every namespace, after notifications were lost. */
  public static final int ALL = -1;

  private static final int SOL_NETLINK = 270;
  private static final int LISTEN_ALL_NSID = 8;
  private static final int MAX_BATCH = 8192;

  // struct mmsghdr. It has no buffer for the notification, whose contents are ignored.
  private static final int HEADER_BYTES = 64;
  private static final int CONTROL_AT = 32;
  private static final int CONTROL_LENGTH_AT = 40;

  // The only control message is a struct cmsghdr and the namespace's ID.
  private static final int CONTROL_BYTES = 24;
  private static final int ID_AT = 16;

  private final NativeBuffer header = new NativeBuffer(HEADER_BYTES);
  private final NativeBuffer control = new NativeBuffer(CONTROL_BYTES);
  private final int fd;
  private final PollThread thread;

  /**
   * Watches from the calling thread's namespace. {@code changed} runs on the watch's own thread.
   *
   * @throws LibcException EPERM without CAP_NET_BROADCAST
   */
  public PeerNamespaceWatch(int protocol, int groups, IntConsumer changed) {
    fd = NetlinkSocket.bound(protocol, groups, 0);
    try {
      Sockets.setsockopt(fd, SOL_NETLINK, LISTEN_ALL_NSID, 1);
    } catch (LibcException e) {
      Descriptors.close(fd);
      throw e;
    }
    header.putHost64(CONTROL_AT, control.address());
    thread = new PollThread("weft-kernel-watch", fd, () -> drain(changed));
  }

  private int drain(IntConsumer changed) {
    for (int i = 0; i < MAX_BATCH; i++) {
      header.putHost64(CONTROL_LENGTH_AT, CONTROL_BYTES);
      int result = Sockets.tryRecvmmsg(fd, header.segment(), 1, Sockets.MSG_DONTWAIT);
      if (result == -Errno.EAGAIN) {
        break;
      } else if (result < 0) {
        changed.accept(ALL);
      } else if (header.host64(CONTROL_LENGTH_AT) > 0) { // this namespace's own have no ID
        changed.accept(control.host32(ID_AT));
      }
    }
    return PollThread.FOREVER;
  }

  /** Call it once. */
  @Override
  public void close() {
    thread.close();
    Descriptors.close(fd);
  }
}
