package io.weft.overlay.agent.membership;

import io.weft.gossip.IpText;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.UdpWish;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the NATs between this host and its peers, which ESP as protocol 50 does not pass
 * (docs/internals/roaming.md). The sign is IKE's (RFC 7296, section 2.23): a peer's datagrams come
 * from another address than it says that it has.
 *
 * <p>Only one end may see that. The other reads it in this host's record and says the same in its
 * own, so that either can start anew and is told again. It holds until one of the two moves.
 */
public final class NatDetector implements Controller {
  /** For so long datagrams must come from there: a peer that moves sends a few that look alike. */
  public static final long DOUBT_MILLIS = 10_000;

  /** A datagram after so long is the first again: strays do not add up. */
  public static final long LAPSE_MILLIS = 600_000;

  /** A datagram has come from elsewhere than a peer's home. */
  private record Doubt(InetAddress home, InetAddress from, long untilNanos, long lapseNanos) {}

  private final HostContext context;
  private final Directory directory;
  private final Routing routing;
  private final TreeMap<NodeId, Doubt> doubts = new TreeMap<>();

  /** The peers beyond a NAT, and their homes. */
  private final TreeMap<NodeId, InetAddress> beyond = new TreeMap<>();

  /** Peers whose request for UDP is not echoed, because UDP has failed. */
  private final TreeSet<NodeId> withdrawn = new TreeSet<>();

  private UdpWish wish = UdpWish.NONE;

  public NatDetector(Cluster cluster) {
    this.context = cluster.context();
    this.directory = cluster.directory();
    this.routing = cluster.routing();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MembersChanged.class, _ -> refresh());
  }

  /** With whom this host wants ESP in UDP. */
  public UdpWish wish() {
    return context.options.alwaysUdp() ? UdpWish.ALWAYS : wish;
  }

  /**
   * Requests UDP for a tunnel, or withdraws the request. The tunnel uses UDP while either end wants
   * it.
   *
   * @return whether anything changed
   */
  public boolean requestUdp(NodeId peer, boolean wanted) {
    InetAddress home = home(peer);
    if (home == null || wanted == beyond.containsKey(peer)) {
      return false;
    }
    if (wanted) {
      beyond.put(peer, home);
    } else {
      beyond.remove(peer);
      withdrawn.add(peer);
    }
    rewish();
    return true;
  }

  private boolean requestsUdp(@Nullable HostRecord host) {
    return host != null && host.udp().with().contains(context.options.address().ip());
  }

  /** An authentic datagram of a peer has come from this address. */
  void heard(NodeId peer, InetAddress from) {
    InetAddress home = home(peer);
    if (home == null || home.equals(from) || beyond.containsKey(peer)) {
      return; // one from home proves nothing: a NAT leaves answers alone
    }
    if (routing.enabled() && (routing.behindNat(peer) || routing.behindNat(context.self))) {
      doubts.remove(peer);
      return; // path selection crosses that NAT without replacing the keys
    }
    if (!directory.isAt(peer, home)) {
      return; // it has moved, and its record has yet to come
    }
    Doubt doubt = doubts.get(peer);
    if (doubt == null || !doubt.from().equals(from) || context.now() > doubt.lapseNanos()) {
      doubts.put(
          peer,
          new Doubt(home, from, context.inMillis(DOUBT_MILLIS), context.inMillis(LAPSE_MILLIS)));
    } else if (context.now() >= doubt.untilNanos()) {
      found(peer, home, "its gossip comes from " + IpText.of(from) + ", not " + IpText.of(home));
      rewish();
    }
  }

  /** The peers' records have been read anew. */
  void refresh() {
    doubts.entrySet().removeIf(doubt -> !doubt.getValue().home().equals(home(doubt.getKey())));
    beyond.entrySet().removeIf(peer -> !peer.getValue().equals(home(peer.getKey())));
    withdrawn.removeIf(peer -> !requestsUdp(directory.host(peer)));
    directory.hosts().forEach(this::read);
    rewish();
  }

  private void read(NodeId peer, HostRecord host) {
    if (requestsUdp(host)
        && !withdrawn.contains(peer)
        && home(peer) != null
        && !beyond.containsKey(peer)) {
      found(peer, host.vtep(), "it reports a NAT or firewall between itself and this host");
    }
  }

  /** Where a peer's tunnel ends; null unless that could do without UDP. */
  private @Nullable InetAddress home(NodeId peer) {
    if (context.options.driver() != DriverKind.KERNEL || context.options.alwaysUdp()) {
      return null;
    }
    HostRecord host = directory.host(peer);
    if (host == null || host.driver() != DriverKind.KERNEL || host.udp().equals(UdpWish.ALWAYS)) {
      return null;
    }
    return host.vtep();
  }

  private void found(NodeId peer, InetAddress home, String sign) {
    doubts.remove(peer);
    beyond.put(peer, home);
    context.event("nat-found", directory.nameOf(peer), sign + "; using ESP in UDP");
  }

  private void rewish() {
    UdpWish now = UdpWish.of(beyond.values());
    if (!now.equals(wish)) {
      wish = now;
      context.planIsStale();
    }
  }
}
