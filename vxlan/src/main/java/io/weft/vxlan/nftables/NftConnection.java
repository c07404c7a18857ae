package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.Descriptors;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkNews;
import io.weft.vxlan.netlink.NetlinkWatch;

/**
 * A long-lived socket for transactions, which also notices when others change its tables. Closing a
 * socket after each transaction would wait for an RCU grace period. For one thread at a time.
 */
public final class NftConnection implements AutoCloseable {
  private static final int NEWGEN = Table.SUBSYSTEM << 8 | 15;

  private final int fd = NetfilterBatch.open();
  private final NetlinkNews notifications =
      new NetlinkNews(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES);
  private final String watched;
  private boolean modified;

  /** Connects in the calling thread's namespace, and watches the tables of this name. */
  public NftConnection(String watched) {
    this.watched = watched;
  }

  /** The socket that owns this connection's owned tables. */
  public int fd() {
    return fd;
  }

  void commit(TableChange change) {
    drain(0, () -> modified = true);
    NetfilterBatch.commit(fd, change.batch());
    drain(
        change.table().name().equals(watched) ? 1 : 0,
        () -> {}); // a large change overflows the socket
  }

  /** Whether someone else may have changed a watched table since the last call. */
  public boolean takeModified() {
    drain(0, () -> modified = true);
    boolean result = modified;
    modified = false;
    return result;
  }

  private void drain(int ownTransactions, Runnable overflowed) {
    int transactions = 0;
    boolean counted = false;
    for (NetlinkMessage message : notifications.take(overflowed)) {
      if (message.type() == NEWGEN) {
        counted = false;
      } else if (!counted
          && message.attributes(TableState.FIXED_BYTES).string(1, "").equals(watched)) {
        counted = true;
        transactions++;
      }
    }
    modified |= transactions > ownTransactions;
  }

  @Override
  public void close() {
    notifications.close();
    Descriptors.close(fd);
  }
}
