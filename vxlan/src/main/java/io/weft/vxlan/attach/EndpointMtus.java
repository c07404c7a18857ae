package io.weft.vxlan.attach;

import io.weft.collect.PersistentMap;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives running endpoints their network's MTU, and what LAN discovery needs. It enters a namespace
 * only after a change, and only in drift checks, which an attach does not wait for.
 */
public final class EndpointMtus implements Manager {
  public static final String NAME = "endpoint-mtu";

  private static final Logger LOG = LoggerFactory.getLogger(EndpointMtus.class);
  private static final int UPDATES_PER_PASS = 64;

  private record Target(int mtu, boolean mayRaise) {}

  private record Network(Target target, PersistentMap<String, LocalPort> ports) {}

  private record Update(LocalPort port, Target target, int failures) {}

  private final Kernel host;
  private final LinkedHashMap<String, Update> queue = new LinkedHashMap<>();

  /** The updates that have used up their prompt retries, and wait for the next resync. */
  private final Map<String, Update> failed = new TreeMap<>();

  private final Map<String, Integer> applied = new TreeMap<>();
  private Map<Integer, Network> networks = new TreeMap<>();

  public EndpointMtus(Kernel host) {
    this.host = host;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "endpoint-mtu",
        "cannot check or lower the MTU of "
            + cause
            + ": the interface is down or its namespace path is gone",
        "attach them again");
  }

  @Override
  public boolean needsPolling() {
    return !queue.isEmpty();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    track(desired);
    if (depth == ReconcileDepth.RESYNC) {
      queue.putAll(failed);
    }
    int updates = depth == ReconcileDepth.CHANGES ? 0 : Math.min(queue.size(), UPDATES_PER_PASS);
    for (int i = 0; i < updates; i++) {
      var next = queue.pollFirstEntry();
      attempt(next.getKey(), next.getValue());
    }
    // An MTU that stays too low loses no packets.
    List<String> stale =
        failed.entrySet().stream()
            .filter(
                e -> applied.getOrDefault(e.getKey(), Integer.MAX_VALUE) > e.getValue().target.mtu)
            .map(Map.Entry::getKey)
            .toList();
    return stale.isEmpty()
        ? ApplyReport.UNCHANGED
        : ApplyReport.UNCHANGED.and(
            List.of(
                new ApplyFailure(null, stale.size() + " endpoints, such as " + stale.getFirst())));
  }

  private void track(DesiredState desired) {

    Map<Integer, Network> gone = networks;
    networks = new TreeMap<>();
    for (DesiredNetwork network : desired.networks()) {
      Network old = gone.remove(network.vni());
      // Right after a restart, the plan may lack the peer that keeps the MTU low.
      boolean mayRaise =
          desired.settled().byDefault()
              || (old != null && (old.target.mayRaise || old.target.mtu != network.mtu()));
      Target target = new Target(network.mtu(), mayRaise);
      var ports = network.portsByDevice();
      networks.put(network.vni(), new Network(target, ports));
      if (old != null) {
        ports.diff(
            old.ports,
            (_, before, port) -> {
              if (port == null) {
                forget(Objects.requireNonNull(before));
              } else if (before == null || !before.netns().equals(port.netns())) {
                schedule(port, target);
              }
            });
      }
      if (old == null || !old.target.equals(target)) {
        ports.values().forEach(port -> schedule(port, target));
      }
    }
    gone.values().forEach(old -> old.ports.values().forEach(this::forget));
  }

  private void schedule(LocalPort port, Target target) {
    if (port.netns().isEmpty()) {
      forget(port);
    } else {
      failed.remove(port.endpointId());
      queue.put(port.endpointId(), new Update(port, target, 0));
    }
  }

  private void forget(LocalPort port) {
    Stream.of(failed, queue, applied).forEach(byId -> byId.remove(port.endpointId()));
  }

  private void attempt(String id, Update update) {
    try {
      if (EndpointInterface.update(
          host,
          update.port.netns(),
          update.port.mac(),
          update.target.mtu,
          update.target.mayRaise)) {
        applied.put(id, update.target.mtu);
        failed.remove(id);
        return;
      }
    } catch (RuntimeException e) {
      LOG.debug("event=endpoint-update-failed endpoint={} cause=\"{}\"", id, e.getMessage());
    }
    Update retry = new Update(update.port, update.target, update.failures + 1);
    (retry.failures < Managers.PROMPT_RETRIES ? queue : failed).put(id, retry);
  }
}
