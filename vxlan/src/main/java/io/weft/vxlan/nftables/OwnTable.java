package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.netlink.NetlinkException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table with at least one counter that is Weft's alone, and that others may spoil. All is done in
 * the network namespace of the calling thread, and by one thread at a time.
 */
public final class OwnTable {
  private static final Logger LOG = LoggerFactory.getLogger(OwnTable.class);

  private final Table name;
  private TableState written = TableState.NONE;

  public OwnTable(String name) {
    this(Table.inet(name));
  }

  public OwnTable(Table name) {
    this.name = name;
  }

  /**
   * Whether it is as this object last wrote it.
   *
   * @throws NetlinkException why the kernel refused
   */
  public boolean stands() {
    return !written.equals(TableState.NONE) && written.equals(TableState.read(name, 0));
  }

  /**
   * Gives it these rules in place of those it has, all at once.
   *
   * @throws LibcException why the kernel refused
   */
  public void write(Consumer<TableChange> fill) {
    try {
      // Chains stay, so that no packet passes between an old and a new one; counters stay too.
      commit(new TableChange(name).flush(), fill);
    } catch (LibcException e) {
      // It was dormant, or somebody made chains of our names and of another kind.
      delete();
      commit(new TableChange(name), fill);
    }
    written = TableState.read(name, 0);
  }

  private static void commit(TableChange change, Consumer<TableChange> fill) {
    fill.accept(change);
    change.commit();
  }

  /**
   * Takes it away.
   *
   * @throws LibcException why the kernel refused
   */
  public void delete() {
    new TableChange(name).delete().commit();
    written = TableState.NONE;
  }

  /** Takes the table of that name away, if there is one. */
  public static void remove(String name) {
    remove(Table.inet(name));
  }

  /** The same for a table of any family. */
  public static void remove(Table name) {
    try {
      // Looked at first: a transaction takes the kernel's time, and wakes all who watch the rules.
      if (!TableCounters.read(name).isEmpty()) {
        new TableChange(name).delete().commit();
      }
    } catch (LibcException | NetlinkException e) {
      LOG.debug("No nf_tables to clean up: {}", e.getMessage());
    }
  }
}
