package io.weft.linux.nftables;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.KernelModules;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * nf_tables over netlink. Sockets open on first use and stay, since closing one can wait for an RCU
 * grace period.
 */
public final class LinuxNftables implements Nftables, AutoCloseable {
  public static final String FIB_MODULE = "nft_fib_inet";

  private static final int NEWGEN = Table.SUBSYSTEM << 8 | 15;
  private static final int GETGEN = Table.SUBSYSTEM << 8 | 16;
  private static final int TABLE_OWNER = 2;
  private static volatile boolean socketMatch;

  private final Executor namespace;
  private final boolean watching;
  private final Map<Table, Drift> drift = new HashMap<>();
  private int fd = -1;
  private @Nullable NetlinkSocket reader;
  private @Nullable NetlinkSubscription notifications;

  /** {@code namespace} runs a task in the network namespace, and waits for it. */
  public LinuxNftables(Executor namespace) {
    this(namespace, true);
  }

  /**
   * Without {@code watching}, as for an endpoint's namespace, it takes no notifications and bounds
   * its dumps.
   */
  public LinuxNftables(Executor namespace, boolean watching) {
    this.namespace = namespace;
    this.watching = watching;
  }

  /** For use only by threads in one namespace. */
  public static LinuxNftables open() {
    return new LinuxNftables(Runnable::run);
  }

  /** Reconciles a table once, in the calling thread's namespace. */
  public static void write(Table table, Consumer<Ruleset> rules) {
    install(table, false, rules).close();
  }

  /**
   * Like {@link #write}, but for an owned table (Linux 5.12), which lasts until the result is
   * closed or the process exits.
   */
  public static LinuxNftables writeOwned(Table table, Consumer<Ruleset> rules) {
    return install(table, true, rules);
  }

  private static LinuxNftables install(Table table, boolean owned, Consumer<Ruleset> rules) {
    LinuxNftables nftables = new LinuxNftables(Runnable::run, false);
    try {
      new TableReconciler(nftables, table, owned).apply(table, rules);
      return nftables;
    } catch (RuntimeException e) {
      nftables.close();
      throw e;
    }
  }

  /** Removes a table from the calling thread's namespace, if possible. */
  public static void remove(Table table) {
    try {
      write(table, _ -> {});
    } catch (LibcException | NetlinkException e) {
      // Not a field: the encryptor process loads this class, and has no SLF4J.
      LoggerFactory.getLogger(LinuxNftables.class)
          .debug("event=table-not-removed table=\"{}\" cause=\"{}\"", table, e.getMessage());
    }
  }

  /** Whether the kernel accepts this rule in such a table. Leaves nothing behind. */
  public boolean accepts(Table table, boolean owned, Consumer<RuleWriter> rule) {
    TableChange change = new TableChange(table, owned ? TABLE_OWNER : 0);
    change.chain("probe", TableChange.FORWARD, 0);
    rule.accept(change.rule("probe"));
    return accepts(change);
  }

  /** Whether the kernel accepts this new table. Leaves nothing behind. */
  public boolean accepts(TableChange change) {
    int socket = fd();
    try {
      NetfilterBatch.commit(socket, change.delete().batch());
      return true;
    } catch (LibcException _) {
      return false;
    }
  }

  /** The socket that owns the owned tables. */
  public int fd() {
    if (fd < 0) {
      namespace.execute(() -> fd = NetfilterBatch.open());
    }
    return fd;
  }

  @Override
  public void commit(Table table, boolean owned, Consumer<TableEditor> edits) {
    TableChange change = new TableChange(table, owned ? TABLE_OWNER : 0);
    edits.accept(change);
    int before = notifications == null ? 0 : generation();
    drain(null, this::resync);
    send(change);
    AtomicBoolean overflowed = new AtomicBoolean();
    drain(table, () -> overflowed.set(true));
    // A large transaction overflows the socket, which hides nothing if it was the only one.
    if (overflowed.get() && generation() != before + 1) {
      resync();
    }
  }

  /**
   * Commits a change. Names a missing fib module in the error, since the kernel reports an unknown
   * expression only as ENOENT.
   */
  private void send(TableChange change) {
    try {
      NetfilterBatch.commit(fd(), change.batch());
    } catch (LibcException e) {
      if (e.errno() == Errno.ENOENT && change.mayUse("fib") && !supportsFib()) {
        throw new LibcException(
            e.call(),
            e.errno(),
            "the kernel lacks " + FIB_MODULE + "; " + KernelModules.remedy(FIB_MODULE));
      }
      throw e;
    }
  }

  /** Whether rules in inet tables can look up routes. */
  public boolean supportsFib() {
    return accepts(Table.inet("weft-probe"), false, rule -> rule.toHost().accept());
  }

  /** Whether rules can use {@link RuleWriter#toSocket}, which needs the module nft_socket. */
  public static boolean supportsSocketMatch() {
    TableChange change = new TableChange(Table.inet("weft-probe"), 0);
    change.chain("probe", TableChange.PREROUTING, 0);
    change.rule("probe").toSocket().accept();
    try (LinuxNftables nftables = new LinuxNftables(Runnable::run, false)) {
      socketMatch = socketMatch || nftables.accepts(change);
      return socketMatch;
    }
  }

  private int generation() {
    return TableListing.be32(
        reader()
            .get(new MessageWriter(GETGEN, Netlink.ACK).u32(0))
            .attributes(TableState.FIXED_BYTES),
        1);
  }

  @Override
  public Optional<TableListing> list(Table table) {
    try {
      // A table in an endpoint's namespace can have any size.
      return Optional.of(
          TableListing.read(
              reader(), table, watching ? Long.MAX_VALUE : TableState.MAX_DUMP_BYTES));
    } catch (NetlinkException e) {
      return switch (e.errno()) {
        case Errno.ENOENT, Errno.EINVAL, Errno.EOPNOTSUPP -> Optional.empty(); // or no nf_tables
        case Errno.EMSGSIZE -> Optional.of(new TableListing(false, Map.of(), Set.of(), Set.of()));
        default -> throw e;
      };
    }
  }

  @Override
  public TableState state(Table table) {
    TableState[] state = {TableState.NONE};
    namespace.execute(() -> state[0] = TableState.read(table));
    return state[0];
  }

  @Override
  public Set<SetElement> elements(Table table, Predicate<String> sets) {
    try {
      return TableListing.sets(reader(), table, Long.MAX_VALUE).stream()
          .filter(sets)
          .flatMap(set -> SetElement.read(reader(), table, set))
          .collect(Collectors.toSet());
    } catch (NetlinkException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return Set.of();
    }
  }

  private NetlinkSocket reader() {
    if (reader == null) {
      namespace.execute(() -> reader = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER));
    }
    return Objects.requireNonNull(reader);
  }

  @Override
  public Drift takeDrift(Table table) {
    if (watching && notifications == null) {
      namespace.execute(() ->
          notifications =
              new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES));
    }
    drain(null, this::resync);
    return Objects.requireNonNullElse(drift.put(table, Drift.NONE), Drift.UNKNOWN);
  }

  @Override
  public void forget(Table table) {
    drift.remove(table);
  }

  /** Marks the drift of unmodified tables as unknown, as if notifications had been lost. */
  public void resync() {
    drift.replaceAll((_, known) -> known == Drift.NONE ? Drift.UNKNOWN : known);
  }

  /**
   * Reads the pending notifications. Counts every transaction as drift, except one on the table
   * that was just {@code written}.
   */
  private void drain(@Nullable Table written, Runnable overflowed) {
    if (notifications == null) {
      return;
    }
    Table own = written;
    Set<Table> transaction = new HashSet<>();
    for (NetlinkMessage message : notifications.take(overflowed)) {
      if (message.type() == NEWGEN) {
        own = transaction.contains(own) ? null : own;
        transaction.clear();
        continue;
      }
      Table table =
          new Table(
              message.payload().get(0), message.attributes(TableState.FIXED_BYTES).string(1, ""));
      if (transaction.add(table) && !table.equals(own)) {
        drift.replace(table, Drift.MODIFIED);
      }
    }
  }

  @Override
  public synchronized void close() {
    if (notifications != null) {
      notifications.close();
    }
    if (reader != null) {
      reader.close();
    }
    if (fd >= 0) {
      Descriptors.close(fd);
      fd = -1;
    }
  }
}
