package io.weft.vxlan.gateway;

import io.weft.vxlan.attach.WiringException;
import io.weft.vxlan.collect.PersistentMap;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.driver.BridgeFirewall;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.nftables.OwnTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the host's NAT, filter and forwarding settings in line with its gateway links and exposed
 * networks. It reads those from the kernel, so the settings survive a restart of the agent and go
 * with their last user. Call it from one thread, in the host's network namespace.
 */
public final class HostAccess implements AutoCloseable {
  private static final String TABLE = "weft-access";
  private static final ApplyReport UNCHANGED = new ApplyReport(List.of(), List.of());

  private final Kernel host;
  private final int vxlanPort;
  private final Forwarding forwarding;
  private final OwnTable table = new OwnTable(TABLE);
  private PersistentMap<String, LinkState> swept = PersistentMap.empty();
  private HostLinks known = new HostLinks(swept, List.of());
  private @Nullable AccessRules written;
  private @Nullable BridgeFirewall iptables;

  /** Nothing is in use or left over, so reconciling is free. */
  private boolean idle;

  /** The state file should last until the next boot. */
  public HostAccess(Kernel host, int vxlanPort, Path stateFile) {
    this.host = host;
    this.vxlanPort = vxlanPort;
    this.forwarding = new Forwarding(stateFile);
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
      if (addresses.stream().anyMatch(own.prefix()::overlaps)) {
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
    try {
      return idle ? UNCHANGED : apply();
    } catch (RuntimeException e) {
      return UNCHANGED.and(
          List.of(new ApplyFailure(null, "cannot configure host access: " + e.getMessage())));
    }
  }

  private ApplyReport apply() {
    HostLinks links = readWithoutOrphans();
    boolean gateway = !links.gateways().isEmpty();
    if (!gateway) {
      removeIptablesRules();
    }
    List<Sysctl> owned = forwarding.claim(neededForwarding(links), gateway);
    if (!gateway && links.exposed().isEmpty()) {
      OwnTable.remove(TABLE);
      written = null;
      idle = true;
      return UNCHANGED;
    }
    List<String> repaired = new ArrayList<>();
    boolean damaged = written != null && !table.stands();
    if (damaged) {
      repaired.add("the table " + TABLE + " was changed or removed");
    }
    AccessRules rules = rules(links, owned);
    if (damaged || !rules.equals(written)) {
      table.write(rules::fill);
      written = rules;
    }
    owned.forEach(sysctl -> sysctl.set(true));
    if (gateway) {
      forwarding.enableOnGateways(links.gateways(), families(links));
    }
    links.exposed().forEach(HostAccess::configureExposed);
    ApplyReport accepted = gateway ? iptables().apply(true) : UNCHANGED;
    repaired.addAll(accepted.damage());
    return new ApplyReport(repaired, repaired, accepted.failures());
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

  /** An accept in Weft's table cannot override a drop in iptables, such as Docker's policy. */
  private BridgeFirewall iptables() {
    if (iptables == null) {
      iptables = BridgeFirewall.forGateway();
    }
    return iptables;
  }

  private void removeIptablesRules() {
    if (iptables != null || forwarding.inUse()) {
      iptables().apply(false);
      close();
    }
  }

  private static List<Boolean> families(HostLinks links) {
    return links.hasIpv6Gateway() ? List.of(false, true) : List.of(false);
  }

  private static List<Sysctl> neededForwarding(HostLinks links) {
    List<LinkState> routed = links.gateways().isEmpty() ? List.of() : links.uplinks();
    return families(links).stream()
        .flatMap(ipv6 -> routed.stream().map(link -> Forwarding.of(ipv6, link.name())))
        .toList();
  }

  private AccessRules rules(HostLinks links, List<Sysctl> owned) {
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
    if (iptables != null) {
      iptables.close();
      iptables = null;
    }
  }
}
