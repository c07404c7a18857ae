package io.weft.vxlan.kernel;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.LinuxConntrack;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.MalformedMessageException;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Nftables;
import io.weft.vxlan.desired.DeviceNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Configures the kernel over rtnetlink. It acts on the network namespace in which it was opened,
 * whichever thread uses it.
 */
public final class LinuxKernel implements Kernel {

  private final NetlinkSocket socket;
  private final LinuxNftables nftables;
  private final LinuxConntrack conntrack;

  private LinuxKernel(boolean watching) {
    socket = attempt("open a netlink socket", () -> NetlinkSocket.open(Netlink.PROTOCOL_ROUTE));
    conntrack = new LinuxConntrack(socket::runInNamespace);
    nftables = new LinuxNftables(socket::runInNamespace, watching);
  }

  /**
   * Opens an rtnetlink connection in the calling thread's namespace.
   *
   * @throws KernelException when there is no netlink
   */
  public static LinuxKernel open() {
    return new LinuxKernel(true);
  }

  /**
   * Opens an rtnetlink connection in the given namespace, which may be closed afterwards.
   *
   * @throws KernelException when there is no netlink
   */
  public static LinuxKernel open(NetworkNamespace namespace) {
    return namespace.visit(LinuxKernel::open);
  }

  @Override
  public KernelState dump() {
    List<NetlinkMessage> found = dumpOf("dump the devices", LinkCodec.dump());
    Map<Integer, String> names = names(found);
    List<NetlinkMessage> forwarding =
        dumpOf("dump forwarding entries", EntryCodec.dumpNeighbours(Rtnetlink.AF_BRIDGE));
    List<NetlinkMessage> neighbours =
        dumpOf("dump neighbours", EntryCodec.dumpNeighbours(Rtnetlink.AF_UNSPEC));
    return new KernelState(
        decode(found, message -> Optional.of(LinkCodec.decode(message, names))),
        decode(forwarding, message -> EntryCodec.decodeFdb(message, names)),
        decode(forwarding, message -> EntryCodec.decodeBridgeFdb(message, names)),
        decode(neighbours, message -> EntryCodec.decodeNeighbour(message, names)));
  }

  @Override
  public List<LinkState> links() {
    List<NetlinkMessage> found = dumpOf("dump the devices", LinkCodec.dump());
    Map<Integer, String> names = names(found);
    return decode(found, message -> Optional.of(LinkCodec.decode(message, names)));
  }

  @Override
  public Optional<LinkState> link(String name) {
    if (name.isEmpty() || name.length() > DeviceNames.MAX_LENGTH) {
      return Optional.empty();
    }
    return find(LinkCodec.get(name)).map(link -> link.read(this::withMaster));
  }

  /** The device with that index. */
  public Optional<LinkState> link(int index) {
    return find(LinkCodec.get(index)).map(link -> link.read(this::withMaster));
  }

  private LinkState withMaster(NetlinkMessage link) {
    int master = LinkCodec.master(link);
    Optional<NetlinkMessage> bridge = master == 0 ? Optional.empty() : find(LinkCodec.get(master));
    return LinkCodec.decode(link, names(bridge.stream().toList()));
  }

  Optional<NetlinkMessage> find(MessageWriter request) {
    return attempt(
        "read a device",
        () -> {
          try {
            return Optional.of(socket.get(request));
          } catch (NetlinkException refused) {
            if (absent(refused)) {
              return Optional.empty();
            }
            throw refused;
          }
        });
  }

  /**
   * Dumps one device's entries. Filters in the kernel: an unfiltered dump walks a bridge's FDB once
   * for each port.
   */
  public DeviceEntries entriesOf(LinkState link) {
    Map<Integer, String> names = Map.of(link.index(), link.name());
    DeviceEntries entries = DeviceEntries.NONE;
    List<NetlinkMessage> forwarding =
        dumpOf("dump forwarding entries", EntryCodec.dumpFdb(link.index()));
    for (FdbEntry entry : decode(forwarding, m -> EntryCodec.decodeFdb(m, names))) {
      entries = entries.withFdb(entry, true);
    }
    for (BridgeFdbEntry entry : decode(forwarding, m -> EntryCodec.decodeBridgeFdb(m, names))) {
      entries = entries.withBridgeFdb(entry.mac(), entry.fixed());
    }
    return withNeighbours(entries, link);
  }

  @Override
  public Map<InetAddress, MacAddress> neighbours(LinkState link) {
    return withNeighbours(DeviceEntries.NONE, link).neighbours();
  }

  private DeviceEntries withNeighbours(DeviceEntries entries, LinkState link) {
    Map<Integer, String> names = Map.of(link.index(), link.name());
    MessageWriter request =
        EntryCodec.dumpNeighbours(Rtnetlink.AF_UNSPEC)
            .attributeU32(Rtnetlink.NDA_IFINDEX, link.index());
    for (Neighbour entry :
        decode(dumpOf("dump neighbours", request), m -> EntryCodec.decodeNeighbour(m, names))) {
      entries = entries.withNeighbour(entry.ip(), entry.mac());
    }
    return entries;
  }

  @Override
  public List<InterfaceAddress> addresses() {
    Map<Integer, String> names = names(dumpOf("dump the devices", LinkCodec.dump()));
    return decode(
        dumpOf("dump addresses", EntryCodec.dumpAddresses()),
        message -> EntryCodec.decodeAddress(message, names));
  }

  @Override
  public List<Route> routes() {
    return dumpRoutes(0, Route.PROTOCOL).stream()
        .filter(r -> r.protocol() == Route.PROTOCOL)
        .toList();
  }

  @Override
  public List<Route> routes(int table) {
    // Without policy routing, the kernel substitutes the main table.
    return dumpRoutes(table, 0).stream().filter(route -> route.table() == table).toList();
  }

  /** Dumps routes with a filter in the kernel, since a router's main table may not fit the heap. */
  private List<Route> dumpRoutes(int table, int protocol) {
    List<NetlinkMessage> found = new ArrayList<>();
    socket.setStrict(true);
    try {
      found.addAll(dumpRouting(RouteCodec.dumpRoutes(Rtnetlink.AF_INET, table, protocol)));
      found.addAll(dumpRouting(RouteCodec.dumpRoutes(Rtnetlink.AF_INET6, table, protocol)));
    } finally {
      socket.setStrict(false);
    }
    Map<Integer, Optional<String>> names = new HashMap<>();
    return decode(
        found, m -> RouteCodec.decodeRoute(m, index -> names.computeIfAbsent(index, this::nameOf)));
  }

  @Override
  public List<RoutingRule> rules() {
    return decode(dumpRouting(RouteCodec.dumpRules()), RouteCodec::decodeRule);
  }

  /**
   * Dumps routes or rules up to a size limit, because an endpoint can add any number in its own
   * namespace.
   */
  private List<NetlinkMessage> dumpRouting(MessageWriter request) {
    try {
      return socket.dump(request, RouteTables.MAX_DUMP_BYTES);
    } catch (NetlinkException e) {
      if (absent(e) || kind(e.errno()) == KernelException.Kind.UNSUPPORTED) {
        return List.of();
      }
      throw failure("dump routes and rules", e);
    }
  }

  private Optional<String> nameOf(int index) {
    return find(LinkCodec.get(index)).map(LinkCodec::name);
  }

  @Override
  public OptionalInt sysctl(Sysctl sysctl) {
    OptionalInt[] value = {OptionalInt.empty()};
    socket.runInNamespace(() -> value[0] = sysctl.read());
    return value[0];
  }

  @Override
  public List<NeighbourTable> neighbourTables() {
    return NeighbourTable.read();
  }

  @Override
  public OptionalLong namespaceId(String path) {
    try {
      return OptionalLong.of((Long) Files.getAttribute(Path.of(path), "unix:ino"));
    } catch (IOException | InvalidPathException _) {
      return OptionalLong.empty();
    }
  }

  @Override
  public Kernel enter(String path) {
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(path))) {
      return namespace.visit(() -> new LinuxKernel(false));
    }
  }

  List<NetlinkMessage> dumpOf(String doing, MessageWriter request) {
    return attempt(doing, () -> socket.dump(request));
  }

  private static Map<Integer, String> names(List<NetlinkMessage> links) {
    Map<Integer, String> names = HashMap.newHashMap(links.size());
    return attempt(
        "read the devices' names",
        () -> {
          links.forEach(link -> names.put(link.read(LinkCodec::index), link.read(LinkCodec::name)));
          return names;
        });
  }

  private static <T> List<T> decode(
      List<NetlinkMessage> messages, Function<NetlinkMessage, Optional<T>> decoder) {
    LinkedHashSet<T> found = new LinkedHashSet<>();
    return attempt(
        "decode the kernel's response",
        () -> {
          messages.forEach(message -> message.read(decoder).ifPresent(found::add));
          return List.copyOf(found);
        });
  }

  @Override
  public List<ChangeFailure> apply(List<? extends KernelChange> changes) {
    return attempt("change the network", () -> new ChangeBatch(socket).apply(changes));
  }

  @Override
  public Conntrack conntrack() {
    return conntrack;
  }

  @Override
  public Nftables nftables() {
    return nftables;
  }

  @Override
  public void resync() {
    nftables.resync();
  }

  @Override
  public void close() {
    nftables.close();
    conntrack.close();
    socket.close();
  }

  private static <T> T attempt(String doing, Supplier<T> work) {
    try {
      return work.get();
    } catch (NetlinkException e) {
      throw failure(doing, e);
    } catch (LibcException e) {
      throw new KernelException(kind(e.errno()), "cannot " + doing + ": " + e.getMessage(), e);
    } catch (MalformedMessageException e) {
      throw new KernelException(
          KernelException.Kind.OTHER, "cannot " + doing + ": " + e.getMessage(), e);
    }
  }

  static KernelException failure(String doing, NetlinkException cause) {
    KernelException.Kind kind = kind(cause.errno());
    String remedy =
        kind == KernelException.Kind.NOT_PERMITTED
            ? "; CAP_NET_ADMIN in this network namespace is needed"
            : "";
    return new KernelException(kind, "cannot " + doing + ": " + cause.getMessage() + remedy, cause);
  }

  private static KernelException.Kind kind(int errno) {
    return switch (errno) {
      case Errno.ENODEV, Errno.ENOENT, Errno.ESRCH, Errno.ENXIO, Errno.EADDRNOTAVAIL ->
          KernelException.Kind.NOT_FOUND;
      case Errno.EEXIST -> KernelException.Kind.EXISTS;
      case Errno.EPERM, Errno.EACCES -> KernelException.Kind.NOT_PERMITTED;
      case Errno.EBUSY, Errno.EADDRINUSE -> KernelException.Kind.BUSY;
      case Errno.EOPNOTSUPP, Errno.ENOSYS, Errno.EPROTONOSUPPORT, Errno.EAFNOSUPPORT ->
          KernelException.Kind.UNSUPPORTED;
      case Errno.EINVAL, Errno.ERANGE -> KernelException.Kind.INVALID;
      default -> KernelException.Kind.OTHER;
    };
  }

  /** Whether an error means that the object to remove does not exist. */
  static boolean absent(NetlinkException refused) {
    return kind(refused.errno()) == KernelException.Kind.NOT_FOUND;
  }
}
