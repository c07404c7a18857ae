package io.weft.hostnet.policy;

import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkNews;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Extends policy to the second interface that Docker gives a container. Docker does not report it,
 * so it is found as the port of {@link #BRIDGE} that leads into the same namespace as the
 * endpoint's. Until then any egress policy blocks the port.
 */
final class DockerGateways implements AutoCloseable {
  static final String BRIDGE = "docker_gwbridge";

  private static final int RTMGRP_LINK = 1;
  private static final int RTM_DELLINK = 17;
  private static final int RTM_GETLINK = 18;
  private static final int IFINFO_BYTES = 16;
  private static final int IFLA_IFNAME = 3;
  private static final int IFLA_LINK = 5;
  private static final int IFLA_MASTER = 10;
  private static final int IFLA_LINK_NETNSID = 37;

  /** {@code namespace} is where its peer was first seen; the container may move the peer on. */
  private record Link(String name, int master, int peer, int namespace) {}

  private final Kernel host;
  private final DockerSources sources;
  private final Map<Integer, Link> links = new TreeMap<>();
  private @Nullable NetlinkNews notifications;
  private boolean stale = true;
  private volatile Map<String, String> ports = Map.of();
  private volatile List<String> unpinned = List.of();
  private DesiredPolicy planned = DesiredPolicy.NONE;
  private List<SetElement> elements = List.of();

  DockerGateways(Kernel host, DockerSources sources) {
    this.sources = sources;
    this.host = host;
  }

  List<SetElement> elements(DesiredPolicy desired, Layout layout) {
    LinkState bridge = layout.stateful() ? host.link(BRIDGE).orElse(null) : null;
    if (bridge == null) {
      close();
      unpinned = List.of();
      return List.of();
    }
    if (refresh() || !unpinned.isEmpty() || !localPart(desired).equals(localPart(planned))) {
      elements = classify(desired, bridge.index());
    }
    planned = desired;
    return elements;
  }

  /**
   * The Weft port of the container behind a gateway port; any other device is returned as it is.
   */
  String portOf(String device) {
    return ports.getOrDefault(device, device);
  }

  /** Thread-safe. */
  Optional<KernelSupport.Weakness> weakness() {
    return unpinned.stream()
        .findFirst()
        .map(
            cause ->
                new KernelSupport.Weakness(
                    "source addresses are not checked on " + BRIDGE + " port " + cause,
                    "give the agent access to Docker's network namespaces"));
  }

  private static List<Object> localPart(DesiredPolicy policy) {
    return policy.networks().stream()
        .<Object>flatMap(n -> Stream.of(n.policies(), n.ports()))
        .toList();
  }

  private boolean refresh() {
    if (notifications == null) {
      notifications = new NetlinkNews(Netlink.PROTOCOL_ROUTE, RTMGRP_LINK);
      stale = true;
    }
    List<NetlinkMessage> messages = notifications.take(() -> stale = true);
    if (stale) {
      try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
        messages = socket.dump(new MessageWriter(RTM_GETLINK, Netlink.DUMP).zeros(IFINFO_BYTES));
      }
      links
          .keySet()
          .retainAll(messages.stream().map(DockerGateways::index).collect(Collectors.toSet()));
      stale = false;
    }
    // Messages of the family AF_BRIDGE describe ports, not links.
    messages.stream().filter(message -> message.payload().get(0) == 0).forEach(this::update);
    return !messages.isEmpty();
  }

  private void update(NetlinkMessage message) {
    Link before = links.remove(index(message));
    Attributes link = message.attributes(IFINFO_BYTES);
    int namespace = before != null ? before.namespace() : link.u32(IFLA_LINK_NETNSID, -1);
    if (message.type() != RTM_DELLINK && namespace >= 0) {
      links.put(
          index(message),
          new Link(
              link.string(IFLA_IFNAME, ""),
              link.u32(IFLA_MASTER, 0),
              link.u32(IFLA_LINK, 0),
              namespace));
    }
  }

  private static int index(NetlinkMessage message) {
    return message.payload().getInt(Integer.BYTES);
  }

  private List<SetElement> classify(DesiredPolicy desired, int bridge) {
    Map<String, String> owners = new HashMap<>();
    Map<Integer, String> gateways = new TreeMap<>();
    Map<String, Integer> peers = new HashMap<>();
    Map<String, Integer> unplanned = new HashMap<>();
    for (Link link : links.values()) {
      if (link.master() == bridge) {
        gateways.put(link.namespace(), link.name());
        peers.put(link.name(), link.peer());
      } else if (DeviceNames.isPort(link.name())) {
        unplanned.put(link.name(), link.namespace());
      }
    }
    List<String> failures = new ArrayList<>();
    List<SetElement> found = new ArrayList<>();
    for (FilterNetwork network : desired.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        Integer namespace = unplanned.remove(port.port().deviceName());
        String gateway = namespace == null ? null : gateways.get(namespace);
        if (gateway != null) {
          Elements.isolate(
              network, port, PolicyDirection.EGRESS, SetElement.device(gateway), found::add);
          if (!network.selecting(port, PolicyDirection.INGRESS).isEmpty()) {
            found.add(SetElement.of(SetNames.ISOLATED_GATEWAYS, SetElement.device(gateway)));
          }
          sources
              .pin(gateway, peers.getOrDefault(gateway, 0), port.netns())
              .ifPresent(failures::add);
          owners.put(gateway, port.port().deviceName());
        }
      }
    }
    unplanned.values().forEach(gateways::remove);
    gateways
        .values()
        .forEach(device -> found.add(SetElement.of(SetNames.GATEWAYS, SetElement.device(device))));
    found.addAll(sources.retain(peers.keySet()));
    ports = owners;
    unpinned = failures;
    return found;
  }

  @Override
  public void close() {
    if (notifications != null) {
      notifications.close();
      notifications = null;
    }
  }
}
