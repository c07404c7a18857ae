package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.Descriptors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The netlink socket that owns a table ({@code flags owner}, Linux 5.12). No one else can change
 * the table, and the kernel deletes it when this is closed or the process exits.
 */
public final class TableOwner implements AutoCloseable {
  static final int NFT_TABLE_F_OWNER = 2;

  private final int fd;
  private final AtomicBoolean closed = new AtomicBoolean();

  private TableOwner(int fd) {
    this.fd = fd;
  }

  /**
   * Creates the table in the calling thread's network namespace.
   *
   * @throws io.weft.vxlan.ffi.LibcException if the kernel rejects it
   */
  public static TableOwner create(String name, Consumer<TableChange> fill) {
    TableChange change = new TableChange(Table.inet(name), NFT_TABLE_F_OWNER);
    fill.accept(change);
    return new TableOwner(NetfilterBatch.commitAndKeepSocket(change.batch()));
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      Descriptors.close(fd);
    }
  }
}
