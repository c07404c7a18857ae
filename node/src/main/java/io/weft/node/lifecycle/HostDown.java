package io.weft.node.lifecycle;

import io.weft.gossip.transport.netty.PortTakenException;
import io.weft.hostnet.bandwidth.BandwidthManager;
import io.weft.hostnet.gateway.HostAccess;
import io.weft.hostnet.gateway.HostIsolation;
import io.weft.hostnet.gateway.LinuxForwardingState;
import io.weft.hostnet.managers.AddressFence;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.hostnet.service.ServiceManager;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NamespaceClaim;
import io.weft.linux.nftables.TableHolder;
import io.weft.node.agent.AgentLauncher;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.config.Seeds;
import io.weft.node.config.Settings;
import io.weft.node.config.Underlay;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.datadir.HostFiles;
import io.weft.node.dns.standby.SnapshotFile;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.DriverUnavailableException;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Stops Weft on a host. Its identity and endpoints stay, so that {@code weft up} resumes. */
public final class HostDown {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private HostDown() {}

  /** Stops the agent and removes the tunnels. Returns whether an agent was running. */
  public static boolean run(HostConfig config, Consumer<String> notes)
      throws IOException, InterruptedException {
    requireAccess(config);
    // Plain "weft down" means this host's agent, whatever its configuration.
    boolean named = !config.settings().dataDir().equals(Systemd.DATA_DIR);
    SnapshotFile names = new SnapshotFile(config.settings().socket());
    if (DirectoryLock.holder(config.files().directory()).isPresent()) {
      names.delete(); // so that the agent starts no standby resolver
    }
    boolean stopped =
        Systemd.managesThisHost()
            && !(named && Systemd.runsAnother(config.files()))
            && Systemd.disable();
    stopped |= terminate(config.files());
    try (NamespaceClaim _ = claimNamespace()) {
      if (stopped || config.files().ranBefore()) {
        names.delete();
        disconnect(config);
      }
      RuntimeAdapter.load()
          .forEach(runtime -> runtime.hostDown(config.settings(), config.files(), notes));
    }
    return stopped;
  }

  /** Stops only the agent, as for a restart. Returns whether it was running. */
  static boolean stopAgent(HostFiles files) throws IOException, InterruptedException {
    boolean stopped = Systemd.managesThisHost() && !Systemd.runsAnother(files) && Systemd.stop();
    return terminate(files) || stopped;
  }

  static void requireAccess(HostConfig config) {
    Path dataDir = config.settings().dataDir();
    if (Files.isDirectory(dataDir) && !Files.isExecutable(dataDir)) {
      throw new ApiException(ErrorKind.NOT_PERMITTED, "cannot read " + dataDir + ": run as root");
    }
  }

  static NamespaceClaim claimNamespace() {
    return NamespaceClaim.take(AgentLauncher.NAMESPACE_CLAIM)
        .orElseThrow(
            () ->
                new ApiException(
                    ErrorKind.REFUSED,
                    "an agent with another data directory, or in a container, is running on this host: pass its --config, or stop it"));
  }

  private static boolean terminate(HostFiles files) throws IOException, InterruptedException {
    Optional<ProcessHandle> agent = DirectoryLock.holder(files.directory());
    if (agent.isEmpty()) {
      return false;
    }
    agent.get().destroy();
    if (!awaitExit(agent.get())) {
      agent.get().destroyForcibly();
      if (!awaitExit(agent.get())) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "the agent (process %d) does not exit: check the kernel log for a hung disk"
                .formatted(agent.get().pid()));
      }
    }
    return true;
  }

  private static boolean awaitExit(ProcessHandle process) throws InterruptedException {
    Deadline deadline = Deadline.after(STOP_TIMEOUT);
    // A zombie counts as alive, but has no executable.
    while (Files.exists(Path.of("/proc/" + process.pid() + "/exe"))) {
      if (!deadline.pause()) {
        return false;
      }
    }
    return true;
  }

  private static void disconnect(HostConfig config) {
    try (Kernel kernel = LinuxKernel.open()) {
      // Without its bridge, a port that is up would deliver frames to the host itself.
      List<String> endpoints = new PortWiring(kernel).attached();
      endpoints.forEach(id -> kernel.change(new KernelChange.SetUp(DeviceNames.port(id), false)));
      removeTunnels(config);
      DesiredState nothing = DesiredState.empty(InetAddress.getLoopbackAddress());
      new BandwidthManager(kernel).apply(nothing, ReconcileDepth.DRIFT);
      new ServiceManager(kernel, () -> false).apply(nothing, ReconcileDepth.DRIFT);
      WeftConfig settings = config.settings();
      try (var state = new LinuxForwardingState(Path.of(settings.socket() + ".forwarding"))) {
        // The gateways went with their bridges.
        new HostAccess(kernel, settings.vxlan().port(), state).apply(nothing, ReconcileDepth.DRIFT);
      }
      TableHolder.stopAll();
      // Attached endpoints may have a gateway, where their egress policy must still hold.
      if (endpoints.isEmpty()) {
        new PolicyEnforcer(kernel, KernelSupport::probe).apply(nothing, ReconcileDepth.DRIFT);
        HostIsolation.remove();
        AddressFence.remove();
      }
    }
  }

  /**
   * Removes the devices, keys and helper processes of the drivers, which outlive the agent
   * (INV-NET-4).
   */
  private static void removeTunnels(HostConfig config) {
    WeftConfig settings = config.settings();
    try {
      Underlay underlay = Underlay.of(settings, Seeds.of(settings, config.files()).addresses());
      try (DataPlane plane = DataPlane.open(Settings.dataPlane(settings, underlay.local()))) {
        ApplyReport report = plane.apply(DesiredState.empty(underlay.local()));
        if (!report.failures().isEmpty()) {
          throw new ApiException(ErrorKind.REFUSED, report.failures().getFirst().text());
        }
      }
    } catch (ApiException
        | PortTakenException
        | DriverUnavailableException
        | MissingCapabilityException e) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the agent is stopped, but its tunnels may remain: " + e.getMessage(),
          e);
    }
  }
}
