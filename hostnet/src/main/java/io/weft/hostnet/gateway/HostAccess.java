package io.weft.hostnet.gateway;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.HeldTable;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.attach.WiringException;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RoutedEndpoint;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the host's NAT, filter and forwarding settings in line with its gateways, gateway links and
 * exposed networks. It reads the last two from the kernel, so the settings survive a restart of the
 * agent and go with their last user. Call it from one thread, in the host's network namespace.
 */
public final class HostAccess implements Manager {
  private static final String TABLE = "weft-access";

  private final Kernel host;
  private final int vxlanPort;
  private final ForwardingState state;
  private final Forwarding forwarding;
  private final HeldTable table;
  private final SetContents clients = new SetContents();
  private PersistentMap<String, RoutedEndpoint> endpoints = PersistentMap.empty();
  private PersistentMap<String, LinkState> swept = PersistentMap.empty();
  private HostLinks known = new HostLinks(swept, List.of());

  /** The planned gateways; null before the first plan, while the previous agent's are unknown. */
  private @Nullable List<GatewayRules> gateways;

  private List<GatewayRules> guarded = List.of();
  private boolean inForce;

  /** Whether an exposed interface may have got its addresses since the rules were written. */
  private boolean exposing;

  /** The VNIs in which an ingress policy selects the exposed host. */
  private Set<Integer> selected = Set.of();

  /** Whether reconciliation can be skipped, because nothing is in use or needs cleanup. */
  private boolean idle;

  /** Manages rules that a firewall flush removes. */
  public HostAccess(Kernel host, int vxlanPort, ForwardingState state) {
    this(host, vxlanPort, state, TableHolder.NONE);
  }

  public HostAccess(Kernel host, int vxlanPort, ForwardingState state, TableHolder holder) {
    this.host = host;
    this.vxlanPort = vxlanPort;
    this.state = state;
    forwarding = new Forwarding(host, state);
    table = new HeldTable(host.nftables(), Table.inet(TABLE)).heldBy(holder);
  }

  @Override
  public String name() {
    return "access";
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    List<GatewayRules> before = gateways;
    gateways = gatewaysOf(desired);
    idle &= gateways.isEmpty();
    Set<Integer> wasSelected = selected;
    selected = selectedIn(desired);
    boolean sameClients = !trackClients(desired.published()) && selected.equals(wasSelected);
    // The uplink guard drops the traffic of whoever enabled forwarding, so that cannot wait.
    boolean current =
        depth == ReconcileDepth.CHANGES
            && !exposing
            && sameClients
            && gateways.equals(before)
            && !forwarding.superseded();
    exposing = false;
    return current ? ApplyReport.UNCHANGED : reconcile();
  }

  /**
   * A manager to run before the previous agent's owned tables go. If the firewall was flushed while
   * no agent ran, it writes the plain copy for the devices that exist, and changes nothing else.
   */
  public Manager restorer() {
    return new Manager() {
      @Override
      public String name() {
        return "access-restore";
      }

      @Override
      public boolean critical() {
        return false;
      }

      @Override
      public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
        if (table.onlyInherited()) {
          trackClients(desired.published());
          HostLinks links = known.update(host.snapshot().links(), host.addresses());
          AccessRules rules = rules(links, state.load().orElse(List.of()), gatewaysOf(desired));
          table.apply(rules, rules::fill, clients);
        }
        return ApplyReport.UNCHANGED;
      }
    };
  }

  private Set<Integer> selectedIn(DesiredState desired) {
    return desired.policy().networks().stream()
        .filter(network ->
            !network.policies().isEmpty()
                && host.snapshot().links().containsKey(DeviceNames.exposed(network.vni())))
        .filter(network ->
            network.ports().values().stream()
                .anyMatch(port ->
                    port.port().workload().kind() == LocalWorkload.Kind.HOST
                        && network.filtersPublished(port)))
        .map(FilterNetwork::vni)
        .collect(Collectors.toSet());
  }

  /** Returns whether the endpoints with their own outbound access may have changed. */
  private boolean trackClients(PersistentMap<String, RoutedEndpoint> next) {
    List<SetElement> added = new ArrayList<>();
    List<SetElement> removed = new ArrayList<>();
    next.diff(
        endpoints,
        (_, old, now) -> {
          added.addAll(clientElements(now));
          removed.addAll(clientElements(old));
        });
    endpoints = next;
    added.forEach(clients::add);
    removed.forEach(clients::remove);
    return !added.equals(removed);
  }

  private static List<SetElement> clientElements(@Nullable RoutedEndpoint endpoint) {
    if (endpoint == null || !endpoint.outbound()) {
      return List.of();
    }
    List<SetElement> elements = new ArrayList<>();
    for (InetAddress ip : endpoint.addresses()) {
      boolean ipv6 = ip instanceof Inet6Address;
      elements.add(SetElement.of(GatewayRules.clients(ipv6).name(), ip.getAddress()));
      if (!endpoint.nat().has(ipv6)) {
        elements.add(SetElement.of(GatewayRules.untranslated(ipv6).name(), ip.getAddress()));
      }
    }
    return Collections.unmodifiableList(elements);
  }

  /** The gateways whose rules are in force. Only their bridges may be opened to the host. */
  List<GatewayRules> guarded() {
    return guarded;
  }

  /** Whether its table guards the host's gateway links and exposed interfaces. */
  boolean inForce() {
    return inForce;
  }

  HostLinks links() {
    return known;
  }

  /** Whether this host can route IPv6 without Weft changing its global settings. */
  public static boolean canRouteIpv6() {
    return Forwarding.supportsIpv6();
  }

  /** Gives an attached endpoint a default route. After a failure, detach the endpoint. */
  public void addDefaultRoute(String endpointId, Path netns, int mtu, boolean ipv6) {
    idle = false;
    GatewayLink.create(host, endpointId, netns, mtu, ipv6);
    configure();
    host.change(new KernelChange.SetUp(DeviceNames.gateway(endpointId), true));
  }

  /** Guards the host's new interface on a network, before it gets these addresses. */
  public void prepareExposed(List<IpPrefix> addresses) {
    for (InterfaceAddress own : host.addresses()) {
      if (DeviceNames.vniOfBridge(own.device()).isEmpty()
          && addresses.stream().anyMatch(own.prefix()::overlaps)) {
        throw new WiringException(
            WiringException.Kind.INVALID,
            "the network overlaps %s on the host's %s; use a network with another subnet"
                .formatted(own.prefix(), own.device()));
      }
    }
    idle = false;
    exposing = true;
    configure();
  }

  /** Repairs what others have changed, and removes what is no longer used. */
  public ApplyReport reconcile() {
    if (idle || gateways == null) {
      return ApplyReport.UNCHANGED;
    }
    try {
      return configure();
    } catch (RuntimeException e) {
      return ApplyReport.UNCHANGED.and(
          gateways.isEmpty()
              ? List.of(new ApplyFailure(null, "cannot configure host access: " + e.getMessage()))
              : gateways.stream().map(rules -> rules.failure(e)).toList());
    }
  }

  private ApplyReport configure() {
    List<GatewayRules> routed = gateways;
    if (routed == null) {
      return ApplyReport.UNCHANGED;
    }
    guarded = List.of();
    inForce = false;
    HostLinks links = readWithoutOrphans();
    GatewayBridges.removeStale(host, routed, links);
    boolean forwards = !links.gateways().isEmpty() || !routed.isEmpty();
    if (!forwards) {
      state.accept(false, List.of(), false); // before the state file goes
    }
    List<Boolean> families = families(links, routed);
    List<Sysctl> owned =
        forwarding.claim(forwards ? neededForwarding(links, families) : List.of(), forwards);
    if (!forwards && links.exposed().isEmpty()) {
      table.remove();
      idle = true;
      return ApplyReport.UNCHANGED;
    }
    List<String> repaired = new ArrayList<>();
    AccessRules rules = rules(links, owned, routed);
    if (table.apply(rules, rules::fill, clients)) {
      repaired.add("the table " + TABLE + " was changed or removed");
    }
    guarded = routed;
    inForce = true;
    owned.forEach(sysctl -> host.ensure(sysctl, 1));
    List<String> own = new ArrayList<>();
    links.gateways().forEach(link -> own.add(link.name()));
    routed.forEach(bridge -> own.add(DeviceNames.bridge(bridge.vni())));
    forwarding.enableOnGateways(own, families);
    links.exposed().forEach(this::configureExposed);
    ApplyReport accepted =
        state.accept(
            !links.gateways().isEmpty(),
            routed.stream().flatMap(bridge -> bridge.gateway().subnets().stream()).toList(),
            rules.untranslated());
    repaired.addAll(accepted.damage());
    return ApplyReport.repaired(repaired).and(accepted.failures());
  }

  /** Deletes the gateway links of detached endpoints. */
  private HostLinks readWithoutOrphans() {
    PersistentMap<String, LinkState> now = host.snapshot().links();
    now.diff(
        swept,
        (name, _, _) -> {
          String gateway =
              DeviceNames.isPort(name)
                  ? DeviceNames.gateway(name.substring(DeviceNames.PORT.length()))
                  : name;
          LinkState link = now.get(gateway);
          if (link != null
              && HostLinks.isGateway(link)
              && host.link(DeviceNames.portOfGateway(gateway)).isEmpty()) {
            host.change(new KernelChange.DeleteLink(gateway));
          }
        });
    swept = now;
    known = known.update(host.snapshot().links(), host.addresses());
    return known;
  }

  private List<GatewayRules> gatewaysOf(DesiredState desired) {
    List<GatewayRules> found = new ArrayList<>();
    for (DesiredNetwork network : desired.networks()) {
      DesiredGateway gateway = network.routing().gateway();
      if (gateway != null) {
        var dns = dnsClients(desired, network.vni(), gateway);
        host.link(network.bridgeName())
            .filter(link -> link.kind().equals(LinkState.BRIDGE))
            .ifPresent(
                link -> found.add(new GatewayRules(network.vni(), link.index(), gateway, dns)));
      }
    }
    return found;
  }

  private Map<Integer, List<IpBlock>> dnsClients(
      DesiredState desired, int vni, DesiredGateway gateway) {
    Map<Integer, List<IpBlock>> allowed = new TreeMap<>();
    for (FilterNetwork network : desired.policy().networks()) {
      if (network.vni() == vni && !gateway.routedLans().isEmpty()) {
        MacAddress mac = host.link(DeviceNames.exposed(vni)).map(LinkState::mac).orElse(null);
        for (PortRange port : GatewayRules.DNS) {
          allowed.put(port.protocol().number(), network.outsideClients(mac, port));
        }
      }
    }
    return allowed;
  }

  private static List<Boolean> families(HostLinks links, List<GatewayRules> routed) {
    boolean ipv6 =
        links.hasIpv6Gateway()
            || routed.stream()
                .flatMap(r -> r.gateway().addresses().stream())
                .anyMatch(IpPrefix::isIpv6);
    return ipv6 ? List.of(false, true) : List.of(false);
  }

  private static List<Sysctl> neededForwarding(HostLinks links, List<Boolean> families) {
    return families.stream()
        .flatMap(ipv6 -> links.uplinks().stream().map(link -> Forwarding.of(ipv6, link.name())))
        .toList();
  }

  private AccessRules rules(HostLinks links, List<Sysctl> owned, List<GatewayRules> routed) {
    List<LinkState> uplinks = links.uplinks();
    List<AccessRules.RepliesOnly> repliesOnly = new ArrayList<>();
    for (LinkState link : uplinks) {
      boolean bridge = link.kind().equals(LinkState.BRIDGE);
      owned.stream()
          .filter(sysctl -> sysctl.device().equals(link.name()))
          .forEach(
              s -> repliesOnly.add(new AccessRules.RepliesOnly(link.index(), s.ipv6(), bridge)));
    }
    List<AccessRules.Exposed> exposed = new ArrayList<>();
    for (LinkState link : links.exposed()) {
      boolean open = selected.contains(DeviceNames.vniOfExposed(link.name()).orElseThrow());
      links
          .addressesOf(link)
          .forEach(ip -> exposed.add(new AccessRules.Exposed(link.index(), ip, open)));
    }
    return new AccessRules(
        !links.gateways().isEmpty(),
        uplinks.stream().map(LinkState::index).toList(),
        repliesOnly,
        exposed,
        routed,
        Stream.of(false, true)
            .anyMatch(ipv6 -> !clients.of(GatewayRules.untranslated(ipv6).name()).isEmpty()),
        vxlanPort);
  }

  private void configureExposed(LinkState link) {
    // The bridge would answer ARP requests for the host's address with its own MAC.
    String bridge = DeviceNames.bridge(DeviceNames.vniOfExposed(link.name()).orElseThrow());
    host.ensure(new Sysctl(false, bridge, "arp_ignore"), 1);
    host.ensure(new Sysctl(false, link.name(), "arp_ignore"), 1);
    // An endpoint must not become the host's router.
    host.ensure(new Sysctl(true, link.name(), "accept_ra"), 0);
  }
}
