package io.weft.vxlan.driver;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repairs Weft's rules in one iptables table, in each backend that has the table, and runs iptables
 * only when something may have changed. Outside changes are detected by kernel notifications or a
 * {@link LegacyOutline}, or else within half a minute.
 */
final class IptablesWatch implements AutoCloseable {
  /** Seconds to wait for the xtables lock. */
  private static final String LOCK_WAIT_SECONDS = "5";

  private static final long LOOK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause after iptables has hung, so that the kernel worker does not mostly wait for it. */
  private static final long HUNG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int NFGENMSG_BYTES = 4;
  private static final int NFTA_TABLE = 1;
  private static final int NFTA_RULE_CHAIN = 2;

  /** A table as one program, such as {@code ip6tables-legacy}, sees it. */
  record Backend(FirewallProgram program, String table, boolean ipv6) {
    List<String> run(String action, List<String> words) throws IOException {
      List<String> arguments = new ArrayList<>(List.of("-w", LOCK_WAIT_SECONDS, "-t", table));
      arguments.add(action);
      arguments.addAll(words);
      return program.run(arguments);
    }

    /** A chain's policy or declaration, and then its rules, so that an index is a rule number. */
    List<String> list(String chain) throws IOException {
      return run("-S", List.of(chain));
    }

    /** Adds a rule number to a rule's words, which start with its chain. */
    static List<String> numbered(List<String> rule, int number) {
      List<String> words = new ArrayList<>(rule);
      words.add(1, Integer.toString(number));
      return words;
    }

    String name() {
      return program.path().getFileName().toString().replace("-nft", "");
    }
  }

  /** Brings one backend in line, and describes the missing rules that it added. */
  interface Repair {
    void run(Backend backend, List<String> found) throws IOException;
  }

  private final NetworkNamespace host = NetworkNamespace.current();
  private final @Nullable NetlinkSubscription notifications = subscribe();
  private final String table;
  private final Predicate<String> chains;
  private final String consequence;
  private String legacy = "";
  private List<ApplyFailure> failures = List.of();
  private boolean changed = true;
  private List<?> wanted = List.of();
  private long lookedNanos;
  private long pausedUntilNanos = System.nanoTime();

  /**
   * Watches the calling thread's network namespace.
   *
   * @param chains selects the chains whose changes matter
   * @param consequence what a failed repair means for the user
   */
  IptablesWatch(String table, Predicate<String> chains, String consequence) {
    this.table = table;
    this.chains = chains;
    this.consequence = consequence;
  }

  private static @Nullable NetlinkSubscription subscribe() {
    try {
      return new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES);
    } catch (LibcException e) {
      return null; // a kernel without nftables: then its rules are looked at from time to time
    }
  }

  /** Makes the next {@link #apply} run the repair. */
  void invalidate() {
    changed = true;
  }

  /**
   * Runs the repair if the table or {@code next} has changed.
   *
   * @param next what the rules depend on; empty if the repair only removes them
   */
  ApplyReport apply(List<?> next, Repair repair) {
    long now = System.nanoTime();
    if (now - pausedUntilNanos < 0) {
      return new ApplyReport(List.of(), failures);
    }
    if (notifications != null
        && notifications.take(this::invalidate).stream().anyMatch(this::matters)) {
      changed = true;
    }
    String legacyBefore = legacy;
    legacy = next.isEmpty() ? "" : host.call(() -> LegacyOutline.outlines(table));
    boolean same = next.equals(wanted);
    if (!changed && same && legacy.equals(legacyBefore) && now - lookedNanos < LOOK_AGAIN_NANOS) {
      return new ApplyReport(List.of(), failures);
    }
    wanted = next;
    lookedNanos = now;
    List<String> found = new ArrayList<>();
    List<ApplyFailure> failed = new ArrayList<>();
    host.run(() -> {
      for (Backend backend : backends(table)) {
        try {
          synchronized (IptablesWatch.class) { // or two threads could add the same rule
            repair.run(backend, found);
          }
        } catch (IOException e) {
          failed.add(new ApplyFailure(null, consequence + ": " + e.getMessage()));
          if (e instanceof InterruptedIOException) {
            pausedUntilNanos = System.nanoTime() + HUNG_PAUSE_NANOS;
            break;
          }
        }
      }
    });
    changed = !found.isEmpty(); // a second flush would bring back the outline of before the fix
    failures = next.isEmpty() ? List.of() : failed; // a rule that is left over opens nothing
    return new ApplyReport(found, same ? found : List.of(), failures);
  }

  /** Other tables, such as Weft's own, change too often to run iptables each time. */
  private boolean matters(NetlinkMessage notification) {
    var attributes = notification.attributes(NFGENMSG_BYTES);
    return attributes.string(NFTA_TABLE, "").equals(table)
        && chains.test(attributes.string(NFTA_RULE_CHAIN, ""));
  }

  /**
   * The backends that have this table. Either backend can decide on a packet, and an image's
   * default need not be the host's.
   */
  static List<Backend> backends(String table) {
    return Stream.of(LegacyOutline.values())
        .flatMap(family ->
            Stream.concat(
                    find(family, "-nft")
                        .filter(_ -> hasNftTable(table, family == LegacyOutline.IPV6)),
                    find(family, "-legacy").filter(_ -> family.exists(table)))
                .map(program -> new Backend(program, table, family == LegacyOutline.IPV6)))
        .toList();
  }

  private static Stream<FirewallProgram> find(LegacyOutline family, String suffix) {
    return FirewallProgram.find(family.program() + suffix)
        .or(() -> FirewallProgram.find(family.program()))
        .stream();
  }

  static boolean hasNftTable(String name, boolean ipv6) {
    try {
      return Table.all().contains(ipv6 ? Table.ipv6(name) : Table.ipv4(name));
    } catch (LibcException | NetlinkException _) {
      return true; // iptables will report what is wrong
    }
  }

  @Override
  public void close() {
    if (notifications != null) {
      notifications.close();
    }
    host.close();
  }
}
