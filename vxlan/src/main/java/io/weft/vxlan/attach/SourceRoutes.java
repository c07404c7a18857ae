package io.weft.vxlan.attach;

import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.MissingCapabilityException;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.PolicyRouting;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes by source in a namespace that has several endpoints of one network. Linux would send all
 * replies through the first interface, where the source checks drop the others' addresses.
 */
public final class SourceRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(SourceRoutes.class);

  private record Endpoint(LocalPort port, String netns) {
    static Endpoint of(FilterNetwork.Port port) {
      return new Endpoint(port.port(), port.netns());
    }
  }

  private record Group(int vni, Object namespaceInode) {}

  private record Installed(int device, List<IpPrefix> addresses) {}

  private final Map<Endpoint, Group> groups = new HashMap<>();
  private final Map<Group, Set<Endpoint>> members = new HashMap<>();
  private final Map<Endpoint, Installed> installed = new HashMap<>();
  private Map<Integer, FilterNetwork> applied = Map.of();

  public void apply(List<FilterNetwork> networks) {
    Map<Integer, FilterNetwork> next = new HashMap<>();
    networks.forEach(network -> next.put(network.vni(), network));
    Set<Integer> vnis = new HashSet<>(applied.keySet());
    vnis.addAll(next.keySet());
    for (int vni : vnis) {
      FilterNetwork none = FilterNetwork.empty(vni);
      next.getOrDefault(vni, none)
          .ports()
          .diff(applied.getOrDefault(vni, none).ports(), (_, old, port) -> update(vni, old, port));
    }
    applied = next;
  }

  private void update(
      int vni, FilterNetwork.@Nullable Port old, FilterNetwork.@Nullable Port port) {
    if (old != null && port != null && old.netns().equals(port.netns())) {
      return;
    }
    if (old != null) {
      remove(Endpoint.of(old));
    }
    if (port != null && !port.netns().isEmpty()) {
      add(vni, Endpoint.of(port));
    }
  }

  private void add(int vni, Endpoint endpoint) {
    Group group;
    try {
      group = new Group(vni, Files.getAttribute(Path.of(endpoint.netns()), "unix:ino"));
    } catch (IOException | InvalidPathException _) {
      return; // the namespace cannot be entered either
    }
    groups.put(endpoint, group);
    Set<Endpoint> siblings = members.computeIfAbsent(group, _ -> new HashSet<>());
    siblings.add(endpoint);
    if (siblings.size() > 1) {
      siblings.stream().filter(e -> !installed.containsKey(e)).forEach(this::install);
    }
  }

  private void install(Endpoint endpoint) {
    inside(
        endpoint,
        (kernel, routing) -> {
          LinkState link = EndpointInterface.find(kernel, endpoint.port().mac()).orElse(null);
          if (link != null) {
            List<IpPrefix> addresses =
                kernel.addresses().stream()
                    .filter(a -> a.device().equals(link.name()))
                    .map(InterfaceAddress::prefix)
                    .filter(a -> !a.isIpv6() || !a.address().isLinkLocalAddress())
                    .toList();
            addresses.forEach(address -> routing.addSubnetRouteFrom(address, link.index()));
            installed.put(endpoint, new Installed(link.index(), addresses));
          }
        });
  }

  private void remove(Endpoint endpoint) {
    members.computeIfPresent(
        groups.remove(endpoint),
        (_, siblings) -> {
          siblings.remove(endpoint);
          return siblings.isEmpty() ? null : siblings;
        });
    Installed rules = installed.remove(endpoint);
    if (rules != null && Files.exists(Path.of(endpoint.netns()))) {
      inside(
          endpoint,
          (_, routing) ->
              rules.addresses().forEach(a -> routing.removeSubnetRouteFrom(a, rules.device())));
    }
  }

  private static void inside(Endpoint endpoint, BiConsumer<Kernel, PolicyRouting> work) {
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(endpoint.netns()));
        Kernel kernel = LinuxKernel.open(namespace);
        PolicyRouting routing = namespace.visit(PolicyRouting::new)) {
      work.accept(kernel, routing);
    } catch (LibcException | KernelException | NetlinkException | MissingCapabilityException e) {
      LOG.warn(
          "event=endpoint-routes-failed endpoint={} cause=\"{}\"",
          endpoint.port().endpointId(),
          e.getMessage());
    }
  }
}
