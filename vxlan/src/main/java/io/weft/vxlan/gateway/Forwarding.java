package io.weft.vxlan.gateway;

import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkNews;
import io.weft.vxlan.netlink.NetlinkWatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enables forwarding on single interfaces, so that replies reach endpoints, and undoes that.
 *
 * <p>The global switches are left alone. Docker sets its FORWARD policy to DROP only if it finds
 * the IPv4 one off, and the IPv6 one makes the host ignore router advertisements.
 */
final class Forwarding {
  private static final int NETCONFMSG_BYTES = 4;
  private static final int NETCONFA_IFINDEX = 1;

  private final Path stateFile;

  /** Indexes of the gateway links that are known to forward. */
  private final Set<Integer> enabled = new HashSet<>();

  private @Nullable NetlinkNews notifications;

  /** The file tells the next agent which switches are Weft's. */
  Forwarding(Path stateFile) {
    this.stateFile = stateFile;
  }

  /** The switch for packets that arrive on this interface. */
  static Sysctl of(boolean ipv6, String device) {
    return new Sysctl(ipv6, device, ipv6 ? "force_forwarding" : "forwarding");
  }

  /** Per-interface IPv6 forwarding needs Linux 6.17. */
  static boolean supportsIpv6() {
    return isGlobal(true) || of(true, "all").exists();
  }

  private static boolean isGlobal(boolean ipv6) {
    return new Sysctl(ipv6, "all", "forwarding").isOn();
  }

  boolean inUse() {
    return Files.exists(stateFile);
  }

  /**
   * Takes ownership of the needed switches that nobody else has turned on, and turns off those that
   * are no longer needed.
   *
   * @return the owned switches, for the caller to turn on once a filter guards them
   */
  List<Sysctl> claim(List<Sysctl> needed, boolean gateways) {
    try {
      List<Sysctl> before = read();
      List<Sysctl> owned =
          needed.stream()
              .filter(s -> !isGlobal(s.ipv6()) && (before.contains(s) || !s.isOn()))
              .toList();
      for (Sysctl previous : before) {
        // Global IPv4 forwarding works by setting these same switches.
        if (!owned.contains(previous) && (previous.ipv6() || !isGlobal(false))) {
          previous.set(false);
        }
      }
      if (!gateways) {
        Files.deleteIfExists(stateFile);
      } else if (!owned.equals(before) || !inUse()) {
        write(owned);
      }
      return owned;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot update " + stateFile + ": " + e, e);
    }
  }

  /** Touches only new links and those whose switches have changed. These go with their links. */
  void enableOnGateways(List<LinkState> gateways, List<Boolean> families) {
    if (notifications == null) {
      notifications = new NetlinkNews(Netlink.PROTOCOL_ROUTE, NetlinkWatch.NETCONF);
    }
    for (NetlinkMessage message : notifications.take(enabled::clear)) {
      int index = message.attributes(NETCONFMSG_BYTES).u32(NETCONFA_IFINDEX, -1);
      if (index < 0) {
        enabled.clear(); // a global switch
      } else {
        enabled.remove(index);
      }
    }
    for (LinkState link : gateways) {
      if (!enabled.contains(link.index())) {
        families.stream()
            .filter(ipv6 -> !isGlobal(ipv6))
            .forEach(ipv6 -> of(ipv6, link.name()).set(true));
        enabled.add(link.index());
      }
    }
  }

  void stopWatching() {
    enabled.clear();
    if (notifications != null) {
      notifications.close();
      notifications = null;
    }
  }

  private List<Sysctl> read() throws IOException {
    if (!inUse()) {
      return List.of();
    }
    return Files.readAllLines(stateFile).stream()
        .map(line -> of(line.startsWith("ipv6 "), line.substring(line.indexOf(' ') + 1)))
        .toList();
  }

  private void write(List<Sysctl> owned) throws IOException {
    Path next = Path.of(stateFile + ".new");
    Files.write(
        next, owned.stream().map(s -> (s.ipv6() ? "ipv6 " : "ipv4 ") + s.device()).toList());
    Files.move(next, stateFile, StandardCopyOption.ATOMIC_MOVE);
  }
}
