package io.weft.node.agent;

import io.weft.gossip.IpText;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.node.api.ApiException;
import io.weft.node.config.Underlay;
import io.weft.node.datadir.LastUnderlay;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.kernel.AddressOwner;
import io.weft.vxlan.kernel.LinkState;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The address that an agent starts on. A host whose network is not up yet starts offline on its
 * last one, which is the same state as losing the address while running.
 */
record UnderlayStart(Underlay underlay, LastUnderlay link, boolean offline) {
  /**
   * Chooses the address to start on. Refuses a missing address that this host has not run on, since
   * that is likely a mistake.
   */
  static UnderlayStart choose(WeftConfig settings, List<PeerAddress> peers) {
    LastUnderlay last = LastUnderlay.load(settings.dataDir());
    boolean detected = settings.advertise().isEmpty() && settings.bind().isEmpty();
    Underlay underlay =
        last != null && detected ? detect(settings, peers, last) : Underlay.of(settings, peers);
    InetAddress local = underlay.local();
    if (last != null && last.address().equals(local) && !isUsable(local)) {
      return new UnderlayStart(underlay, last, true);
    }
    return new UnderlayStart(
        underlay, new LastUnderlay(local, deviceOf(local), underlay.linkMtu()), false);
  }

  /**
   * Detects the address, but keeps the last one if the result has the wrong interface or family.
   * Such an address may come up first, and peers could not reach it.
   */
  private static Underlay detect(WeftConfig settings, List<PeerAddress> peers, LastUnderlay last) {
    Underlay former = new Underlay(last.address(), last.address());
    try {
      Underlay found = Underlay.of(settings, peers);
      InetAddress ip = found.local();
      boolean family =
          ip.getClass().equals(last.address().getClass())
              || peers.stream().anyMatch(peer -> peer.hasFamilyOf(ip));
      boolean uplink =
          PeerLookup.localAddress(peers).isPresent() || deviceOf(ip).equals(last.device());
      return family && uplink ? found : former;
    } catch (ApiException _) {
      return former;
    }
  }

  private static String deviceOf(InetAddress address) {
    return AddressOwner.of(address).map(LinkState::name).orElse("");
  }

  /**
   * Whether the address is ready for use. An IPv6 address on a link without carrier is present but
   * tentative.
   */
  private static boolean isUsable(InetAddress address) {
    try (var _ = new DatagramSocket(0, address)) {
      return AddressOwner.of(address).isPresent();
    } catch (SocketException _) {
      return false;
    }
  }

  String explain(WeftConfig settings, List<PeerAddress> peers) {
    return offline
        ? "the network is down; starting on the last address, " + IpText.of(underlay.local())
        : Underlay.explain(settings, peers);
  }

  /** Lets sockets bind to the missing address until closed. The JDK has no IP_FREEBIND. */
  Closeable allowBinding() throws IOException {
    Path sysctl =
        Path.of(
            "/proc/sys/net",
            underlay.local() instanceof Inet6Address ? "ipv6" : "ipv4",
            "ip_nonlocal_bind");
    if (!offline || !Files.readAllLines(sysctl).getFirst().equals("0")) {
      return () -> {};
    }
    if (!Files.isWritable(sysctl)) {
      throw new IOException(
          "no interface on this host has the address %s: restore it, or let the agent write %s"
              .formatted(IpText.of(underlay.local()), sysctl));
    }
    Files.writeString(sysctl, "1", StandardOpenOption.WRITE);
    return () -> Files.writeString(sysctl, "0", StandardOpenOption.WRITE);
  }
}
