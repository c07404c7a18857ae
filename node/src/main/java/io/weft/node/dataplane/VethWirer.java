package io.weft.node.dataplane;

import io.weft.hostnet.gateway.HostAccess;
import io.weft.hostnet.gateway.PublishedPorts;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.vxlan.attach.PortWiring;
import java.nio.file.Path;

/** Makes endpoints' interfaces as veth pairs in this host's kernel. */
public final class VethWirer implements PortWirer {
  /** The agent's own namespace, by a path that stays valid across restarts. */
  public static final String HOST_NETNS = "/proc/self/ns/net";

  private final PortWiring wiring;
  private final PolicyManager policy;
  private final HostAccess access;
  private final PublishedPorts published;

  VethWirer(PortWiring wiring, PolicyManager policy, HostAccess access, PublishedPorts published) {
    this.wiring = wiring;
    this.policy = policy;
    this.access = access;
    this.published = published;
  }

  @Override
  public void attach(WireOrder order) {
    if (order.netns().isEmpty()) {
      wiring.create(order.ifName(), order.endpointId(), order.mac(), order.mtu());
      return;
    }
    wiring.attach(
        Path.of(order.netns()),
        order.ifName(),
        order.endpointId(),
        order.mac(),
        order.addresses(),
        order.mtu(),
        order.routers(),
        () -> beforeUp(order));
    if (order.defaultRoute()) {
      addDefaultRoute(order);
    }
  }

  private void beforeUp(WireOrder order) {
    if (order.netns().equals(HOST_NETNS)) {
      access.prepareExposed(order.addresses());
    }
    if (order.shut()) {
      policy.shut(order);
    }
  }

  private void addDefaultRoute(WireOrder order) {
    boolean ipv6 = order.addresses().stream().anyMatch(IpPrefix::isIpv6);
    try {
      access.addDefaultRoute(order.endpointId(), Path.of(order.netns()), order.mtu(), ipv6);
    } catch (RuntimeException e) {
      detach(order.endpointId());
      throw e;
    }
  }

  @Override
  public void detach(String endpointId) {
    published.detach(endpointId);
    wiring.detach(endpointId);
    policy.detached(endpointId);
    access.reconcile(); // a failure is retried and reported with the next plan
  }
}
