package io.weft.hostnet.policy;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates changes of endpoints into changes of set elements. */
final class Elements {
  private final SetContents contents = new SetContents();
  private final Map<String, List<SetElement>> extras = new HashMap<>();
  private final Map<Integer, RemoteChecks> remotes = new HashMap<>();
  private Map<Integer, FilterNetwork> applied = Map.of();
  private Map<String, List<SetElement>> inherited = new HashMap<>();
  private final Set<InetAddress> released = new HashSet<>();

  /** Adds the previous run's peers. Each stays until its address is planned. */
  void inherit(List<SetElement> peers) {
    peers.forEach(this::add);
    inherited =
        peers.stream()
            .collect(
                Collectors.groupingBy(
                    Elements::ownerKey, HashMap::new, Collectors.toCollection(ArrayList::new)));
  }

  /** The address or MAC that an element describes. */
  private static String ownerKey(SetElement element) {
    byte[] key = RemoteMember.of(element).map(RemoteMember::address).orElseGet(element::bytes);
    int length =
        element.set().endsWith(".v4") ? 4 : element.set().endsWith(".v6") ? 16 : key.length;
    return SetElement.of("", Arrays.copyOf(key, length)).key();
  }

  List<SetElement> inheritedFor(InetAddress ip) {
    return inherited.getOrDefault(SetElement.of("", ip.getAddress()).key(), List.of());
  }

  void dropInherited() {
    dropInherited(_ -> true);
  }

  void dropInherited(Predicate<String> sets) {
    for (List<SetElement> peers : inherited.values()) {
      peers.stream().filter(peer -> sets.test(peer.set())).forEach(this::remove);
      peers.removeIf(peer -> sets.test(peer.set()));
    }
    inherited.values().removeIf(List::isEmpty);
  }

  /** The addresses that local endpoints under policy have given up. The caller clears it. */
  Set<InetAddress> released() {
    return released;
  }

  SetContents contents() {
    return contents;
  }

  RemoteChecks remotes(int vni) {
    return remotes.computeIfAbsent(vni, _ -> new RemoteChecks(contents));
  }

  private void add(SetElement element) {
    contents.add(element);
    RemoteMember.of(element).ifPresent(member -> remotes(member.vni()).countRemote(member, 1));
  }

  private void remove(SetElement element) {
    contents.remove(element);
    RemoteMember.of(element).ifPresent(member -> remotes(member.vni()).countRemote(member, -1));
  }

  void update(List<FilterNetwork> networks) {
    Map<Integer, FilterNetwork> gone = new HashMap<>(applied);
    Map<Integer, FilterNetwork> next = new HashMap<>();
    for (FilterNetwork network : networks) {
      next.put(network.vni(), network);
      FilterNetwork before = gone.remove(network.vni());
      update(before != null ? before : FilterNetwork.empty(network.vni()), network);
    }
    gone.forEach((vni, network) -> update(network, FilterNetwork.empty(vni)));
    applied = next;
    remotes.entrySet().removeIf(e -> !next.containsKey(e.getKey()) && e.getValue().isUnused());
  }

  /** Replaces a named batch of elements that do not follow from the plan's endpoints. */
  void replace(String batch, List<SetElement> elements) {
    List<SetElement> before = extras.getOrDefault(batch, List.of());
    if (!before.equals(elements)) {
      extras.compute(batch, (_, _) -> elements.isEmpty() ? null : elements);
      elements.forEach(this::add);
      before.forEach(this::remove);
    }
  }

  private void update(FilterNetwork before, FilterNetwork now) {
    now.addresses()
        .diff(before.addresses(), (ip, old, owner) -> updateAddress(before, ip, old, owner));
    if (changedForPorts(before, now)) {
      before.ports().values().forEach(port -> ofPort(before, port, this::remove));
      now.ports().values().forEach(port -> ofPort(now, port, this::add));
      return;
    }
    now.ports()
        .diff(
            before.ports(),
            (_, old, port) -> {
              if (old != null) {
                ofPort(before, old, this::remove);
              }
              if (port != null) {
                ofPort(now, port, this::add);
              }
            });
  }

  /** Whether a policy that selects one of the remaining ports was added, changed or removed. */
  private static boolean changedForPorts(FilterNetwork before, FilterNetwork now) {
    if (now.policies().equals(before.policies())) {
      return false;
    }
    Set<String> groups = new HashSet<>();
    before
        .ports()
        .forEach((id, port) -> {
          if (now.ports().containsKey(id)) {
            groups.addAll(port.identity().groups());
          }
        });
    return !selecting(groups, before).equals(selecting(groups, now));
  }

  private static List<FilterPolicy> selecting(Set<String> groups, FilterNetwork network) {
    return network.policies().stream().filter(p -> groups.contains(p.group())).toList();
  }

  private void updateAddress(
      FilterNetwork before,
      InetAddress ip,
      FilterNetwork.@Nullable Identity old,
      FilterNetwork.@Nullable Identity owner) {
    if (owner != null) {
      remotes(before.vni()).countAddress(ip, owner, 1);
    }
    if (old != null) {
      remotes(before.vni()).countAddress(ip, old, -1);
      ofAddress(before.vni(), ip, old, this::remove);
      if (before.hasPolicies()
          && old.localId() != null
          && (owner == null || !old.localId().equals(owner.localId()))) {
        released.add(ip);
      }
    }
    if (owner != null) {
      ofAddress(before.vni(), ip, owner, this::add);
      for (byte[] key :
          List.of(ip.getAddress(), owner.mac().octets(), owner.mac().linkLocal().getAddress())) {
        Optional.ofNullable(inherited.remove(SetElement.of("", key).key()))
            .ifPresent(stale -> stale.forEach(this::remove));
      }
    }
  }

  static void ofAddress(
      int vni, InetAddress ip, FilterNetwork.Identity owner, Consumer<SetElement> out) {
    InetAddress linkLocal = owner.mac().linkLocal();
    out.accept(SetElement.of(SetNames.macs(vni), owner.mac().octets()));
    out.accept(SetElement.of(family(SetNames.addresses(vni), linkLocal), linkLocal.getAddress()));
    eachAddress(
        ip, owner, SetNames.addresses(vni), (set, key) -> out.accept(SetElement.of(set, key)));
    for (String group : owner.groups()) {
      String peers = SetNames.peers(vni, group);
      eachAddress(ip, owner, peers, (set, key) -> out.accept(SetElement.of(set, key)));
      if (owner.localId() == null) {
        RemoteMember.key(group)
            .ifPresent(id -> {
              out.accept(SetElement.of(SetNames.members(vni), owner.mac().octets(), id));
              eachAddress(
                  ip,
                  owner,
                  SetNames.members(vni),
                  (set, key) -> out.accept(SetElement.of(set, key, id)));
            });
      }
      // VRRP for IPv6 sends from it, and the MAC's former owner may have been such a router.
      if (!owner.allowed().isEmpty() || group.equals(FilterNetwork.UNCONFIRMED)) {
        out.accept(SetElement.of(family(peers, linkLocal), linkLocal.getAddress()));
      }
    }
    owner
        .namedPorts()
        .forEach((name, port) ->
            eachAddress(
                ip,
                owner,
                SetNames.peerPort(vni, name),
                (set, key) -> out.accept(withPort(set, key, port))));
    if (owner.localId() != null) {
      byte[] device = SetElement.device(DeviceNames.port(owner.localId()));
      eachAddress(
          ip, owner, SetNames.OWN, (set, key) -> out.accept(SetElement.of(set, device, key)));
      out.accept(SetElement.of(family(SetNames.OWN, linkLocal), device, linkLocal.getAddress()));
    }
  }

  /** Passes the address and its owner's allowed addresses, each with its part of the set. */
  private static void eachAddress(
      InetAddress ip, FilterNetwork.Identity owner, String set, BiConsumer<String, byte[]> out) {
    out.accept(family(set, ip), ip.getAddress());
    for (IpPrefix prefix : owner.allowed()) {
      out.accept(
          SetNames.prefixes(set, prefix.isIpv6()) + prefix.length(), prefix.base().toBytes());
    }
  }

  private static void ofPort(
      FilterNetwork network, FilterNetwork.Port port, Consumer<SetElement> out) {
    FilterNetwork.Identity identity = port.identity();
    byte[] device = SetElement.device(port.port().deviceName());
    out.accept(SetElement.of(SetNames.ports(network.vni()), device));
    out.accept(SetElement.of(SetNames.OWN_MAC, device, identity.mac().octets()));
    if (port.port().isPod()) {
      out.accept(SetElement.of(SetNames.PODS, device));
    }
    if (!identity.allowed().isEmpty()) {
      out.accept(SetElement.of(SetNames.FLOATING, device));
    }
    identity
        .namedPorts()
        .forEach((name, number) -> out.accept(withPort(SetNames.localPort(name), device, number)));
    byte[] gateway = SetElement.device(DeviceNames.gateway(port.port().endpointId()));
    out.accept(SetElement.of(SetNames.GATEWAYS, gateway));
    for (PolicyDirection direction : PolicyDirection.values()) {
      isolate(network, port, direction, device, out);
      isolate(network, port, direction, gateway, out);
    }
  }

  /** Subjects one of an endpoint's devices to the policies that select the endpoint. */
  static void isolate(
      FilterNetwork network,
      FilterNetwork.Port port,
      PolicyDirection direction,
      byte[] device,
      Consumer<SetElement> out) {
    for (FilterPolicy policy : network.selecting(port, direction)) {
      out.accept(SetElement.of(SetNames.isolated(direction), device));
      out.accept(SetElement.of(SetNames.selected(network.vni(), policy.group()), device));
    }
  }

  static SetElement withPort(String set, byte[] key, PortRange port) {
    return SetElement.of(
        set,
        key,
        new byte[] {(byte) port.protocol().number()},
        ByteBuffer.allocate(Short.BYTES).putShort((short) port.first()).array());
  }

  private static String family(String set, InetAddress ip) {
    return SetNames.family(set, ip instanceof Inet6Address);
  }
}
