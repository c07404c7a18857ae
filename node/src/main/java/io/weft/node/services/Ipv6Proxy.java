package io.weft.node.services;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange.Protocol;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the published ports that NAT cannot, as docker-proxy does. It listens on ephemeral ports,
 * so that a container can still bind the published one, and on each address separately, since a
 * wildcard socket would send UDP replies from any address.
 */
public final class Ipv6Proxy implements Manager, AutoCloseable {
  /** The flow limit per protocol, so that clients cannot exhaust memory or file descriptors. */
  public static final int MAX_FLOWS = 4_096;

  private static final List<String> OWN_DEVICES = List.of(DeviceNames.BRIDGE, DeviceNames.GATEWAY);

  private final Kernel host;
  private final Map<ProxyFlows.Port, Channel> listeners = new HashMap<>();
  private final ProxyFlows flows;
  private final ProxyRedirect redirect;
  private final Map<Protocol, List<HostPort>> servers = new EnumMap<>(Protocol.class);
  private Map<ProxyFlows.Port, Frontend> applied = Map.of();
  private @Nullable EventLoop loop;

  public Ipv6Proxy(Kernel host, int maxFlows) {
    this.host = host;
    flows = new ProxyFlows(maxFlows);
    redirect = new ProxyRedirect(host);
  }

  @Override
  public String name() {
    return "ipv6-proxy";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "service-not-published",
        "IPv6 clients are not served: " + failure.text(),
        "remove the cause, or publish on 0.0.0.0 to serve only IPv4");
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    Map<ProxyFlows.Port, Frontend> wanted = desired.services().map(this::ports).orElse(applied);
    if (depth != ReconcileDepth.CHANGES || !wanted.keySet().equals(applied.keySet())) {
      servers.clear();
    }
    if (!wanted.equals(applied)) {
      for (ProxyFlows.Port port : List.copyOf(listeners.keySet())) {
        if (!wanted.containsKey(port)) {
          stopListening(port);
        }
      }
      loop().submit(() -> flows.route(wanted)).syncUninterruptibly();
      applied = wanted;
    }
    List<ApplyFailure> failures = new ArrayList<>();
    wanted.forEach((port, frontend) -> listen(port, frontend.service(), failures));
    Map<ProxyFlows.Port, Integer> targets = new HashMap<>();
    listeners.forEach(
        (port, listener) ->
            targets.put(port, ((InetSocketAddress) listener.localAddress()).getPort()));
    failures.addAll(redirect.apply(targets, depth));
    if (flows.isFull()) {
      failures.add(
          new ApplyFailure(
              null, "the proxy has too many connections; a dual-stack network needs no proxy"));
    }
    return ApplyReport.UNCHANGED.and(failures);
  }

  private Map<ProxyFlows.Port, Frontend> ports(List<ServiceNetwork> networks) {
    List<Frontend> frontends =
        networks.stream()
            .flatMap(n -> n.frontends().stream())
            .filter(f -> !f.proxied().isEmpty())
            .toList();
    if (frontends.isEmpty()) {
      return Map.of();
    }
    Map<ProxyFlows.Port, Frontend> ports = new LinkedHashMap<>();
    for (IpAddress own : addresses()) {
      for (Frontend frontend : frontends) {
        frontend.proxied().stream()
            .filter(port -> port.covers(own))
            .forEach(
                port ->
                    ports.put(
                        new ProxyFlows.Port(frontend.protocol(), own, port.port()), frontend));
      }
    }
    return ports;
  }

  private List<IpAddress> addresses() {
    return host.addresses().stream()
        .filter(own -> own.prefix().isIpv6() && !own.prefix().address().isLinkLocalAddress())
        .filter(own -> OWN_DEVICES.stream().noneMatch(own.device()::startsWith))
        .map(own -> own.prefix().ip())
        .toList();
  }

  private void listen(ProxyFlows.Port port, String service, List<ApplyFailure> failures) {
    if (isTaken(port)) {
      stopListening(port);
      failures.add(cannotListen(port, service, "a container or program uses the port"));
      return;
    }
    Channel open = listeners.get(port);
    if (open != null && open.isOpen()) {
      return;
    }
    listeners.remove(port);
    ChannelFuture bound =
        port.protocol() == Protocol.TCP
            ? TcpProxy.listen(loop(), port, flows)
            : UdpProxy.listen(loop(), port, flows);
    if (bound.awaitUninterruptibly().isSuccess()) {
      listeners.put(port, bound.channel());
    } else if (!isTentative(port.ip())) {
      failures.add(cannotListen(port, service, String.valueOf(bound.cause().getMessage())));
    }
  }

  /**
   * Whether an IPv6 server already listens on the port. A container's IPv6 clients often go through
   * docker-proxy, which a redirect would bypass.
   */
  private boolean isTaken(ProxyFlows.Port port) {
    return servers.computeIfAbsent(port.protocol(), SocketTable::ipv6Listeners).stream()
        .anyMatch(server -> server.port() == port.number() && server.covers(port.ip()));
  }

  private void stopListening(ProxyFlows.Port port) {
    Channel listener = listeners.remove(port);
    if (listener != null) {
      var _ = listener.close().addListener(_ -> flows.closeUdp(port));
    }
  }

  private static ApplyFailure cannotListen(ProxyFlows.Port port, String service, String cause) {
    return new ApplyFailure(
        null,
        "service '%s' cannot listen on [%s]:%d: %s"
            .formatted(service, port.ip(), port.number(), cause));
  }

  /**
   * Whether the address cannot be bound yet. The end of duplicate address detection causes another
   * pass.
   */
  private static boolean isTentative(IpAddress address) {
    try (var _ = new DatagramSocket(0, address.toInetAddress())) {
      return false;
    } catch (IOException e) {
      return e instanceof BindException;
    }
  }

  /**
   * The proxy's event loop. Its thread starts on first use, and inherits the caller's network
   * namespace.
   */
  private EventLoop loop() {
    if (loop == null) {
      loop =
          new MultiThreadIoEventLoopGroup(
                  1, new DefaultThreadFactory("weft-proxy", true), NioIoHandler.newFactory())
              .next();
    }
    return loop;
  }

  @Override
  public void close() {
    if (loop != null) {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
    redirect.close();
  }
}
