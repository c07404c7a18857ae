package io.weft.node.services;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RoutedEndpoint;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves containers' published ports where the engine has iptables off, as docker-proxy does, so
 * that the host's INPUT chain decides who reaches them.
 *
 * <p>The proxy connects to the published port itself, which the kernel still translates for the
 * host's own connections. Ingress policy lets the proxy's pass, so the proxy applies that policy.
 */
public final class ContainerProxy implements Manager, AutoCloseable {
  private final Kernel host;
  private final ProxyListeners listeners = new ProxyListeners(Ipv6Proxy.MAX_FLOWS);
  private PersistentMap<String, RoutedEndpoint> published = PersistentMap.empty();
  private PersistentMap<String, RoutedEndpoint> proxied = PersistentMap.empty();

  /** A container's port, with the clients that the ingress policies of its networks admit. */
  private record Upstream(InetSocketAddress address, IpAddress gateway, List<IpBlock> clients)
      implements ProxyFlows.Target {
    /** Refuses the proxy's own connection, which would loop after a flush of the NAT rules. */
    @Override
    public boolean admits(IpAddress client) {
      return !client.equals(gateway) && clients.stream().anyMatch(block -> block.contains(client));
    }

    @Override
    public IpAddress source(IpAddress client) {
      return gateway;
    }
  }

  public ContainerProxy(Kernel host) {
    this.host = host;
  }

  @Override
  public String name() {
    return "container-proxy";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "port-conflict",
        "a container's published port is not served: " + cause,
        Degradation.RETRYING);
  }

  /** Only a pass reports that the proxy is full. */
  @Override
  public boolean guard() {
    return listeners.isFull();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    desired
        .published()
        .diff(
            published,
            (id, _, now) ->
                proxied = proxied.with(id, now != null && now.isProxied() ? now : null));
    published = desired.published();
    Map<ProxyFlows.Port, ProxyFlows.Target> wanted = new LinkedHashMap<>();
    var filters =
        proxied.isEmpty()
            ? Map.<String, List<DesiredPolicy.Endpoint>>of()
            : desired.policy().publishedFilters();
    proxied.forEach((id, endpoint) ->
        desired.policy().networks().stream()
            .filter(network -> network.vni() == endpoint.vni())
            .forEach(network -> addPorts(id, endpoint, network, filters, wanted)));
    listeners.route(wanted);
    List<ApplyFailure> failures = new ArrayList<>();
    for (ProxyFlows.Port port : wanted.keySet()) {
      listeners
          .listen(port, port.number())
          .map(cause -> new HostPort(port.ip(), port.number()) + ": " + cause)
          .ifPresent(text -> failures.add(new ApplyFailure(null, text)));
    }
    if (listeners.isFull()) {
      failures.add(new ApplyFailure(null, "the proxy has too many connections"));
    }
    return ApplyReport.UNCHANGED.and(failures);
  }

  private void addPorts(
      String id,
      RoutedEndpoint endpoint,
      FilterNetwork network,
      Map<String, List<DesiredPolicy.Endpoint>> filters,
      Map<ProxyFlows.Port, ProxyFlows.Target> wanted) {
    FilterNetwork.Port local = network.ports().get(id);
    for (IpPrefix gateway : network.gateway()) {
      boolean ipv6 = gateway.isIpv6();
      if (local == null
          || endpoint.nat().has(ipv6)
          || endpoint.addresses().stream().noneMatch(ip -> (ip instanceof Inet6Address) == ipv6)) {
        continue;
      }
      List<IpAddress> addresses = addresses(ipv6);
      for (PortMapping mapping : endpoint.mappings()) {
        int number = mapping.host().port();
        PortRange target = new PortRange(mapping.protocol(), mapping.port(), mapping.port());

        List<DesiredPolicy.Endpoint> filtering = filters.get(DesiredPolicy.containerOf(local));
        List<IpBlock> clients =
            !network.known()
                ? List.of()
                : filtering == null
                    ? IpBlock.ANY
                    : DesiredPolicy.rulesFor(filtering, target)
                        .flatMap(rule -> rule.blocks().stream())
                        .toList();
        for (IpAddress own : addresses.stream().filter(mapping.host()::covers).toList()) {
          wanted.put(
              new ProxyFlows.Port(mapping.protocol(), own, number),
              new Upstream(
                  new InetSocketAddress(own.toInetAddress(), number), gateway.ip(), clients));
        }
      }
    }
  }

  private List<IpAddress> addresses(boolean ipv6) {
    return host.addresses().stream()
        .filter(own -> own.prefix().isIpv6() == ipv6 && !DeviceNames.isGateway(own.device()))
        .filter(own -> !ipv6 || !own.prefix().address().isLinkLocalAddress())
        .map(own -> own.prefix().ip())
        .filter(ip -> !ip.equals(HostPort.IPV6_LOOPBACK))
        .toList();
  }

  @Override
  public void close() {
    listeners.close();
  }
}
