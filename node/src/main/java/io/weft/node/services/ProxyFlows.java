package io.weft.node.services;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Admits the proxy's clients and tracks their upstream connections. Use it on the event loop. */
final class ProxyFlows {
  /** A published port on one address. */
  record Port(Protocol protocol, IpAddress ip, int number) {}

  /** Where a port leads. */
  interface Target {
    InetSocketAddress address();

    /** Whether policy lets this client through. */
    boolean admits(IpAddress client);

    /** Whether it takes new connections. */
    default boolean isReady() {
      return true;
    }

    /** The source address of a client's upstream connection. */
    IpAddress source(IpAddress client);
  }

  private record Key(Port port, InetSocketAddress client) {}

  private record Flow(Key key, InetSocketAddress address, ChannelFuture upstream) {}

  private final Set<Flow> tcp = new HashSet<>();

  /** The UDP flows, least recently used first. */
  private final SequencedMap<Key, Flow> udp = new LinkedHashMap<>();

  private final int limit;
  private volatile boolean full;
  private Map<Port, Target> targets = Map.of();

  ProxyFlows(int limit) {
    this.limit = limit;
  }

  /** Sets where the ports lead, and cuts the flows that this no longer allows (INV-POL-1). */
  void route(Map<Port, Target> next) {
    targets = next;
    for (Flow flow : Stream.concat(tcp.stream(), udp.values().stream()).toList()) {
      Target target = admitting(flow.key());
      if (target == null || !target.address().equals(flow.address())) {
        var _ = flow.upstream().channel().close();
      }
    }
  }

  /** Ends the UDP flows of a closed listener, through which their replies went. */
  void closeUdp(Port port) {
    for (Flow flow : List.copyOf(udp.values())) {
      if (flow.key().port().equals(port)) {
        var _ = flow.upstream().channel().close();
      }
    }
  }

  /** Connects a client to its service; null if it is refused. */
  @Nullable ChannelFuture openTcp(Port port, InetSocketAddress client, Bootstrap upstream) {
    if (tcp.size() >= limit) {
      full = true;
      return null;
    }
    Flow flow = open(new Key(port, client), upstream);
    if (flow == null) {
      return null;
    }
    tcp.add(flow);
    var _ = flow.upstream().channel().closeFuture().addListener(_ -> closedTcp(flow));
    return flow.upstream();
  }

  private void closedTcp(Flow flow) {
    tcp.remove(flow);
    if (tcp.size() < limit * 3 / 4) {
      full = false;
    }
  }

  /** Finds or opens a client's flow; null if it is refused. */
  @Nullable ChannelFuture openUdp(
      Port port, InetSocketAddress client, Supplier<Bootstrap> upstream) {
    Key key = new Key(port, client);
    Flow flow = udp.containsKey(key) ? udp.get(key) : open(key, upstream.get());
    if (flow == null) {
      return null;
    }
    if (udp.putLast(key, flow) == null) {
      var _ = flow.upstream().channel().closeFuture().addListener(_ -> udp.remove(key, flow));
    }
    if (udp.size() > limit) {
      var _ = udp.sequencedValues().removeFirst().upstream().channel().close();
    }
    return flow.upstream();
  }

  /** Whether a connection was over the limit, and their number is still near it. Thread-safe. */
  boolean isFull() {
    return full;
  }

  private @Nullable Flow open(Key key, Bootstrap upstream) {
    Target target = admitting(key);
    if (target == null || !target.isReady()) {
      return null;
    }
    IpAddress source = target.source(IpAddress.of(key.client().getAddress()));
    ChannelFuture connected =
        upstream.connect(target.address(), new InetSocketAddress(source.toInetAddress(), 0));
    return connected.cause() == null ? new Flow(key, target.address(), connected) : null;
  }

  private @Nullable Target admitting(Key key) {
    Target target = targets.get(key.port());
    return target != null && target.admits(IpAddress.of(key.client().getAddress())) ? target : null;
  }
}
