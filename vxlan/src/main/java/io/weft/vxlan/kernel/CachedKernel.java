package io.weft.vxlan.kernel;

import io.weft.collect.PersistentMap;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.nftables.Nftables;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A kernel whose reads come from a cache that rtnetlink notifications keep current. Each read first
 * drains the notifications, so it reflects every change that has completed. The kernel is dumped
 * only at first, after an overflow of the socket, and on {@link #resync}.
 *
 * <p>A link notification only marks the link for reading: the bridge sends partial ones, and a link
 * that is down changes some attributes silently.
 *
 * <p>A link's peer stays where it was first seen, so a container cannot disown a link by moving it.
 */
public final class CachedKernel implements Kernel {
  private static final Logger LOG = LoggerFactory.getLogger(CachedKernel.class);

  private final LinuxKernel kernel;
  private final NetlinkSubscription notifications;
  private final boolean withEntries;
  private final Map<Integer, String> names = new HashMap<>();
  private final Map<Integer, Set<IpPrefix>> addresses = new TreeMap<>();
  private final Map<Integer, LinkState.Peer> peers = new HashMap<>();
  private final Set<Integer> staleLinks = new LinkedHashSet<>();
  private final Map<Integer, Map<Sysctl, OptionalInt>> forwarding = new HashMap<>();
  private final EntryCache entries = new EntryCache(names);
  private PersistentMap<String, LinkState> links = PersistentMap.empty();
  private @Nullable List<InterfaceAddress> addressList;
  private @Nullable String dumpCause = "start";

  private CachedKernel(boolean withEntries) {
    this.withEntries = withEntries;
    kernel = LinuxKernel.open();
    try {
      int groups = NetlinkWatch.LINKS | NetlinkWatch.ADDRESSES | NetlinkWatch.NETCONF;
      notifications =
          new NetlinkSubscription(
              Netlink.PROTOCOL_ROUTE, groups | (withEntries ? NetlinkWatch.NEIGHBOURS : 0));
    } catch (RuntimeException e) {
      kernel.close();
      throw e;
    }
  }

  /** Opens a cached kernel in the calling thread's namespace. */
  public static CachedKernel open() {
    return new CachedKernel(true);
  }

  /** As {@link #open}, but snapshots have no entries. */
  public static CachedKernel openForLinks() {
    return new CachedKernel(false);
  }

  @Override
  public KernelSnapshot snapshot() {
    refresh();
    return new KernelSnapshot(links, entries.snapshot());
  }

  @Override
  public void resync() {
    dumpCause = "resync";
    kernel.resync();
  }

  @Override
  public Conntrack conntrack() {
    return kernel.conntrack();
  }

  @Override
  public Nftables nftables() {
    return kernel.nftables();
  }

  @Override
  public KernelState dump() {
    return kernel.dump();
  }

  @Override
  public List<LinkState> links() {
    return List.copyOf(snapshot().links().values());
  }

  @Override
  public Optional<LinkState> link(String name) {
    return kernel.link(name);
  }

  @Override
  public List<InterfaceAddress> addresses() {
    refresh();
    if (addressList != null) {
      return addressList;
    }
    List<InterfaceAddress> all = new ArrayList<>();
    addresses.forEach((index, prefixes) -> {
      String name = names.get(index);
      if (name != null) {
        prefixes.forEach(prefix -> all.add(new InterfaceAddress(name, prefix)));
      }
    });
    addressList = List.copyOf(all);
    return addressList;
  }

  @Override
  public List<Route> routes() {
    return kernel.routes();
  }

  @Override
  public List<Route> routes(int table) {
    return kernel.routes(table);
  }

  @Override
  public List<RoutingRule> rules() {
    return kernel.rules();
  }

  @Override
  public Map<InetAddress, MacAddress> neighbours(LinkState link) {
    return kernel.neighbours(link);
  }

  /**
   * Reads a sysctl. Forwarding, which each gateway link needs, is cached as of the last {@link
   * #snapshot}.
   */
  @Override
  public OptionalInt sysctl(Sysctl sysctl) {
    LinkState link = links.get(sysctl.device());
    return link == null || !sysctl.name().endsWith("forwarding")
        ? kernel.sysctl(sysctl)
        : forwarding
            .computeIfAbsent(link.index(), _ -> new HashMap<>())
            .computeIfAbsent(sysctl, kernel::sysctl);
  }

  @Override
  public List<NeighbourTable> neighbourTables() {
    return kernel.neighbourTables();
  }

  @Override
  public OptionalLong namespaceId(String path) {
    return kernel.namespaceId(path);
  }

  @Override
  public Kernel enter(String path) {
    return kernel.enter(path);
  }

  /** Works in batches, so that its own notifications do not overflow the socket. */
  @Override
  public List<ChangeFailure> apply(List<? extends KernelChange> changes) {
    List<ChangeFailure> failures = new ArrayList<>();
    for (int from = 0; from < changes.size(); from += NetlinkSocket.MAX_BATCH_MESSAGES) {
      var batch =
          changes.subList(from, Math.min(changes.size(), from + NetlinkSocket.MAX_BATCH_MESSAGES));
      drain();
      List<ChangeFailure> refused = kernel.apply(batch);
      for (KernelChange change : batch) {
        if (refused.stream().noneMatch(failure -> failure.change().equals(change))) {
          writeThrough(change);
        }
      }
      failures.addAll(refused);
    }
    return failures;
  }

  /** Updates the cache for a change whose notification comes late or never. */
  private void writeThrough(KernelChange change) {
    switch (change) {
      case KernelChange.PutFdb _,
          KernelChange.RemoveFdb _,
          KernelChange.PutBridgeFdb _,
          KernelChange.RemoveBridgeFdb _,
          KernelChange.PutNeighbour _,
          KernelChange.RemoveNeighbour _ ->
          entries.applied(change);
      case KernelChange.PutAddress put ->
          kernel.link(put.device()).ifPresent(link -> addressesOf(link.index()).add(put.prefix()));
      default -> {
        LinkState link = links.get(change.device());
        if (link != null) {
          staleLinks.add(link.index());
          forwarding.remove(link.index());
        }
      }
    }
  }

  private void refresh() {
    try {
      drain();
      if (dumpCause == null && !staleLinks.isEmpty()) {
        readStaleLinks();
      }
      if (dumpCause != null) {
        readAll();
      }
    } catch (RuntimeException e) {
      dumpCause = "error";
      throw e;
    }
  }

  private void drain() {
    for (NetlinkMessage message : notifications.take(() -> dumpCause = "overflow")) {
      switch (message.type()) {
        case Rtnetlink.RTM_NEWLINK, Rtnetlink.RTM_DELLINK -> linkChanged(message);
        case Rtnetlink.RTM_NEWADDR, Rtnetlink.RTM_DELADDR -> addressChanged(message);
        case Rtnetlink.RTM_NEWNEIGH, Rtnetlink.RTM_DELNEIGH -> entries.notified(message);
        case Rtnetlink.RTM_NEWNETCONF, Rtnetlink.RTM_DELNETCONF -> netconfChanged(message);
        default -> {}
      }
    }
  }

  private void linkChanged(NetlinkMessage message) {
    staleLinks.add(LinkCodec.index(message));
    Attributes link = message.attributes(Rtnetlink.IFINFOMSG_BYTES);
    LinkState.Peer peer = LinkCodec.peer(link);
    int localPeer = link.u32(LinkCodec.IFLA_LINK, 0);
    if (peer != null) {
      peers.putIfAbsent(LinkCodec.index(message), peer);
    } else if (message.type() == Rtnetlink.RTM_DELLINK && names.containsKey(localPeer)) {
      staleLinks.add(localPeer); // the end that stays gets no notification of a move
    }
  }

  private void netconfChanged(NetlinkMessage message) {
    int index = message.attributes(Rtnetlink.NETCONFMSG_BYTES).u32(Rtnetlink.NETCONFA_IFINDEX, -1);
    if (index < 0) {
      forwarding.clear(); // a global switch
    } else {
      forwarding.remove(index);
    }
  }

  private void addressChanged(NetlinkMessage message) {
    int index = EntryCodec.index(message);
    Set<IpPrefix> prefixes = addressesOf(index);
    EntryCodec.decodePrefix(message)
        .ifPresent(message.type() == Rtnetlink.RTM_NEWADDR ? prefixes::add : prefixes::remove);
    staleLinks.add(index); // a new link-local address is the only sign that autoconf was enabled
  }

  private Set<IpPrefix> addressesOf(int index) {
    addressList = null;
    return addresses.computeIfAbsent(index, _ -> new LinkedHashSet<>());
  }

  private void readStaleLinks() {
    addressList = null;
    List<NetlinkMessage> found = new ArrayList<>();
    for (int index : staleLinks) {
      NetlinkMessage message = kernel.find(LinkCodec.get(index)).orElse(null);
      String name = message == null ? null : LinkCodec.name(message);
      String former = name == null ? names.remove(index) : names.put(index, name);
      if (former != null && !former.equals(name)) {
        LinkState old = links.get(former);
        if (name != null && old != null && old.kind().equals(LinkState.BRIDGE)) {
          dumpCause = "bridge-renamed"; // its ports refer to it by name
        }
        links = links.without(former);
        entries.replace(former, null);
      }
      if (message == null) {
        addresses.remove(index);
        peers.remove(index);
      } else {
        found.add(message);
      }
    }
    staleLinks.clear();
    found.forEach(message -> put(LinkCodec.decode(message, names)));
  }

  private void readAll() {
    LOG.debug("event=kernel-dump cause={}", dumpCause);
    staleLinks.clear();
    names.clear();
    forwarding.clear();
    addresses.clear();
    addressList = null;
    entries.clear();
    links = PersistentMap.empty();
    for (LinkState link : kernel.links()) {
      names.put(link.index(), link.name());
      put(link);
    }
    for (NetlinkMessage message : kernel.dumpOf("dump addresses", EntryCodec.dumpAddresses())) {
      EntryCodec.decodePrefix(message).ifPresent(addressesOf(EntryCodec.index(message))::add);
    }
    peers.keySet().retainAll(names.keySet());
    dumpCause = null;
  }

  private void put(LinkState link) {
    links =
        links.with(
            link.name(), link.withPeer(peers.computeIfAbsent(link.index(), _ -> link.peer())));
    if (withEntries && link.isTunnelPort()) {
      entries.replace(link.name(), kernel.entriesOf(link));
    }
  }

  @Override
  public void close() {
    notifications.close();
    kernel.close();
  }
}
