package io.weft.vxlan.testing;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.BridgeFdbEntry;
import io.weft.vxlan.kernel.BridgeSettings;
import io.weft.vxlan.kernel.ChangeFailure;
import io.weft.vxlan.kernel.DeviceEntries;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.KernelException.Kind;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.NeighbourTable;
import io.weft.vxlan.kernel.PortSettings;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.kernel.VethSpec;
import io.weft.vxlan.kernel.VxlanSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory, deterministic model of how the kernel handles Weft's changes. A contract test
 * checks it against the real kernel. It models one namespace; others can be registered under
 * numbers that stand for their file descriptors.
 */
public final class ModelKernel implements Kernel {

  /** Longest device name, as the kernel has it. */
  private static final int MAX_NAME_LENGTH = 15;

  private PersistentMap<String, LinkState> links = PersistentMap.empty();
  private PersistentMap<String, DeviceEntries> entries = PersistentMap.empty();
  private final Map<String, Far> farEnds = new TreeMap<>();

  private final ModelIp ip = new ModelIp();
  private final Map<String, Integer> paths = new TreeMap<>();
  private final Map<Integer, ModelKernel> namespaces = new TreeMap<>();
  private final ModelNftables nftables = new ModelNftables();
  private Consumer<KernelChange> observer = _ -> {};
  private final ModelConntrack conntrack = new ModelConntrack();
  private int lastIndex = 1;

  /** The far end of a veth pair. */
  private record Far(ModelKernel kernel, String name) {}

  /** Makes another namespace known by a number that stands for its file descriptor. */
  public void makeKnown(int namespaceFd, ModelKernel other) {
    namespaces.put(namespaceFd, other);
  }

  /** Gives a known namespace a path. */
  public void bind(String path, int namespaceFd) {
    paths.put(path, namespaceFd);
  }

  @Override
  public KernelState dump() {
    List<FdbEntry> fdb = new ArrayList<>();
    List<BridgeFdbEntry> bridgeFdb = new ArrayList<>();
    List<Neighbour> neighbours = new ArrayList<>();
    entries.forEach((device, own) -> {
      own.fdb()
          .forEach((mac, vteps) -> vteps.forEach(to -> fdb.add(new FdbEntry(device, mac, to))));
      own.bridgeFdb()
          .forEach((mac, fixed) -> bridgeFdb.add(new BridgeFdbEntry(device, mac, fixed)));
      own.neighbours().forEach((ip, mac) -> neighbours.add(new Neighbour(device, ip, mac)));
    });
    return new KernelState(links(), fdb, bridgeFdb, neighbours);
  }

  @Override
  public KernelSnapshot snapshot() {
    return new KernelSnapshot(links, entries);
  }

  @Override
  public List<LinkState> links() {
    return List.copyOf(links.values());
  }

  @Override
  public Optional<LinkState> link(String name) {
    return Optional.ofNullable(links.get(name));
  }

  @Override
  public List<InterfaceAddress> addresses() {
    return List.copyOf(ip.addresses);
  }

  @Override
  public List<Route> routes() {
    return ip.routes.values().stream().filter(route -> route.protocol() == Route.PROTOCOL).toList();
  }

  @Override
  public List<Route> routes(int table) {
    return ip.routes.values().stream().filter(route -> route.table() == table).toList();
  }

  @Override
  public List<RoutingRule> rules() {
    return List.copyOf(ip.rules);
  }

  @Override
  public Map<InetAddress, MacAddress> neighbours(LinkState link) {
    return snapshot().entriesOf(link.name()).neighbours();
  }

  @Override
  public OptionalInt sysctl(Sysctl sysctl) {
    boolean exists =
        List.of("all", "default").contains(sysctl.device()) || links.containsKey(sysctl.device());
    return exists ? OptionalInt.of(ip.get(sysctl)) : OptionalInt.empty();
  }

  @Override
  public List<NeighbourTable> neighbourTables() {
    return List.of(new NeighbourTable(false, ip.get(Sysctl.neighbourThreshold(false, 3)), 0));
  }

  @Override
  public OptionalLong namespaceId(String path) {
    Integer fd = paths.get(path);
    return fd == null ? OptionalLong.empty() : OptionalLong.of(fd);
  }

  @Override
  public Kernel enter(String path) {
    return namespace(paths.getOrDefault(path, -1));
  }

  @Override
  public List<ChangeFailure> apply(List<? extends KernelChange> changes) {
    List<ChangeFailure> failures = new ArrayList<>();
    for (KernelChange change : changes) {
      try {
        applyOne(change);
        observer.accept(change);
      } catch (KernelException refused) {
        failures.add(new ChangeFailure(change, refused));
      }
    }
    return List.copyOf(failures);
  }

  @Override
  public ModelConntrack conntrack() {
    return conntrack;
  }

  @Override
  public ModelNftables nftables() {
    return nftables;
  }

  @Override
  public void resync() {
    nftables.resync();
  }

  @Override
  public void close() {}

  /** Runs a task, and returns the changes that it applied to this namespace. */
  public List<KernelChange> changesDuring(Runnable task) {
    List<KernelChange> changes = new ArrayList<>();
    observer = changes::add;
    try {
      task.run();
    } finally {
      observer = _ -> {};
    }
    return changes;
  }

  private void applyOne(KernelChange change) {
    String device = change.device();
    switch (change) {
      case KernelChange.CreateBridge c ->
          create(device, LinkState.BRIDGE, c.mtu(), null, BridgeSettings.WEFT, "", null);
      case KernelChange.CreateVxlan c -> createDevice(c.spec());
      case KernelChange.CreateTap _ -> create(device, LinkState.TUN, 1500, null, null, "", null);
      case KernelChange.CreateVeth c -> createPair(c.spec());
      case KernelChange.DeleteLink _ -> delete(device);
      case KernelChange.SetUp c -> setUp(device, c.up());
      case KernelChange.SetMtu c -> edit(device, link -> new Draft(link).mtu(c.mtu()).done());
      case KernelChange.SetMac c -> {
        edit(device, link -> new Draft(link).mac(c.mac()).done());
        editEntries(device, DeviceEntries::withoutNeighbours);
      }
      case KernelChange.SetMaster c -> setMaster(device, c.bridge());
      case KernelChange.NoIpv6Autoconf _ ->
          edit(device, link -> new Draft(link).autoconf(false).done());
      case KernelChange.TuneBridge c -> {
        requireKind(device, LinkState.BRIDGE);
        edit(device, link -> new Draft(link).bridge(c.settings()).done());
      }
      case KernelChange.TunePort c -> {
        if (require(device).master() == null) {
          throw refused(Kind.INVALID, device + " is not a bridge's port");
        }
        edit(device, link -> new Draft(link).port(c.settings()).done());
      }
      case KernelChange.MoveToNamespace c -> move(device, c.namespaceFd());
      case KernelChange.PutAddress c -> ip.put(require(device), c.prefix());
      case KernelChange.RemoveAddress c ->
          ip.addresses.remove(new InterfaceAddress(device, c.prefix()));
      case KernelChange.PutRoute c -> ip.put(require(device), c.route());
      case KernelChange.RemoveRoute c -> ip.routes.remove(c.route().key(), c.route());
      case KernelChange.PutRule c -> ip.rules.add(c.rule());
      case KernelChange.RemoveRule c -> ip.rules.remove(c.rule());
      case KernelChange.SetSysctl c ->
          sysctl(c.sysctl()).ifPresent(_ -> ip.set(c.sysctl(), c.value()));
      case KernelChange.EnableArp _ ->
          link(device).ifPresent(link -> edit(device, _ -> new Draft(link).withArp().done()));
      case KernelChange.PutNeighbour _ -> {
        require(device);
        applyToEntries(change);
      }
      case KernelChange.ProxyNeighbour _ -> require(device);
      case KernelChange.CreateMacvlan _, KernelChange.SetAlias _ ->
          throw new UnsupportedOperationException("the model has no Docker router");
      case KernelChange.PutFdb _ -> {
        requireKind(device, LinkState.VXLAN);
        applyToEntries(change);
      }
      case KernelChange.PutBridgeFdb c -> putBridgeFdb(c);
      case KernelChange.RemoveNeighbour _,
          KernelChange.RemoveFdb _,
          KernelChange.RemoveBridgeFdb _ ->
          applyToEntries(change);
    }
  }

  private void putBridgeFdb(KernelChange.PutBridgeFdb change) {
    String bridge = require(change.device()).master();
    if (bridge == null) {
      throw refused(Kind.UNSUPPORTED, change.device() + " is not a bridge's port");
    }
    entries.forEach((port, own) -> {
      if (own.bridgeFdb().containsKey(change.mac()) && bridge.equals(require(port).master())) {
        applyToEntries(new KernelChange.RemoveBridgeFdb(port, change.mac()));
      }
    });
    applyToEntries(change);
  }

  private void applyToEntries(KernelChange change) {
    editEntries(change.device(), own -> own.after(change));
  }

  private void editEntries(String device, UnaryOperator<DeviceEntries> change) {
    DeviceEntries edited = change.apply(entries.getOrDefault(device, DeviceEntries.NONE));
    entries = entries.with(device, edited.equals(DeviceEntries.NONE) ? null : edited);
  }

  private LinkState require(String device) {
    LinkState link = links.get(device);
    if (link == null) {
      throw refused(Kind.NOT_FOUND, "there is no device " + device);
    }
    return link;
  }

  private void requireKind(String device, String kind) {
    if (!require(device).kind().equals(kind)) {
      throw refused(Kind.UNSUPPORTED, device + " is no " + kind);
    }
  }

  private static KernelException refused(Kind kind, String message) {
    return new KernelException(kind, message);
  }

  private void edit(String device, UnaryOperator<LinkState> change) {
    links = links.with(device, change.apply(require(device)));
  }

  private void create(
      String name,
      String kind,
      int mtu,
      @Nullable VxlanSpec vxlan,
      @Nullable BridgeSettings bridge,
      String alias,
      @Nullable MacAddress mac) {
    checkName(name);
    lastIndex++;
    MacAddress made = mac != null ? mac : new MacAddress(0x0200_0000_0000L + lastIndex);
    links =
        links.with(
            name,
            new LinkState(
                lastIndex,
                name,
                kind,
                mtu,
                made,
                false,
                !DeviceNames.isPort(name),
                null,
                true,
                alias,
                vxlan == null ? null : vxlan.settings(),
                bridge,
                null,
                null));
  }

  private void checkName(String name) {
    if (links.containsKey(name)) {
      throw refused(Kind.EXISTS, "there is already a device " + name);
    }
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw refused(Kind.INVALID, "'" + name + "' is no device name");
    }
  }

  private void createDevice(VxlanSpec spec) {
    for (LinkState other : links.values()) {
      if (other.vxlan() != null
          && other.vxlan().vni() == spec.vni()
          && other.vxlan().port() == spec.port()) {
        throw refused(Kind.EXISTS, "VNI " + spec.vni() + " is in use by " + other.name());
      }
    }
    create(spec.name(), LinkState.VXLAN, spec.mtu(), spec, null, "", null);
  }

  private void createPair(VethSpec spec) {
    ModelKernel other = this;
    if (spec.peerNamespaceFd() != VethSpec.SAME_NAMESPACE) {
      other = namespace(spec.peerNamespaceFd());
    }
    checkName(spec.name());
    other.create(spec.peerName(), LinkState.VETH, spec.mtu(), null, null, "", spec.peerMac());
    create(spec.name(), LinkState.VETH, spec.mtu(), null, null, spec.alias(), null);
    farEnds.put(spec.name(), new Far(other, spec.peerName()));
    other.farEnds.put(spec.peerName(), new Far(this, spec.name()));
    if (!other.equals(this)) {
      var peer = new LinkState.Peer(other.lastIndex, spec.peerNamespaceFd());
      edit(spec.name(), link -> link.withPeer(peer));
    }
  }

  private ModelKernel namespace(int fd) {
    ModelKernel other = namespaces.get(fd);
    if (other == null) {
      throw refused(Kind.INVALID, fd + " is no namespace");
    }
    return other;
  }

  private void delete(String device) {
    if (!links.containsKey(device)) {
      return;
    }
    links = links.without(device);
    dropEntries(device);
    for (LinkState link : links()) {
      if (device.equals(link.master())) {
        setMaster(link.name(), null);
      }
    }
    Far far = farEnds.remove(device);
    if (far != null) {
      far.kernel().farEnds.remove(far.name());
      far.kernel().delete(far.name());
    }
  }

  private void dropEntries(String device) {
    entries = entries.without(device);
    ip.deleted(device);
  }

  private void setUp(String device, boolean up) {
    edit(device, link -> new Draft(link).up(up).done());
    if (!up) {
      // Going down empties the neighbour table, also of what is permanent; the zero MAC's and the
      // stations' forwarding entries stay.
      editEntries(device, DeviceEntries::withoutNeighbours);
      ip.down(device);
    }
  }

  private void setMaster(String device, @Nullable String bridge) {
    LinkState link = require(device);
    if (bridge != null) {
      requireKind(bridge, LinkState.BRIDGE);
      if (bridge.equals(link.master())) {
        return;
      }
    }
    editEntries(device, DeviceEntries::withoutBridgeFdb);
    PortSettings port = bridge == null ? null : new PortSettings(true, true);
    links = links.with(device, new Draft(link).master(bridge).port(port).done());
  }

  private void move(String device, int fd) {
    ModelKernel other = namespace(fd);
    LinkState link = require(device);
    if (other.links.containsKey(device)) {
      throw refused(Kind.EXISTS, "there is already a device " + device);
    }
    links = links.without(device);
    dropEntries(device);
    other.lastIndex = Math.max(other.lastIndex, link.index());
    other.links =
        other.links.with(
            device, new Draft(link).up(false).master(null).port(null).autoconf(true).done());
    Far far = farEnds.remove(device);
    if (far != null) {
      other.farEnds.put(device, far);
      far.kernel().farEnds.put(far.name(), new Far(other, device));
    }
  }
}
