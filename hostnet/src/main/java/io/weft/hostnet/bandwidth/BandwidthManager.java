package io.weft.hostnet.bandwidth;

import io.weft.collect.PersistentMap;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.KernelModules;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.tc.TrafficControl;
import io.weft.vxlan.desired.Bandwidth;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits containers' bandwidth at the host's ends of their veth pairs, which they cannot configure.
 *
 * <p>A qdisc shapes only what one device sends, but a limit covers all of a container's interfaces.
 * A filter on each interface therefore redirects its packets to a shared IFB device with a token
 * bucket and a {@link FairQueue}, one per direction. The IFB device returns each packet to the
 * point where it was taken, so the bridge, source checks and policy see it on its original port.
 *
 * <p>The calling thread must be in the host's network namespace.
 */
public final class BandwidthManager implements Manager, AutoCloseable {
  private static final ApplyFailure FIFO_ONLY =
      new ApplyFailure(
          null,
          "the kernel has neither fq_codel nor HTB, so a limited container's bulk flows delay its small ones");

  private final Kernel host;

  /** The budgets in force, each with its IFB device as this manager left it. */
  private final Map<Budget, LinkState> enforced = new HashMap<>();

  private final List<ApplyFailure> failures = new ArrayList<>();

  /** Why a port has no limit, by its name. */
  private final Map<String, String> unlimited = new TreeMap<>();

  /** The repairs that no pass has reported yet. */
  private final List<String> repairs = new ArrayList<>();

  private @Nullable Runnable linkListener;
  private volatile @Nullable NetlinkWatch linkWatch;
  private boolean fifoOnly;
  private Map<Integer, PersistentMap<String, LocalPort>> portsByVni = Map.of();
  private PersistentMap<String, Bandwidth> limitsByPort = PersistentMap.empty();
  private PersistentMap<String, LinkState> links = PersistentMap.empty();
  private List<Budget> budgets = List.of();

  private Set<String> undecided = Set.of();

  /**
   * The remaining reconcile attempts. They are bounded because the kernel runs modprobe for each
   * attempt that needs a missing module.
   */
  private int attemptsLeft = Managers.PROMPT_RETRIES;

  public BandwidthManager(Kernel host) {
    this.host = host;
  }

  /**
   * Sets a task that arranges for {@link #followLinks}. From the first limit on, another thread
   * runs it as soon as a link changes. Call this before the first pass.
   */
  public void onLinkChange(Runnable listener) {
    linkListener = listener;
  }

  @Override
  public String name() {
    return "bandwidth";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    if (failure.equals(FIFO_ONLY)) {
      return Degradation.warn(
          "bandwidth-unfair", failure.text(), KernelModules.remedy("sch_fq_codel"));
    }
    // The full text holds no user input, and may end with a remedy that the excerpt would cut off.
    return Degradation.warn("bandwidth-unenforced", failure.text(), Degradation.RETRYING);
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    boolean resync = depth == ReconcileDepth.RESYNC;
    Set<String> wasUndecided = undecided;
    undecided = undecidedQueues(desired);
    var oldLimits = limitsByPort;
    trackLimits(desired);
    if (linkWatch == null && linkListener != null && !limitsByPort.isEmpty()) {
      linkWatch = NetlinkWatch.open(Netlink.PROTOCOL_ROUTE, NetlinkWatch.LINKS, linkListener);
    }
    if (replan(!limitsByPort.equals(oldLimits)) || !undecided.equals(wasUndecided)) {
      attemptsLeft = Managers.PROMPT_RETRIES;
    }
    if (attemptsLeft > 0 || resync) {
      reconcile(resync);
    }
    ApplyReport report = ApplyReport.repaired(List.copyOf(repairs)).and(failures);
    repairs.clear();
    return fifoOnly && !budgets.isEmpty() ? report.and(List.of(FIFO_ONLY)) : report;
  }

  /**
   * Extends the limits to the interfaces that containers have gained since the last pass. A pass
   * may be a second away, and a container's process starts within milliseconds. Does nothing on a
   * host without limits.
   */
  public void followLinks() {
    if (!limitsByPort.isEmpty() && replan(false)) {
      attemptsLeft = Managers.PROMPT_RETRIES;
      reconcile(false);
    }
  }

  /**
   * A manager to run after this one. It keeps a new port off its bridge while its limit cannot be
   * set, which refuses its container.
   */
  public Manager refusals(BiFunction<DesiredState, List<ApplyFailure>, DesiredState> withhold) {
    return new Manager() {
      @Override
      public String name() {
        return "bandwidth-refusals";
      }

      @Override
      public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
        return ApplyReport.UNCHANGED.and(
            unlimited.entrySet().stream()
                .filter(port ->
                    limitsByPort.containsKey(port.getKey())
                        && host.link(port.getKey())
                            .filter(link -> link.master() == null)
                            .isPresent())
                .map(port -> new ApplyFailure(port.getKey(), port.getValue()))
                .toList());
      }

      @Override
      public DesiredState admit(DesiredState desired, ApplyReport result) {
        return withhold.apply(desired, result.failures());
      }
    };
  }

  /**
   * The queues to keep because the registry replica lacks their network, so that the plan lacks its
   * default limits.
   */
  private static Set<String> undecidedQueues(DesiredState desired) {
    Set<String> names = new HashSet<>();
    for (FilterNetwork network : desired.policy().networks()) {
      if (!network.known()) {
        for (String id : network.ports().keySet()) {
          names.add(DeviceNames.queue(DeviceNames.port(id), true));
          names.add(DeviceNames.queue(DeviceNames.port(id), false));
        }
      }
    }
    return names;
  }

  /** Returns whether a budget or its IFB device has changed. */
  private boolean replan(boolean limitsChanged) {
    var oldLinks = links;
    links = limitsByPort.isEmpty() ? PersistentMap.empty() : host.snapshot().links();
    if (!limitsChanged && links.equals(oldLinks)) {
      return false;
    }
    List<Budget> oldBudgets = budgets;
    budgets = Budget.plan(limitsByPort, links.values());
    enforced.keySet().retainAll(Set.copyOf(budgets));
    return !budgets.equals(oldBudgets) || !enforced.keySet().stream().allMatch(this::isIntact);
  }

  private void trackLimits(DesiredState desired) {
    var before = portsByVni;
    portsByVni = new TreeMap<>();
    desired.networks().forEach(network -> portsByVni.put(network.vni(), network.portsByDevice()));
    before.forEach((vni, ports) -> {
      if (!portsByVni.containsKey(vni)) {
        ports.keySet().forEach(name -> limitsByPort = limitsByPort.without(name));
      }
    });
    portsByVni.forEach((vni, ports) ->
        ports.diff(
            before.getOrDefault(vni, PersistentMap.empty()),
            (name, _, port) -> {
              Bandwidth limits = port == null ? Bandwidth.UNLIMITED : port.bandwidth();
              limitsByPort = limitsByPort.with(name, limits.isLimited() ? limits : null);
            }));
  }

  private boolean isIntact(Budget budget) {
    LinkState queue = enforced.get(budget);
    return queue != null && queue.equals(links.get(queue.name()));
  }

  private void reconcile(boolean resync) {
    failures.clear();
    unlimited.clear();
    attemptsLeft = Math.max(attemptsLeft, 1); // an exception must lead to a retry
    boolean complete = true;
    try (TrafficControl tc = new TrafficControl()) {
      ShapingPass pass = new ShapingPass(host, tc);
      Set<String> queues = new HashSet<>(undecided);
      for (Budget budget : budgets) {
        queues.add(budget.queue());
        if (resync || !isIntact(budget)) {
          String endpoint = budget.port().substring(DeviceNames.PORT.length());
          int known = failures.size();
          complete &=
              attempt("limit the bandwidth of endpoint " + endpoint, () -> enforce(pass, budget));
          if (failures.size() > known) {
            unlimited.put(budget.port(), failures.getLast().text());
          }
        }
      }
      complete &= attempt("remove a bandwidth limit", () -> pass.retain(queues));
      fifoOnly = pass.fifoOnly() || (fifoOnly && !resync);
    }
    attemptsLeft = complete ? 0 : attemptsLeft - 1;
  }

  private void enforce(ShapingPass pass, Budget budget) {
    boolean wasEnforced = enforced.remove(budget) != null;
    if (pass.enforce(budget) && wasEnforced) {
      repairs.add("bandwidth limit " + budget.queue() + " was changed or removed");
    }
    enforced.put(budget, host.link(budget.queue()).orElseThrow());
  }

  private boolean attempt(String action, Runnable change) {
    try {
      change.run();
      return true;
    } catch (NetlinkException e) {
      if (e.errno() != Errno.ENODEV) { // a stopping container takes its devices with it
        failures.add(new ApplyFailure(null, "cannot " + action + ": " + e.getMessage()));
      }
    } catch (KernelException e) {
      failures.add(new ApplyFailure(null, "cannot " + action + ": " + e.getMessage()));
    }
    return false;
  }

  /** Stops watching links. The limits stay in force. */
  @Override
  public void close() {
    NetlinkWatch watch = linkWatch;
    if (watch != null) {
      watch.close();
    }
  }
}
