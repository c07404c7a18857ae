package io.weft.vxlan.conntrack;

import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPort;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the connections within a network to another conntrack zone. Call {@link #prepare}, switch
 * the rules, and then call {@link #finish}.
 */
public final class ZoneMove {
  private static final Logger LOG = LoggerFactory.getLogger(ZoneMove.class);

  private record Flow(int protocol, IpPort source, IpPort destination) {}

  private final List<IpPrefix> subnets;
  private final int from;
  private final int to;
  private final Set<InetAddress> hostAddresses;
  private final Map<Flow, Integer> copiedStates = new HashMap<>();

  public ZoneMove(Kernel host, List<IpPrefix> subnets, int from, int to) {
    this.subnets = subnets;
    this.from = from;
    this.to = to;
    hostAddresses =
        host.addresses().stream().map(a -> a.prefix().address()).collect(Collectors.toSet());
  }

  public void prepare() {
    copy(false);
  }

  /** Copies what has changed since {@link #prepare}, and deletes the originals. */
  public void finish() {
    copy(true);
  }

  private void copy(boolean deleteOriginals) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      List<ConntrackEntry> entries =
          ConntrackEntry.dump(socket, ConntrackEntry.dumpRequest(0)).filter(this::moves).toList();
      List<MessageWriter> requests = new ArrayList<>();
      for (ConntrackEntry entry : entries) {
        Integer copied =
            copiedStates.put(
                new Flow(entry.protocol(), entry.source(), entry.destination()), entry.tcpState());
        if (copied == null || copied != entry.tcpState()) {
          requests.add(entry.copyWithNat(to));
          requests.add(entry.updateOfCopy(to));
        }
      }
      if (deleteOriginals) {
        entries.forEach(entry -> requests.add(entry.deletion()));
      }
      var _ = socket.execute(requests); // a copy may exist, and an original may have expired
    } catch (NetlinkException e) {
      LOG.warn("event=conntrack-move-failed cause=\"{}\"", e.getMessage());
    }
  }

  /** The host's own stack always uses zone 0. ICMP recovers with its next request. */
  private boolean moves(ConntrackEntry entry) {
    return entry.zone() == from
        && entry.destination().port() != 0
        && entry.addresses().allMatch(ip -> isInNetwork(ip) && !hostAddresses.contains(ip));
  }

  private boolean isInNetwork(InetAddress ip) {
    return subnets.stream().anyMatch(subnet -> subnet.contains(IpAddress.of(ip)));
  }
}
