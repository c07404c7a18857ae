package io.weft.hostnet.managers;

import io.weft.hostnet.gateway.BridgeSysctls;
import io.weft.hostnet.gateway.ForwardingState;
import io.weft.hostnet.gateway.GatewayBridges;
import io.weft.hostnet.gateway.HostAccess;
import io.weft.hostnet.gateway.HostInterfaces;
import io.weft.hostnet.gateway.HostIsolation;
import io.weft.hostnet.gateway.PublishedPorts;
import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.attach.EndpointMtus;
import io.weft.vxlan.attach.EndpointRoutes;
import io.weft.vxlan.attach.NeighbourLimits;
import io.weft.vxlan.attach.NextHopMover;
import io.weft.vxlan.attach.PortMonitor;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.Manager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The managers of one host, in the order that both the agent and the simulator run them. */
public final class ManagerChain {
  private final Kernel kernel;
  private final int floodLimit;
  private final TableHolder holder;
  private final HostAccess access;
  private final PublishedPorts published;

  public ManagerChain(
      Kernel kernel,
      int vxlanPort,
      int floodLimit,
      ForwardingState forwarding,
      TableHolder holder) {
    this.holder = holder;
    this.kernel = kernel;
    this.floodLimit = floodLimit;
    access = new HostAccess(kernel, vxlanPort, forwarding, holder);
    published = new PublishedPorts(kernel);
  }

  public HostAccess access() {
    return access;
  }

  public PublishedPorts published() {
    return published;
  }

  /** Completes the chain with the managers that need more than a {@link Kernel}. */
  public Managers with(
      Consumer<String> onVanished,
      List<Manager> shaping,
      Manager policy,
      Manager driver,
      List<Manager> services) {
    List<Manager> all = new ArrayList<>();
    all.add(new PortMonitor(kernel, onVanished));
    all.add(new AddressFence(kernel.nftables(), holder));
    all.add(new HostIsolation(kernel.nftables(), floodLimit, holder));
    // Policy resumes the holder, so every table that it holds has its plain copy by then.
    all.add(access.restorer());
    // A limit is in force before its port joins the bridge, whatever policy admits.
    all.addAll(shaping);
    // A reused address loses its permissions before any entry leads to it.
    all.add(policy);
    all.add(driver);
    // A gateway's former address is known only while the bridge has it.
    all.add(new NextHopMover(kernel));
    // A bridge opens to the host only once the access rules guard it.
    all.add(access);
    all.add(new HostInterfaces(kernel, access));
    all.add(new BridgeSysctls(kernel, access));
    all.add(new GatewayBridges(kernel, access));
    all.add(published);
    all.addAll(services);
    all.add(new EndpointRoutes(kernel));
    all.add(new EndpointMtus(kernel));
    all.add(new NeighbourLimits(kernel));
    return new Managers(all);
  }
}
