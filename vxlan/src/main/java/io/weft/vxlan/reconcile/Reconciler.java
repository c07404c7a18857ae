package io.weft.vxlan.reconcile;

import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.kernel.BridgeSettings;
import io.weft.vxlan.kernel.ChangeFailure;
import io.weft.vxlan.kernel.DeviceEntries;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.PortSettings;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.kernel.VxlanSettings;
import io.weft.vxlan.kernel.VxlanSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * Brings a host's bridges, VXLAN devices, forwarding entries and neighbours to what is desired.
 *
 * <p>The plan is a pure function of what is desired and what was dumped; the second plan after a
 * success is empty (INV-NET-3). A device is Weft's when it has one of the names of {@link
 * DeviceNames} and is of the right kind; a device of such a name and another kind is a conflict,
 * and stays as it is. Foreign ports of Weft's bridges stay too.
 *
 * <p>Order: first what is no longer desired goes (VXLAN device, then bridge); then for each network
 * bridge, VXLAN device, TAP ports, endpoints' ports; then neighbours before forwarding entries for
 * what is new, and forwarding entries before neighbours for what is stale. Endpoints' devices are
 * made and unmade by attaching and detaching; here they only become ports, or are freed when they
 * are no longer desired, so that no endpoint sees a network that it is not in.
 */
public final class Reconciler {

  private final int vxlanPort;
  private final boolean dontFragment;
  private final TapLayout taps;

  /**
   * Creates a reconciler without TAP ports.
   *
   * @param vxlanPort UDP port of all VXLAN devices
   * @param dontFragment whether outer IPv4 headers have DF set
   */
  public Reconciler(int vxlanPort, boolean dontFragment) {
    this(vxlanPort, dontFragment, TapLayout.NONE);
  }

  /** Creates a reconciler that sends known unicast through TAP ports. */
  public Reconciler(int vxlanPort, boolean dontFragment, TapLayout taps) {
    this.taps = taps;
    this.vxlanPort = vxlanPort;
    this.dontFragment = dontFragment;
  }

  /**
   * Dumps, plans and applies. Every change is tried, also after one has failed.
   *
   * @throws KernelException when the kernel does not answer at all
   */
  public ReconcileReport reconcile(Kernel kernel, VxlanFactory factory, DesiredState desired) {
    ReconcilePlan plan = plan(desired, kernel.snapshot());
    return new ReconcileReport(plan, apply(kernel, factory, plan), List.of());
  }

  static List<ChangeFailure> apply(Kernel kernel, VxlanFactory factory, ReconcilePlan plan) {
    List<ChangeFailure> failures = new ArrayList<>();
    List<KernelChange> run = new ArrayList<>();
    for (KernelChange change : plan.changes()) {
      Runnable creation =
          switch (change) {
            case KernelChange.CreateVxlan vxlan -> () -> factory.create(kernel, vxlan.spec());
            case KernelChange.CreateTap tap -> () -> factory.createTap(kernel, tap);
            default -> null;
          };
      if (creation != null) {
        failures.addAll(kernel.apply(run));
        run.clear();
        try {
          creation.run();
        } catch (KernelException refused) {
          failures.add(new ChangeFailure(change, refused));
        }
      } else {
        run.add(change);
      }
    }
    failures.addAll(kernel.apply(run));
    List<KernelChange> detours = TunnelPorts.detours(failures);
    if (!detours.isEmpty()) {
      failures.addAll(kernel.apply(detours));
    }
    return failures;
  }

  /** Computes the changes that bring a kernel dump to the desired state. */
  public ReconcilePlan plan(DesiredState desired, KernelState actual) {
    return plan(desired, KernelSnapshot.of(actual));
  }

  /** Computes the changes that bring a kernel snapshot to the desired state. */
  public ReconcilePlan plan(DesiredState desired, KernelSnapshot actual) {
    return plan(desired, actual, DirtySet.everything(desired, actual), new DirtySet());
  }

  /** Compares each network's devices, and whatever else is dirty. */
  ReconcilePlan plan(
      DesiredState desired, KernelSnapshot actual, DirtySet dirty, DirtySet unresolved) {
    List<KernelChange> changes = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    List<Conflict> conflicts = new ArrayList<>();
    removeUndesired(
        desired,
        TunnelPorts.existing(actual, DeviceNames.VXLAN),
        dirty.links.stream().map(actual.links()::get).filter(Objects::nonNull).toList(),
        changes);
    for (DesiredNetwork network : desired.networks()) {
      TunnelPorts tunnel = new TunnelPorts(network, taps);
      if (conflict(network.bridgeName(), LinkState.BRIDGE, actual, conflicts)
          || conflict(network.vxlanName(), LinkState.VXLAN, actual, conflicts)) {
        unresolved.networks.add(network.vni());
        continue;
      }
      if (tunnel.taps.stream().anyMatch(tap -> conflict(tap, LinkState.TUN, actual, conflicts))) {
        tunnel.taps.clear();
      }
      int before = changes.size();
      bridge(network, actual, changes);
      boolean learning = learns(desired, network, actual);
      DeviceEntries kept = vxlan(desired, network, learning, actual, changes);
      tunnel.plan(actual, kept, changes);
      boolean whole = changes.size() > before || dirty.networks.contains(network.vni());
      ports(
          desired,
          network,
          whole ? network.portsByDevice().keySet() : dirty.links,
          actual,
          changes,
          missing);
      EntryPlan entries = new EntryPlan(network, learning, kept, tunnel, desired, unresolved);
      changes.addAll(whole ? entries.compareAll() : entries.compare(dirty));
    }
    return new ReconcilePlan(changes, missing, conflicts);
  }

  private static boolean conflict(
      String name, String kind, KernelSnapshot actual, List<Conflict> conflicts) {
    LinkState link = actual.links().get(name);
    if (link == null || link.kind().equals(kind)) {
      return false;
    }
    String what = link.kind().isEmpty() ? "device without a kind" : "device of kind " + link.kind();
    conflicts.add(
        new Conflict(
            name,
            "device %s is a %s, not Weft's %s: rename or delete it, and the network will come up"
                .formatted(name, what, kind)));
    return true;
  }

  private static void removeUndesired(
      DesiredState desired,
      List<LinkState> taps,
      List<LinkState> links,
      List<KernelChange> changes) {
    Set<Integer> vnis = new HashSet<>();
    desired.networks().forEach(network -> vnis.add(network.vni()));
    Set<String> vxlans = new TreeSet<>();
    Set<String> bridges = new TreeSet<>();
    for (LinkState link : links) {
      String name = link.name();
      if (link.kind().equals(LinkState.VXLAN) && stale(DeviceNames.vniOfVxlan(name), vnis)) {
        vxlans.add(name);
      } else if (link.kind().equals(LinkState.BRIDGE)
          && stale(DeviceNames.vniOfBridge(name), vnis)) {
        bridges.add(name);
      }
    }
    for (LinkState tap : taps) {
      if (stale(DeviceNames.vniOfTap(tap.name()), vnis)) {
        changes.add(new KernelChange.DeleteLink(tap.name()));
      }
    }
    vxlans.forEach(name -> changes.add(new KernelChange.DeleteLink(name)));
    for (LinkState link : links) {
      String master = link.master();
      if (master != null
          && isEndpointDevice(link)
          && desired.networks().stream().noneMatch(n -> n.portsByDevice().containsKey(link.name()))
          && DeviceNames.vniOfBridge(master).isPresent()) {
        changes.add(new KernelChange.SetMaster(link.name(), null));
      }
    }
    bridges.forEach(name -> changes.add(new KernelChange.DeleteLink(name)));
  }

  private static boolean stale(OptionalInt vni, Set<Integer> desired) {
    return vni.isPresent() && !desired.contains(vni.getAsInt());
  }

  private static boolean isEndpointDevice(LinkState link) {
    return DeviceNames.isPort(link.name()) && link.kind().equals(LinkState.VETH);
  }

  private static void bridge(
      DesiredNetwork network, KernelSnapshot actual, List<KernelChange> changes) {
    String name = network.bridgeName();
    LinkState link = actual.links().get(name);
    if (link == null) {
      changes.add(new KernelChange.CreateBridge(name, network.mtu()));
      changes.add(new KernelChange.NoIpv6Autoconf(name));
      // Set once more after its creation: only then does the bridge keep it whatever its ports
      // have.
      changes.add(new KernelChange.SetMtu(name, network.mtu()));
      changes.add(new KernelChange.SetUp(name, true));
      return;
    }
    // Policy and services decide on br_netfilter.
    BridgeSettings settings = BridgeSettings.withNetfilter(link.hasNetfilter());
    if (!settings.equals(link.bridge())) {
      changes.add(new KernelChange.TuneBridge(name, settings));
    }
    common(link, network.mtu(), changes);
    if (!link.up()) {
      changes.add(new KernelChange.SetUp(name, true));
    }
  }

  private static void common(LinkState link, int mtu, List<KernelChange> changes) {
    if (link.ipv6Autoconf()) {
      changes.add(new KernelChange.NoIpv6Autoconf(link.name()));
    }
    if (link.mtu() != mtu) {
      changes.add(new KernelChange.SetMtu(link.name(), mtu));
    }
  }

  /**
   * Whether the VXLAN device should learn MACs. After a restart, the endpoint that needs learning
   * may not be known yet (INV-NET-4).
   */
  private static boolean learns(
      DesiredState desired, DesiredNetwork network, KernelSnapshot actual) {
    LinkState link = actual.links().get(network.vxlanName());
    VxlanSettings settings = link == null ? null : link.vxlan();
    return network.floodAndLearn()
        || (settings != null && !settings.proxy() && !desired.settled().equals(Settled.ALL));
  }

  /** Plans the VXLAN device, and returns the entries that survive its changes. */
  private DeviceEntries vxlan(
      DesiredState desired,
      DesiredNetwork network,
      boolean learning,
      KernelSnapshot actual,
      List<KernelChange> changes) {
    VxlanSpec spec =
        new VxlanSpec(
            network.vxlanName(),
            network.vni(),
            desired.localVtep(),
            vxlanPort,
            network.mtu(),
            dontFragment,
            learning);
    // Remote MACs are programmed (INV-NET-2), so normally nothing is learned or flooded.
    // Isolation keeps a frame from one peer from leaving for another by a TAP port.
    PortSettings port = new PortSettings(learning, learning).withIsolation(taps.queues() > 0);
    LinkState link = actual.links().get(spec.name());
    if (link != null && !spec.settings().equals(link.vxlan())) {
      changes.add(new KernelChange.DeleteLink(spec.name()));
      link = null;
    }
    if (link == null) {
      changes.add(new KernelChange.CreateVxlan(spec));
      changes.add(new KernelChange.NoIpv6Autoconf(spec.name()));
      attachVxlan(network, port, changes);
      changes.add(new KernelChange.SetUp(spec.name(), true));
      return DeviceEntries.NONE;
    }
    common(link, network.mtu(), changes);
    DeviceEntries entries = actual.entriesOf(spec.name());
    if (!network.bridgeName().equals(link.master())) {
      entries = entries.withoutBridgeFdb();
      attachVxlan(network, port, changes);
    } else if (!port.equals(link.port())) {
      changes.add(new KernelChange.TunePort(link.name(), port));
    }
    if (!link.up()) {
      changes.add(new KernelChange.SetUp(spec.name(), true));
    }
    return entries;
  }

  private static void attachVxlan(
      DesiredNetwork network, PortSettings port, List<KernelChange> changes) {
    changes.add(new KernelChange.SetMaster(network.vxlanName(), network.bridgeName()));
    changes.add(new KernelChange.TunePort(network.vxlanName(), port));
  }

  private static void ports(
      DesiredState desired,
      DesiredNetwork network,
      Set<String> devices,
      KernelSnapshot actual,
      List<KernelChange> changes,
      List<String> missing) {
    for (String device : devices) {
      if (!network.portsByDevice().containsKey(device)) {
        continue;
      }
      LinkState link = actual.links().get(device);
      if (link == null || !isEndpointDevice(link)) {
        missing.add(device);
        continue;
      }
      common(link, network.mtu(), changes);
      PortSettings port = link.port();
      if (!Objects.equals(link.master(), network.bridgeName())) {
        changes.add(new KernelChange.SetMaster(link.name(), network.bridgeName()));
        port = null;
      }
      boolean actualHairpin = port != null && port.hairpin();
      boolean hairpin = desired.hairpin(network) || (actualHairpin && desired.services().isEmpty());
      if (hairpin != actualHairpin) {
        changes.add(
            new KernelChange.TunePort(link.name(), new PortSettings(true, true, hairpin, false)));
      }
      if (!link.up()) {
        changes.add(new KernelChange.SetUp(link.name(), true));
      }
    }
  }
}
