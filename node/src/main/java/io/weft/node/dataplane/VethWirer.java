package io.weft.node.dataplane;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.vxlan.attach.EndpointRoutes;
import io.weft.vxlan.attach.PortMonitor;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.attach.SourceRoutes;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.gateway.HostAccess;
import io.weft.vxlan.gateway.PublishedPorts;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.policy.PolicyEnforcer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes endpoints' interfaces as veth pairs in this host's kernel, and keeps their filters. */
public final class VethWirer implements PortWirer {
  /** The agent's own namespace, by a path that stays valid across restarts. */
  public static final String HOST_NETNS = "/proc/self/ns/net";

  private final PortWiring wiring;
  private final PortMonitor monitor;
  private final PolicyEnforcer filters;
  private final HostAccess access;
  private final EndpointRoutes routes;
  private final SourceRoutes sourceRoutes = new SourceRoutes();
  private final Consumer<HostInput> inputs;
  private @Nullable HostInput reported;

  public VethWirer(
      PortWiring wiring,
      PolicyEnforcer filters,
      HostAccess access,
      EndpointRoutes routes,
      Consumer<HostInput> inputs) {
    this.wiring = wiring;
    this.monitor = wiring.monitor();
    this.filters = filters;
    this.access = access;
    this.routes = routes;
    this.inputs = inputs;
  }

  @Override
  public void attach(WireOrder order) {
    if (order.netns().isEmpty()) {
      wiring.create(order.ifName(), order.endpointId(), order.mac(), order.mtu());
      return;
    }
    wiring.attach(
        Path.of(order.netns()),
        order.ifName(),
        order.endpointId(),
        order.mac(),
        order.addresses(),
        order.mtu(),
        order.routers(),
        () -> beforeUp(order));
    if (order.defaultRoute()) {
      addDefaultRoute(order);
    }
  }

  private void beforeUp(WireOrder order) {
    if (order.netns().equals(HOST_NETNS)) {
      access.prepareExposed(order.addresses());
    }
    if (order.shut()) {
      shut(order);
    }
  }

  private void addDefaultRoute(WireOrder order) {
    boolean ipv6 = order.addresses().stream().anyMatch(IpPrefix::isIpv6);
    try {
      access.addDefaultRoute(order.endpointId(), Path.of(order.netns()), order.mtu(), ipv6);
    } catch (RuntimeException e) {
      detach(order.endpointId());
      throw e;
    }
  }

  private void shut(WireOrder order) {
    try {
      filters.shut(new LocalPort(order.endpointId(), order.mac()), order.netns());
    } catch (IllegalStateException e) {
      report(List.of(String.valueOf(e.getMessage())));
      throw e;
    }
  }

  @Override
  public void detach(String endpointId) {
    PublishedPorts.remove(endpointId);
    wiring.detach(endpointId);
    filters.forget(endpointId);
    access.reconcile(); // a failure is retried and reported with the next plan
  }

  @Override
  public ApplyReport reconcileHostAccess() {
    return access.reconcile();
  }

  @Override
  public ApplyReport filter(DesiredState desired) {
    access.plan(desired.networks());
    monitor.vanished(desired).forEach(id -> inputs.accept(new HostInput.Vanished(id)));
    sourceRoutes.apply(desired.policy().networks());
    ApplyReport report = filters.apply(desired.policy(), desired.settled().byDefault());
    report(report.failures().stream().map(ApplyFailure::text).distinct().toList());
    routes.apply(desired);
    return report;
  }

  private void report(List<String> failures) {
    HostInput state =
        new PolicyController.Enforcement(
            failures,
            filters
                .weakness()
                .map(weak -> Problem.warn("policy-weakened", weak.detail(), weak.remedy())));
    if (!state.equals(reported)) {
      reported = state;
      inputs.accept(state);
    }
  }

  @Override
  public void resync() {
    monitor.resync();
    filters.resync();
  }
}
