package io.weft.hostnet.gateway;

import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.Sysctl;
import java.util.List;
import java.util.Optional;

/**
 * Enables forwarding on single interfaces, so that replies reach endpoints, and undoes that.
 *
 * <p>The global switches are left alone. Docker sets its FORWARD policy to DROP only if it finds
 * the IPv4 one off, and the IPv6 one makes the host ignore router advertisements.
 */
final class Forwarding {
  private final Kernel host;
  private final ForwardingState state;

  /** The global forwarding sysctls that were off when Weft claimed the per-interface ones. */
  private List<Sysctl> assumedOff = List.of();

  Forwarding(Kernel host, ForwardingState state) {
    this.host = host;
    this.state = state;
  }

  /** The forwarding sysctl for packets that arrive on this interface. */
  static Sysctl of(boolean ipv6, String device) {
    return new Sysctl(ipv6, device, ipv6 ? "force_forwarding" : "forwarding");
  }

  /** Per-interface IPv6 forwarding needs Linux 6.17. */
  static boolean supportsIpv6() {
    return global(true).read().orElse(0) != 0 || of(true, "all").read().isPresent();
  }

  private static Sysctl global(boolean ipv6) {
    return new Sysctl(ipv6, "all", "forwarding");
  }

  private boolean isOn(Sysctl sysctl) {
    return host.sysctl(sysctl).orElse(0) != 0;
  }

  /**
   * Takes ownership of the needed switches that nobody else has turned on, and turns off those that
   * are no longer needed.
   *
   * @return the owned switches, for the caller to turn on once a filter guards them
   */
  List<Sysctl> claim(List<Sysctl> needed, boolean gateways) {
    Optional<List<Sysctl>> saved = state.load();
    List<Sysctl> before = saved.orElse(List.of());
    List<Sysctl> owned =
        needed.stream()
            .filter(s -> !isOn(global(s.ipv6())) && (before.contains(s) || !isOn(s)))
            .toList();
    for (Sysctl previous : before) {
      // Global IPv4 forwarding works by setting these same switches.
      if (!owned.contains(previous) && (previous.ipv6() || !isOn(global(false)))) {
        host.ensure(previous, 0);
      }
    }
    Optional<List<Sysctl>> next = gateways ? Optional.of(owned) : Optional.empty();
    if (!next.equals(saved)) {
      state.save(next);
    }
    assumedOff = owned.stream().map(s -> global(s.ipv6())).distinct().toList();
    return owned;
  }

  /** Whether another program has enabled global forwarding since the last {@link #claim}. */
  boolean superseded() {
    return assumedOff.stream().anyMatch(this::isOn);
  }

  /**
   * Enables forwarding on the gateways. Per-device sysctls disappear with their devices, so they
   * are not recorded.
   */
  void enableOnGateways(List<String> devices, List<Boolean> families) {
    for (boolean ipv6 : families) {
      if (!isOn(global(ipv6))) {
        devices.forEach(device -> host.ensure(of(ipv6, device), 1));
      }
    }
  }
}
