package io.weft.node.services;

import io.weft.hostnet.service.Listener;
import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the published ports that NAT cannot, as docker-proxy does. It listens on ephemeral ports,
 * so that a container can still bind the published one.
 */
public final class Ipv6Proxy implements Manager, AutoCloseable {
  /** The flow limit per protocol, so that clients cannot exhaust memory or file descriptors. */
  public static final int MAX_FLOWS = 4_096;

  private static final List<String> OWN_DEVICES = List.of(DeviceNames.BRIDGE, DeviceNames.GATEWAY);

  private static final IpAddress FIRST_SOURCE = IpAddress.parse("127.1.0.0");

  private final Kernel host;
  private final ProxyListeners listeners;
  private final ProxyRedirect redirect;
  private List<Listener> servers = List.of();
  private Map<ProxyFlows.Port, Frontend> applied = Map.of();

  private record Upstream(Frontend frontend) implements ProxyFlows.Target {
    @Override
    public InetSocketAddress address() {
      return new InetSocketAddress(frontend.address().ip(), frontend.address().port());
    }

    @Override
    public boolean admits(IpAddress client) {
      return frontend.admits(client);
    }

    /** Without backends there is no policy to check yet. */
    @Override
    public boolean isReady() {
      return !frontend.slots().isEmpty();
    }

    /**
     * A loopback source cannot leave by an uplink, and source hashing needs one for each client.
     */
    @Override
    public IpAddress source(IpAddress client) {
      return FIRST_SOURCE.plus(Arrays.hashCode(client.toBytes()) & 0xffff);
    }
  }

  public Ipv6Proxy(Kernel host, int maxFlows) {
    this.host = host;
    listeners = new ProxyListeners(maxFlows);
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

  /** Only a pass reports that the proxy is full. */
  @Override
  public boolean guard() {
    return listeners.isFull();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    Map<ProxyFlows.Port, Frontend> wanted = desired.services().map(this::ports).orElse(applied);
    if (depth != ReconcileDepth.CHANGES || !wanted.keySet().equals(applied.keySet())) {
      servers = wanted.isEmpty() ? List.of() : SocketTable.listeners();
    }
    if (!wanted.equals(applied)) {
      Map<ProxyFlows.Port, ProxyFlows.Target> targets = new HashMap<>();
      wanted.forEach((port, frontend) -> targets.put(port, new Upstream(frontend)));
      listeners.route(targets);
      applied = wanted;
    }
    List<ApplyFailure> failures = new ArrayList<>();
    wanted.forEach((port, frontend) -> listen(port, frontend.service(), failures));
    failures.addAll(redirect.apply(listeners.localPorts(), depth));
    if (listeners.isFull()) {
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
            .forEach(port ->
                ports.put(new ProxyFlows.Port(frontend.protocol(), own, port.port()), frontend));
      }
    }
    return Collections.unmodifiableMap(ports);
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
      listeners.stop(port);
      failures.add(cannotListen(port, service, "a container or program uses the port"));
      return;
    }
    listeners.listen(port, 0).ifPresent(cause -> failures.add(cannotListen(port, service, cause)));
  }

  /**
   * Whether an IPv6 server already listens on the port. A container's IPv6 clients often go through
   * docker-proxy, which a redirect would bypass.
   */
  private boolean isTaken(ProxyFlows.Port port) {
    return servers.stream()
        .anyMatch(new Listener(port.protocol(), new HostPort(port.ip(), port.number()))::overlaps);
  }

  private static ApplyFailure cannotListen(ProxyFlows.Port port, String service, String cause) {
    return new ApplyFailure(
        null,
        "service '%s' cannot listen on [%s]:%d: %s"
            .formatted(service, port.ip(), port.number(), cause));
  }

  @Override
  public void close() {
    listeners.close();
    redirect.close();
  }
}
