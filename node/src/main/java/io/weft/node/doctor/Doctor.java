package io.weft.node.doctor;

import io.weft.gossip.PeerAddress;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.config.Underlay;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.driver.DriverKind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Examines the host, in the calling thread's network namespace; changes nothing. */
public final class Doctor {
  private Doctor() {}

  /**
   * Checks the prerequisites of an agent with this configuration.
   *
   * @param agentRuns if true, its bound ports and existing devices are expected
   */
  public static Diagnosis examine(WeftConfig config, boolean agentRuns) {
    return examine(config, agentRuns, List.of(), List.of());
  }

  static Diagnosis examine(
      WeftConfig config,
      boolean agentRuns,
      List<NetworkView> networks,
      List<ServiceView> services) {
    Permissions permissions = new Permissions();
    List<Check> checks = new ArrayList<>(List.of(permissions.capabilities()));
    Optional<DriverKind> kind = Optional.empty();
    try {
      List<PeerAddress> peers = knownPeers(config);
      InetAddress local = Underlay.of(config, peers).local();
      checks.addAll(new Wire(config, local).examine());
      if (permissions.allowDevices()) {
        Devices devices = new Devices(config, local);
        checks.addAll(devices.examine(agentRuns));
        kind = devices.kind();
        FirewallChecks firewall = new FirewallChecks(local);
        checks.add(
            firewall.ports(
                config,
                peers.stream().map(peer -> IpAddress.of(peer.ip())).toList(),
                kind.equals(Optional.of(DriverKind.KERNEL))));
        checks.add(firewall.bridged(networks));
        checks.addAll(firewall.services(networks, services));
        checks.addAll(firewall.outbound());
        checks.add(PolicyCheck.examine());
      }
      checks.add(
          agentRuns
              ? Check.ok("ports", "in use by the agent")
              : new Ports(config, local).examine(kind));
    } catch (ApiException e) {
      checks.add(
          Check.fail("underlay", e.line(), "connect this host to a network, or set advertise:"));
    }
    if (kind.isEmpty() || kind.get() == DriverKind.USER) { // only the user driver needs it
      checks.add(Permissions.tunnelDevice());
    }
    checks.addAll(Kernel.examine());
    checks.add(HostServices.neighbourTables());
    checks.addAll(HostServices.managers(Path.of("/")));
    return Diagnosis.of(checks);
  }

  /** The known peers. The route to them decides which address the agent uses. */
  private static List<PeerAddress> knownPeers(WeftConfig config) {
    try {
      return new HostFiles(config.dataDir()).loadPeers().stream().map(KnownPeer::address).toList();
    } catch (IOException _) {
      return List.of();
    }
  }
}
