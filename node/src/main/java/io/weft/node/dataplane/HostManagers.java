package io.weft.node.dataplane;

import io.weft.hostnet.bandwidth.BandwidthManager;
import io.weft.hostnet.filter.PortFilters;
import io.weft.hostnet.gateway.LinuxForwardingState;
import io.weft.hostnet.managers.ManagerChain;
import io.weft.hostnet.managers.UnfilteredPorts;
import io.weft.hostnet.policy.BrNetfilterModule;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.hostnet.service.ServiceManager;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.node.services.ContainerProxy;
import io.weft.node.services.Ipv6Proxy;
import io.weft.node.services.SocketTable;
import io.weft.node.services.TrafficSampler;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.input.InputText;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.attach.RouteLimit;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverManager;
import io.weft.vxlan.driver.LowPorts;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.Manager;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the managers of a host's kernel state. Closing it leaves that state in place. */
public final class HostManagers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostManagers.class);

  private final Kernel kernel;
  private final BandwidthManager bandwidth;
  private final PolicyEnforcer enforcer;
  private final PolicyManager policy;
  private final LinuxForwardingState forwarding;
  private final TrafficSampler sampler;
  private final Ipv6Proxy proxy;
  private final ContainerProxy containerProxy;
  private final PortWirer ports;
  private final Managers managers;
  private final DriverKind driver;

  public HostManagers(
      WeftConfig settings,
      Kernel kernel,
      DataPlane plane,
      PolicyEnforcer enforcer,
      Consumer<HostInput> inputs) {
    this.kernel = kernel;
    this.enforcer = enforcer;
    driver = plane.kind();
    policy = new PolicyManager(kernel, enforcer, inputs);
    forwarding = new LinuxForwardingState(Path.of(settings.socket() + ".forwarding"));

    ManagerChain chain =
        new ManagerChain(
            kernel,
            settings.vxlan().port(),
            settings.vxlan().floodLimit(),
            forwarding,
            enforcer.holder());
    plane.holdGuardsWith(enforcer.holder());
    ports = new VethWirer(new PortWiring(kernel), policy, chain.access(), chain.published());
    sampler = new TrafficSampler(inputs);
    proxy = new Ipv6Proxy(kernel, Ipv6Proxy.MAX_FLOWS);
    containerProxy = new ContainerProxy(kernel);
    bandwidth = new BandwidthManager(kernel);
    managers =
        chain.with(
            id -> inputs.accept(new HostInput.Vanished(id)),
            List.of(
                bandwidth,
                bandwidth.refusals(
                    (plan, failures) -> UnfilteredPorts.withhold(kernel, plan, failures))),
            policy,
            new DriverManager(plane),
            List.of(
                new ServiceManager(
                    kernel,
                    BrNetfilterModule.onDemand(),
                    LinuxNftables::supportsSocketMatch,
                    SocketTable::listeners),
                proxy,
                containerProxy,
                sampler));
  }

  /** Reports the failures that do not fail a plan. Thread-safe. */
  public void problems(Consumer<Problem> report) {
    if (driver == DriverKind.KERNEL) {
      LowPorts.unprivileged()
          .ifPresent(cause ->
              report.accept(
                  Problem.warn(
                      "frames-forgeable",
                      "any local user can forge frames to peers, because " + cause,
                      "set it to 1024, or switch drivers with 'weft up --set driver=user'")));
    }
    policy.problems(report);
    for (Manager.Degradation found : managers.problems(InputText::excerpt)) {
      Problem.Severity severity = found.outage() ? Problem.Severity.FAIL : Problem.Severity.WARN;
      report.accept(new Problem(severity, found.code(), found.message(), found.remedy()));
    }
  }

  /** Installs a closed filter in an endpoint's namespace. For the worker's thread. */
  public void shutPort(LocalPort port) {
    new PortFilters(kernel).shut(port);
  }

  /** Lowers the MTU of an endpoint's default route. For the worker's thread. */
  public void limitRoute(RouteLimit limit) {
    limit.apply(kernel);
  }

  /** Sets the task that wakes the worker for {@link #limitNewLinks}; call it before a pass. */
  public void onLinkChange(Runnable wake) {
    bandwidth.onLinkChange(wake);
    policy.onLinkChange(wake);
  }

  /**
   * Extends policies and bandwidth limits to containers' new interfaces. For the worker's thread.
   */
  public void limitNewLinks() {
    try {
      policy.followLinks();
      bandwidth.followLinks();
    } catch (RuntimeException e) {
      LOG.debug("event=new-links-deferred", e); // the next pass retries, and reports a failure
    }
  }

  /**
   * Disconnects the isolated containers from their other networks, before their rules are removed.
   */
  public void sealIsolated() {
    policy.sealIsolated();
  }

  public PortWirer ports() {
    return ports;
  }

  public Managers managers() {
    return managers;
  }

  @Override
  public void close() {
    enforcer.stopRejecting();
    policy.close();
    bandwidth.close();
    proxy.close();
    containerProxy.close();
    sampler.close();
    forwarding.close();
  }
}
