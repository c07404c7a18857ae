package io.weft.vxlan.gateway;

import io.weft.vxlan.attach.WiringException;
import io.weft.vxlan.collect.PersistentMap;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.driver.BridgeFirewall;
import io.weft.vxlan.driver.Manager;
import io.weft.vxlan.driver.Scope;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.nftables.Table;
import io.weft.vxlan.nftables.TableReconciler;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the host's NAT, filter and forwarding settings in line with its gateways, gateway links and
 * exposed networks. It reads the last two from the kernel, so the settings survive a restart of the
 * agent and go with their last user. Call it from one thread, in the host's network namespace.
 */
public final class HostAccess implements Manager, AutoCloseable {
  private static final String TABLE = "weft-access";
  private static final ApplyReport UNCHANGED = new ApplyReport(List.of(), List.of());

  private final Kernel host;
  private final int vxlanPort;
  private final Forwarding forwarding;
  private final TableReconciler table;
  private PersistentMap<String, LinkState> swept = PersistentMap.empty();
  private HostLinks known = new HostLinks(swept, List.of());
  private @Nullable AccessRules written;
  private @Nullable DesiredState last;
  private final Iptables linkRules = new Iptables(BridgeFirewall::forGateway);
  private final Iptables bridgeRules = new Iptables(BridgeFirewall::forRoutedBridges);
  private final GatewayBridges bridges;
  private final ExportedBlocks exported = new ExportedBlocks();
  private @Nullable List<DesiredNetwork> networks;

  /** Nothing is in use or left over, so reconciling is free. */
  private boolean idle;

  /** The state file should last until the next boot. */
  public HostAccess(Kernel host, int vxlanPort, Path stateFile) {
    this.host = host;
    table = new TableReconciler(host.nftables(), Table.inet(TABLE));
    this.vxlanPort = vxlanPort;
    this.forwarding = new Forwarding(stateFile);
    this.bridges = new GatewayBridges(host);
  }

  /**
   * Takes the gateways for the next {@link #reconcile}, which does nothing before the first plan.
   */
  public void plan(List<DesiredNetwork> planned) {
    networks = planned;
    idle &= planned.stream().allMatch(network -> network.routing().gateway() == null);
  }

  @Override
  public String name() {
    return "gateways";
  }

  @Override
  public ApplyReport apply(DesiredState desired, Scope scope) {
    boolean same = scope == Scope.CHANGES && last != null && desired.differsOnlyInEndpoints(last);
    last = desired;
    plan(desired.networks());
    return same ? UNCHANGED : reconcile();
  }

  /** Whether this host can route IPv6 without Weft changing its global settings. */
  public static boolean canRouteIpv6() {
    return Forwarding.supportsIpv6();
  }

  /** Gives an attached endpoint a default route. After a failure, detach the endpoint. */
  public void addDefaultRoute(String endpointId, Path netns, int mtu, boolean ipv6) {
    idle = false;
    GatewayLink.create(host, endpointId, netns, mtu, ipv6);
    apply();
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
    apply();
  }

  /** Repairs what others have changed, and removes what is no longer used. */
  public ApplyReport reconcile() {
    if (idle || networks == null) {
      return UNCHANGED;
    }
    try {
      ApplyReport report = apply();
      exported.apply(gateways());
      return report;
    } catch (RuntimeException e) {
      List<ApplyFailure> failures = gateways().stream().map(rules -> failure(rules, e)).toList();
      return UNCHANGED.and(
          failures.isEmpty()
              ? List.of(new ApplyFailure(null, "cannot configure host access: " + e.getMessage()))
              : failures);
    }
  }

  /** Names the gateway as its endpoint's port would be, so that the waiting request fails. */
  private static ApplyFailure failure(GatewayRules rules, RuntimeException cause) {
    return new ApplyFailure(
        DeviceNames.port(rules.gateway().endpointId()),
        "cannot configure the gateway on %s: %s"
            .formatted(DeviceNames.bridge(rules.vni()), cause.getMessage()));
  }

  private List<ApplyFailure> configure(List<GatewayRules> routed, HostLinks links) {
    List<ApplyFailure> failures = new ArrayList<>();
    for (GatewayRules rules : routed) {
      try {
        bridges.configure(rules, links);
      } catch (KernelException | NetlinkException | UncheckedIOException e) {
        failures.add(failure(rules, e));
      }
    }
    return failures;
  }

  private ApplyReport apply() {
    if (networks == null) {
      return UNCHANGED; // the previous agent's gateways are not known yet
    }
    HostLinks links = readWithoutOrphans();
    List<GatewayRules> routed = gateways();

    bridges.removeStale(routed, links);
    boolean gateway = !links.gateways().isEmpty();
    boolean forwards = gateway || !routed.isEmpty();
    boolean leftOver = written == null && forwarding.inUse();
    if (!gateway) {
      linkRules.remove(leftOver);
    }
    if (routed.isEmpty()) {
      bridgeRules.remove(leftOver);
    }
    if (!forwards) {
      forwarding.stopWatching();
    }
    List<Boolean> families = families(links, routed);
    List<Sysctl> owned =
        forwarding.claim(forwards ? neededForwarding(links, families) : List.of(), forwards);
    if (!forwards && links.exposed().isEmpty()) {
      table.remove();
      written = null;
      idle = true;
      return UNCHANGED;
    }
    List<String> repaired = new ArrayList<>();
    AccessRules rules = rules(links, owned, routed);
    if (table.apply(rules, rules::fill)) {
      repaired.add("the table " + TABLE + " was changed or removed");
    }
    written = rules;
    owned.forEach(sysctl -> sysctl.set(true));
    List<ApplyFailure> failures = configure(routed, links);
    if (forwards) {
      List<LinkState> own = new ArrayList<>(links.gateways());
      routed.forEach(bridge -> host.link(DeviceNames.bridge(bridge.vni())).ifPresent(own::add));
      forwarding.enableOnGateways(own, families);
    }
    links.exposed().forEach(HostAccess::configureExposed);
    ApplyReport accepted =
        (gateway ? linkRules.apply() : UNCHANGED)
            .and(routed.isEmpty() ? UNCHANGED : bridgeRules.apply());
    repaired.addAll(accepted.damage());
    return new ApplyReport(repaired, repaired, accepted.failures()).and(failures);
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

  private List<GatewayRules> gateways() {
    List<GatewayRules> found = new ArrayList<>();
    for (DesiredNetwork network : Objects.requireNonNull(networks)) {
      DesiredGateway gateway = network.routing().gateway();
      if (gateway != null) {
        host.link(network.bridgeName())
            .filter(link -> link.kind().equals(LinkState.BRIDGE))
            .ifPresent(link -> found.add(new GatewayRules(network.vni(), link.index(), gateway)));
      }
    }
    return found;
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
      links.addressesOf(link).forEach(ip -> exposed.add(new AccessRules.Exposed(link.index(), ip)));
    }
    return new AccessRules(
        !links.gateways().isEmpty(),
        uplinks.stream().map(LinkState::index).toList(),
        repliesOnly,
        exposed,
        routed,
        vxlanPort);
  }

  private static void configureExposed(LinkState link) {
    // The bridge would answer ARP requests for the host's address with its own MAC.
    String bridge = DeviceNames.bridge(DeviceNames.vniOfExposed(link.name()).orElseThrow());
    new Sysctl(false, bridge, "arp_ignore").set(true);
    new Sysctl(false, link.name(), "arp_ignore").set(true);
    // An endpoint must not become the host's router.
    new Sysctl(true, link.name(), "accept_ra").set(false);
  }

  /** Stops watching iptables; the kernel's settings stay. */
  @Override
  public void close() {
    forwarding.stopWatching();
    linkRules.close();
    bridgeRules.close();
  }
}
