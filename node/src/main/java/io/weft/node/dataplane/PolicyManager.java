package io.weft.node.dataplane;

import io.weft.hostnet.managers.OpenPorts;
import io.weft.hostnet.managers.UnfilteredPorts;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Enforces policy, keeps unfiltered ports off their bridges, and reports to the control plane. */
final class PolicyManager implements Manager {
  private final Kernel kernel;
  private final PolicyEnforcer enforcer;
  private final OpenPorts openPorts;
  private final Consumer<HostInput> inputs;
  private @Nullable HostInput reported;
  private boolean stale;
  private boolean ignoresPublished;
  private final InterfaceGuards guards = new InterfaceGuards();
  private Map<String, String> missingRules = Map.of();
  private @Nullable DesiredState last;
  private @Nullable Runnable linkListener;
  private @Nullable NetlinkWatch linkWatch;
  private Map<String, String> overLimit = Map.of();

  PolicyManager(Kernel kernel, PolicyEnforcer enforcer, Consumer<HostInput> inputs) {
    this.kernel = kernel;
    this.enforcer = enforcer;
    this.inputs = inputs;
    openPorts = new OpenPorts(kernel, id -> enforcer.sidePorts().of(id));
  }

  @Override
  public String name() {
    return "policy";
  }

  /** Nothing announces the death of the holder, or a change inside an endpoint. */
  @Override
  public boolean guard() {
    return stale || enforcer.needsPass();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    last = desired;
    if (linkWatch == null
        && linkListener != null
        && (desired.policy().anyEgress() || desired.policy().anyIngress())) {
      linkWatch = NetlinkWatch.open(Netlink.PROTOCOL_ROUTE, NetlinkWatch.LINKS, linkListener);
    }
    ApplyReport report = enforcer.apply(desired, depth);
    ignoresPublished = desired.policy().anyIngress() && !enforcer.hostSide();
    stale = enforcer.isStale(desired);
    SortedMap<String, String> limited = enforcer.overLimit();
    if (!limited.equals(overLimit)) {
      overLimit = limited;
      inputs.accept(new PolicyController.OverLimit(limited));
    }
    report(report.failures().stream().map(ApplyFailure::text).distinct().toList());
    Map<String, String> missing = enforcer.missingRules();
    if (!missing.equals(missingRules)) {
      missingRules = missing;
      inputs.accept(new LocalEndpoints.MissingRules(missing));
    }
    openPorts.close(System.nanoTime(), desired.policy(), report.failures());
    if (report.failures().isEmpty()) {
      guards.update(desired.policy(), kernel.snapshot().links(), enforcer.sidePorts());
    }
    return ApplyReport.repaired(report.found()).and(report.failures());
  }

  @Override
  public DesiredState admit(DesiredState desired, ApplyReport result) {
    return UnfilteredPorts.withhold(kernel, desired, result.failures());
  }

  /**
   * Sets a task that arranges for {@link #followLinks}. From the first policy on, another thread
   * runs it as soon as a link changes.
   */
  void onLinkChange(Runnable listener) {
    linkListener = listener;
  }

  /**
   * Extends the rules to the interfaces that containers have gained. A pass may be a second away,
   * and a container's process starts within milliseconds.
   */
  void followLinks() {
    if (last != null && linkWatch != null) {
      if (enforcer.sidePortsChanged()) {
        var _ = apply(last, ReconcileDepth.CHANGES);
      } else if (enforcer.unenforced() == 0) {
        guards.update(last.policy(), kernel.snapshot().links(), enforcer.sidePorts());
      }
    }
  }

  void sealIsolated() {
    guards.close();
    for (FilterNetwork network :
        last == null ? List.<FilterNetwork>of() : last.policy().networks()) {
      network.ports().values().stream()
          .filter(
              port -> !port.port().isPod() && !InterfaceGuards.directions(network, port).isEmpty())
          .forEach(port -> openPorts.seal(port.port()));
    }
  }

  /** Thread-safe. */
  void problems(Consumer<Problem> report) {
    guards.problems(report);
  }

  void close() {
    guards.close();
    if (linkWatch != null) {
      linkWatch.close();
    }
  }

  void shut(WireOrder order) {
    try {
      enforcer.shut(new LocalPort(order.endpointId(), order.mac()).withNetns(order.netns()));
    } catch (IllegalStateException e) {
      report(List.of(String.valueOf(e.getMessage())));
      throw e;
    }
  }

  void detached(String endpointId) {
    enforcer.forget(endpointId);
  }

  private void report(List<String> failures) {
    HostInput state =
        new PolicyController.Enforcement(
            failures,
            stale,
            enforcer
                .weakness()
                .map(weak ->
                    Problem.warn(
                        "policy-weakened",
                        weak.detail()
                            + (ignoresPublished
                                ? ", and it does not cover every client of published ports"
                                : ""),
                        weak.remedy())));
    if (!state.equals(reported)) {
      reported = state;
      inputs.accept(state);
    }
  }
}
