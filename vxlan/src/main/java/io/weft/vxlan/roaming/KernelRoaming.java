package io.weft.vxlan.roaming;

import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netns.NetworkNamespace;
import io.weft.vxlan.nftables.LinuxNftables;
import io.weft.vxlan.nftables.Nftables;
import io.weft.vxlan.nftables.Table;
import io.weft.vxlan.roaming.DetourTable.Entry;
import io.weft.vxlan.roaming.Detours.Detour;
import io.weft.vxlan.xfrm.Mapping;
import io.weft.vxlan.xfrm.Mappings;
import io.weft.vxlan.xfrm.SaState;
import io.weft.vxlan.xfrm.UdpEncapsulation;
import io.weft.vxlan.xfrm.Xfrm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Has the kernel's tunnels of ESP in UDP follow their peers (docs/internals/roaming.md): the
 * kernel's news go to {@link Detours}, and what that makes of them to the {@link DetourTable}.
 * Nothing moves but by {@link #look}. For one thread at a time.
 */
public final class KernelRoaming implements AutoCloseable {
  /**
   * What a look did, in words.
   *
   * @param mended what others had spoilt
   * @param failures what could not be done; a later look tries it again
   */
  public record Report(List<String> mended, List<String> failures) {
    private static final Report NOTHING = new Report(List.of(), List.of());
  }

  /** Between tries that may cost much: a kernel that lacks a module runs modprobe at each. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NetworkNamespace host;
  private final Xfrm xfrm;
  private final InetAddress local;
  private final Mappings mappings;
  private final Detours detours = new Detours();
  private final DetourTable table;
  private List<Mapping> former;
  private List<Detour> watched = List.of();
  private @Nullable Report failed;
  private long triedNanos = System.nanoTime();

  /**
   * One that goes on where a former run has left off (INV-NET-4).
   *
   * @param xfrm of that namespace
   * @param local this host's underlay address and port of ESP in UDP
   */
  public KernelRoaming(
      NetworkNamespace host, Nftables nftables, Xfrm xfrm, InetSocketAddress local) {
    this.host = host;
    this.xfrm = xfrm;
    this.local = local.getAddress();
    table = new DetourTable(nftables, local.getPort());
    former = host.call(table::adopt);
    mappings = host.call(Mappings::new);
  }

  /**
   * Follows the peers; about once a second, and as soon as the associations have changed.
   *
   * @param pinned the peers that must not be followed
   */
  public Report look(Predicate<InetAddress> pinned) {
    // Before the counters are read, so that they have the original of each copy among these.
    List<Mapping> news =
        mappings.take().stream()
            .filter(each -> !pinned.test(each.peer()))
            .filter(each -> !each.from().getAddress().equals(local)) // delivered from a TLS link
            .toList();
    boolean rested = System.nanoTime() - triedNanos >= PAUSE_NANOS;
    if (failed != null && !table.isThere() && !rested) {
      return failed;
    }
    failed = null;
    if (news.isEmpty() && watched.isEmpty() && !table.isThere()) {
      if (rested) { // it may have come back with a ruleset that somebody had saved
        triedNanos = System.nanoTime();
        host.run(KernelRoaming::removeTable);
      }
      return Report.NOTHING;
    }
    List<SaState> inbound =
        xfrm.associations().stream()
            .filter(sa -> sa.destination().equals(local) && !pinned.test(sa.source()))
            .sorted(SaState.ORDER)
            .toList();
    try {
      return host.call(() -> follow(inbound, news));
    } catch (LibcException | NetlinkException e) {
      List<String> peers = watched.stream().map(each -> each.home().getHostString()).toList();
      String text =
          ("tunnels cannot follow the changed source addresses of peers %s, because the table %s"
                  + " cannot be installed: %s; correct their 'advertise', or use the user driver")
              .formatted(peers, DetourTable.NAME, e.getMessage());
      triedNanos = System.nanoTime();
      failed = new Report(List.of(), List.of(text));
      return failed;
    }
  }

  private Report follow(List<SaState> inbound, List<Mapping> news) {
    Map<InetAddress, InetSocketAddress> homes = homes(inbound);
    long nowNanos = System.nanoTime();
    for (Mapping each : former) {
      InetSocketAddress home = homes.get(each.peer());
      if (home != null) {
        detours.resume(home, each.from(), nowNanos);
      }
    }
    former = List.of();
    watched = detours.look(homes, table.listened(), news, nowNanos);
    boolean spoilt = table.keep(watched.stream().map(each -> entry(each, inbound)).toList());
    String text =
        "the table " + DetourTable.NAME + ", which tracks roaming peers, was modified or deleted";
    return spoilt ? new Report(List.of(text), List.of()) : Report.NOTHING;
  }

  /** By the associations and not by the plan, as those of a former run are still in use. */
  private static Map<InetAddress, InetSocketAddress> homes(List<SaState> inbound) {
    Map<InetAddress, InetSocketAddress> homes = new HashMap<>();
    for (SaState sa : inbound) {
      UdpEncapsulation udp = sa.encapsulation();
      if (udp != null) {
        homes.put(sa.source(), new InetSocketAddress(sa.source(), udp.sourcePort()));
      }
    }
    return homes;
  }

  private static Entry entry(Detour detour, List<SaState> inbound) {
    InetAddress peer = detour.home().getAddress();
    return new Entry(
        detour, inbound.stream().filter(sa -> sa.source().equals(peer)).map(SaState::spi).toList());
  }

  /** Where a peer's packets are sent; null while that is as its tunnel says. */
  public @Nullable InetSocketAddress away(InetAddress peer) {
    return table.away(peer);
  }

  /** The table stays as it is, so that frames go on passing (INV-NET-4). */
  @Override
  public void close() {
    mappings.close();
  }

  /** Takes what a former run has left from the calling thread's network namespace. */
  public static void removeTable() {
    LinuxNftables.remove(Table.inet(DetourTable.NAME));
  }
}
