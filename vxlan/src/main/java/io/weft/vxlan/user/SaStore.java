package io.weft.vxlan.user;

import io.weft.collect.BoundedMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.esp.InboundSa;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.esp.ReplayWindow;
import io.weft.vxlan.roaming.PeerLocation;
import io.weft.vxlan.scope.FrameFilter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the encryptor threads' tables from the desired tunnels, and enforces INV-SEC-2: an
 * unchanged SA keeps its object, and a removed key that returns resumes its counter and replay
 * window. Only a hash of a removed key is retained; the key itself is left to the garbage
 * collector.
 *
 * <p>Each SA and replay window belongs to one queue, so threads never share them.
 */
final class SaStore {
  /** The limit on remembered keys, far more than are ever live between two hosts. */
  static final int MAX_REMEMBERED_KEYS = 16_384;

  private record Owned<T>(SecurityAssociation from, T sa) {}

  private record Peer(int port, TunnelPath path, PeerCounters counters, PeerLocation where) {}

  private record Window(int queue, ReplayWindow seen) {}

  private final AeadProvider crypto;
  private final Steering steering;
  private final Map<ByteBuffer, AtomicLong> counters =
      BoundedMap.inAccessOrder(MAX_REMEMBERED_KEYS);
  private final Map<ByteBuffer, Window> windows = BoundedMap.inAccessOrder(MAX_REMEMBERED_KEYS);
  private final SortedMap<InetAddress, Peer> peers = new TreeMap<>(AddressOrder.BY_OCTETS);
  private Map<Integer, Owned<InboundSa>> inbound = Map.of();
  private Map<InetAddress, Owned<OutboundSa>> outbound = Map.of();

  SaStore(AeadProvider crypto, Steering steering) {
    this.steering = steering;
    this.crypto = crypto;
  }

  synchronized Map<InetAddress, Encryptor.PeerStats> stats() {
    Map<InetAddress, Encryptor.PeerStats> all = new HashMap<>();
    peers.forEach((address, peer) -> all.put(address, peer.counters().read(peer.where().away())));
    return all;
  }

  /** Exports a tunnel's counters. The threads must have stopped. */
  synchronized Handover handOver(DesiredTunnel tunnel) {
    SecurityAssociation out = tunnel.outbound();
    return new Handover(
        tunnel,
        out == null ? 0 : Objects.requireNonNull(counters.get(fingerprint(out))).get(),
        tunnel.inbound().stream()
            .map(sa -> Objects.requireNonNull(windows.get(fingerprint(sa))).seen().highest())
            .toList());
  }

  /** Imports a tunnel's counters. Must precede the first {@link #build}. */
  synchronized void takeOver(Handover left) {
    DesiredTunnel tunnel = left.tunnel();
    if (tunnel.outbound() != null) {
      counters.put(fingerprint(tunnel.outbound()), new AtomicLong(left.sent()));
    }
    for (int i = 0; i < tunnel.inbound().size(); i++) {
      ReplayWindow seen = ReplayWindow.after(left.received().get(i));
      windows.put(
          fingerprint(tunnel.inbound().get(i)), new Window(steering.queueOf(tunnel.peer()), seen));
    }
  }

  synchronized boolean hasReceived(int spi) {
    Owned<InboundSa> known = inbound.get(spi);
    return known != null && known.sa().packets() > 0;
  }

  /**
   * Builds one table per queue.
   *
   * @throws IllegalArgumentException if a key serves both directions or two queues, or two SAs
   *     share an SPI; the current tables stay in effect
   */
  synchronized List<TunnelTable> build(List<DesiredTunnel> tunnels) {
    check(tunnels);
    Map<Integer, Owned<InboundSa>> nextInbound = new HashMap<>();
    Map<InetAddress, Owned<OutboundSa>> nextOutbound = new HashMap<>();
    Map<Integer, List<DesiredTunnel>> byQueue =
        tunnels.stream().collect(Collectors.groupingBy(tunnel -> steering.queueOf(tunnel.peer())));
    List<TunnelTable> tables = new ArrayList<>();
    for (int queue = 0; queue < steering.queues(); queue++) {
      tables.add(table(byQueue.getOrDefault(queue, List.of()), nextInbound, nextOutbound));
    }
    inbound = nextInbound;
    outbound = nextOutbound;
    peers.keySet().retainAll(tunnels.stream().map(DesiredTunnel::peer).collect(Collectors.toSet()));
    return tables;
  }

  private TunnelTable table(
      List<DesiredTunnel> tunnels,
      Map<Integer, Owned<InboundSa>> nextInbound,
      Map<InetAddress, Owned<OutboundSa>> nextOutbound) {
    Map<InetAddress, TunnelTable.Path> paths = new HashMap<>();
    Map<Integer, TunnelTable.Entrance> entrances = new HashMap<>();
    for (DesiredTunnel tunnel : tunnels) {
      InetAddress peer = tunnel.peer();
      Peer known = peerOf(tunnel);
      FrameFilter filter = FrameFilter.of(tunnel);
      @Nullable InboundSa newest = null;
      for (SecurityAssociation sa : tunnel.inbound().reversed()) {
        Owned<InboundSa> owned = inboundFor(steering.queueOf(peer), sa);
        nextInbound.put(sa.spi(), owned);
        entrances.put(
            sa.spi(),
            new TunnelTable.Entrance(
                known.counters(),
                known.where(),
                AddressTable.high(peer),
                AddressTable.low(peer),
                owned.sa(),
                newest,
                filter));
        newest = newest == null ? owned.sa() : newest;
      }
      @Nullable OutboundSa out = null;
      if (tunnel.outbound() != null) {
        Owned<OutboundSa> owned = outboundFor(peer, tunnel.outbound());
        nextOutbound.put(peer, owned);
        out = owned.sa();
      }
      String link = tunnel.path() instanceof TunnelPath.Link(String node) ? node : null;
      paths.put(peer, new TunnelTable.Path(known.counters(), known.where(), out, link));
    }

    return TunnelTable.of(paths, entrances);
  }

  /**
   * Finds or creates a peer's state. Peer state survives rekeying; its roamed location is reset
   * when the port or path changes.
   */
  private Peer peerOf(DesiredTunnel tunnel) {
    Peer peer = peers.get(tunnel.peer());
    TunnelPath path = tunnel.path() instanceof TunnelPath.Hop hop ? hop : TunnelPath.HOME;
    if (peer == null || peer.port() != tunnel.udpPort() || !peer.path().equals(path)) {
      InetSocketAddress home = new InetSocketAddress(tunnel.peer(), tunnel.udpPort());
      PeerCounters counted = peer == null ? new PeerCounters() : peer.counters();
      PeerLocation where =
          switch (tunnel.path()) {
            case TunnelPath.Udp hop -> PeerLocation.pinned(hop.address());
            case TunnelPath.Link _ -> PeerLocation.pinned(home);
            case TunnelPath.Home _ ->
                peer != null && peer.path() instanceof TunnelPath.Hop
                    ? PeerLocation.returned(home, System.nanoTime())
                    : new PeerLocation(home, System.nanoTime());
          };
      peer = new Peer(home.getPort(), path, counted, where);
      peers.put(tunnel.peer(), peer);
    }
    return peer;
  }

  private static void check(List<DesiredTunnel> tunnels) {
    Set<ByteBuffer> inboundKeys = new HashSet<>();
    Set<Integer> spis = new HashSet<>();
    for (DesiredTunnel tunnel : tunnels) {
      for (SecurityAssociation sa : tunnel.inbound()) {
        inboundKeys.add(fingerprint(sa));
        if (!spis.add(sa.spi())) {
          throw new IllegalArgumentException("two inbound SAs have the same SPI: " + sa);
        }
      }
    }
    for (DesiredTunnel tunnel : tunnels) {
      if (tunnel.outbound() != null && inboundKeys.contains(fingerprint(tunnel.outbound()))) {
        throw new IllegalArgumentException(
            "one key must not serve both directions: " + tunnel.outbound());
      }
    }
  }

  private Owned<InboundSa> inboundFor(int queue, SecurityAssociation from) {
    Window window =
        windows.computeIfAbsent(fingerprint(from), key -> new Window(queue, new ReplayWindow()));
    if (window.queue() != queue) {
      throw new IllegalArgumentException("a key cannot be reused for another peer: " + from);
    }
    Owned<InboundSa> known = inbound.get(from.spi());
    if (known != null && known.from().equals(from)) {
      return known;
    }

    return new Owned<>(
        from, new InboundSa(from.spi(), from.salt4(), crypto.create(from.key32()), window.seen()));
  }

  private Owned<OutboundSa> outboundFor(InetAddress peer, SecurityAssociation from) {
    // Looked up each time, so that the LRU never evicts a key in use.
    AtomicLong counter = counters.computeIfAbsent(fingerprint(from), key -> new AtomicLong());
    Owned<OutboundSa> known = outbound.get(peer);
    if (known != null && known.from().equals(from)) {
      return known;
    }
    return new Owned<>(
        from, new OutboundSa(from.spi(), from.salt4(), crypto.create(from.key32()), counter));
  }

  /** Hashes the key and salt, which define the nonce space. */
  private static ByteBuffer fingerprint(SecurityAssociation sa) {
    try {
      MessageDigest hash = MessageDigest.getInstance("SHA-256");
      hash.update(sa.key32());
      return ByteBuffer.wrap(hash.digest(sa.salt4()));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
