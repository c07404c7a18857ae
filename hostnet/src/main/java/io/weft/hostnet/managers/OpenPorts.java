package io.weft.hostnet.managers;

import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyFailure;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Disconnects an endpoint while the kernel keeps rules that allow it too much, because their update
 * fails. {@link UnfilteredPorts} then keeps its port off the bridge until the update succeeds.
 */
public final class OpenPorts {
  /**
   * How long a withdrawn permission may outlast a failing update, which a retry usually completes.
   */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The alias that tells the next agent which other interfaces to reconnect. */
  private static final String CLOSED = "weft: policy-unenforced";

  private record Failing(DesiredPolicy inForce, long sinceNanos) {}

  private final Kernel kernel;
  private final Function<String, List<String>> sidePorts;
  private final Map<String, Failing> failing = new HashMap<>();
  private @Nullable DesiredPolicy last;
  private boolean mayHaveClosed = true;

  /** {@code sidePorts} lists an endpoint's ports on other bridges. */
  public OpenPorts(Kernel kernel, Function<String, List<String>> sidePorts) {
    this.kernel = kernel;
    this.sidePorts = sidePorts;
  }

  /** Call it after each attempt to enforce a policy, with the failures of that attempt. */
  public void close(long nowNanos, DesiredPolicy policy, List<ApplyFailure> failures) {
    // The previous agent's rules are taken to match the first plan.
    DesiredPolicy before = Objects.requireNonNullElse(last, policy);
    last = policy;
    Set<String> devices =
        failures.stream()
            .flatMap(failure -> Stream.ofNullable(failure.device()))
            .collect(Collectors.toSet());
    failing.keySet().retainAll(devices);
    if (devices.isEmpty()) {
      reconnect();
      return;
    }
    for (FilterNetwork network : policy.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        String device = port.port().deviceName();
        if (devices.contains(device)) {
          Failing state = failing.computeIfAbsent(device, _ -> new Failing(before, nowNanos));
          if (allowsMore(
              state.inForce(), network, port, nowNanos - state.sinceNanos() >= GRACE_NANOS)) {
            disconnect(port.port(), CLOSED);
          }
        }
      }
    }
  }

  /** Disconnects an endpoint whose rules are about to go, so that nothing reconnects it. */
  public void seal(LocalPort port) {
    disconnect(port, "weft: isolated");
  }

  /** Takes an endpoint's port off its bridge, and sets its other interfaces down. */
  private void disconnect(LocalPort port, String alias) {
    if (kernel.link(port.deviceName()).filter(link -> link.master() != null).isPresent()) {
      // Without its bridge, a port that is up would deliver frames to the host itself.
      kernel.change(new KernelChange.SetUp(port.deviceName(), false));
      kernel.change(new KernelChange.SetMaster(port.deviceName(), null));
    }
    Stream.concat(
            Stream.of(DeviceNames.gateway(port.endpointId())),
            sidePorts.apply(port.endpointId()).stream())
        .filter(name -> kernel.link(name).filter(LinkState::up).isPresent())
        .forEach(name -> {
          mayHaveClosed = true;
          kernel.changeAll(
              List.of(new KernelChange.SetAlias(name, alias), new KernelChange.SetUp(name, false)));
        });
  }

  private void reconnect() {
    if (mayHaveClosed) {
      kernel.snapshot().links().values().stream()
          .filter(link -> link.alias().equals(CLOSED))
          .forEach(link ->
              kernel.changeAll(
                  List.of(
                      new KernelChange.SetUp(link.name(), true),
                      new KernelChange.SetAlias(link.name(), ""))));
      mayHaveClosed = false;
    }
  }

  /**
   * Whether the installed policy leaves an isolated direction open or, if {@code overdue}, keeps
   * any withdrawn permission.
   */
  private static boolean allowsMore(
      DesiredPolicy installed, FilterNetwork network, FilterNetwork.Port port, boolean overdue) {
    for (FilterNetwork old : installed.networks()) {
      FilterNetwork.Port was = old.ports().get(port.port().endpointId());
      if (was == null || !old.known()) {
        continue;
      }
      for (PolicyDirection way : PolicyDirection.values()) {
        List<FilterPolicy> had = old.selecting(was, way);
        List<FilterPolicy> wanted = network.selecting(port, way);
        Predicate<FilterPolicy.Rule> withdrawn =
            rule -> rulesOf(wanted).noneMatch(rule::equals) || lostPeer(rule, old, network);
        if (!wanted.isEmpty() && (had.isEmpty() || (overdue && rulesOf(had).anyMatch(withdrawn)))) {
          return true;
        }
      }
    }
    return false;
  }

  private static Stream<FilterPolicy.Rule> rulesOf(List<FilterPolicy> policies) {
    return policies.stream().flatMap(policy -> policy.rules().stream());
  }

  /** Whether an address that a rule admitted now belongs to an endpoint that it does not admit. */
  private static boolean lostPeer(
      FilterPolicy.Rule rule, FilterNetwork old, FilterNetwork network) {
    List<InetAddress> lost = new ArrayList<>();
    network
        .addresses()
        .diff(
            old.addresses(),
            (ip, was, now) -> {
              if (was != null
                  && now != null
                  && !Collections.disjoint(rule.groups(), was.groups())
                  && Collections.disjoint(rule.groups(), now.groups())) {
                lost.add(ip);
              }
            });
    return !lost.isEmpty();
  }
}
