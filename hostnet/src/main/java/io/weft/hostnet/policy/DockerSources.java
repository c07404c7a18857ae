package io.weft.hostnet.policy;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.attach.Uplink;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Source checks on Docker's gateway bridge. Docker does not report a container's addresses there,
 * so a port is pinned to those that its peer has when first seen up. Pins outlive the agent.
 */
final class DockerSources {
  private static final String PREFIX = "docker-";
  static final String ADDRESSES = PREFIX + "ips";
  private static final NamedSet PINNED = NamedSet.of(PREFIX + "ports", Field.IIFNAME);
  private static final NamedSet MACS =
      NamedSet.of(PREFIX + "macs", Field.IIFNAME, Field.SOURCE_MAC);

  private final Kernel host;
  private final Map<String, List<SetElement>> byDevice = new HashMap<>();

  /** The ports that had no IPv4 address, and are read again. */
  private final Set<String> provisional = new HashSet<>();

  DockerSources(Kernel host, Collection<SetElement> inherited) {
    this.host = host;
    for (SetElement element : inherited) {
      if (element.set().startsWith(PREFIX)) {
        byDevice
            .computeIfAbsent(element.key().split("\0", 2)[0], _ -> new ArrayList<>())
            .add(element);
      }
    }
  }

  static void check(Ruleset rules, String base) {
    String chain = "source-docker";
    rules.declare(DockerGateways.OWNERS);
    rules.rule(base).in(PINNED).jump(chain);
    Consumer<RuleWriter> drop = rule -> rule.count(rules.counter(DropCounters.SPOOFED)).drop();
    drop.accept(rules.rule(chain).notIn(MACS));
    rules.rule(chain).family(false).in(own(false, Field.source(false))).leave();
    rules
        .rule(chain)
        .is(Field.ETHER_TYPE, Protocols.ETH_ARP)
        .in(own(false, Field.ARP_SENDER))
        .leave();
    drop.accept(Protocols.icmpv6(rules.rule(chain), Protocols.REDIRECT));
    drop.accept(Protocols.icmpv6(rules.rule(chain), Protocols.ROUTER_ADVERTISEMENT));
    drop.accept(
        Protocols.icmpv6(rules.rule(chain), Protocols.NEIGHBOUR_ADVERTISEMENT)
            .notIn(own(true, Field.ND_TARGET)));
    rules.rule(chain).family(true).in(own(true, Field.source(true))).leave();
    rules.rule(chain).from(SourceRules.UNSPECIFIED_V6).jump(SourceRules.unspecified(rules));
    drop.accept(rules.rule(chain));
  }

  private static NamedSet own(boolean ipv6, Field address) {
    return NamedSet.of(SetNames.family(ADDRESSES, ipv6), Field.IIFNAME, address);
  }

  /**
   * Pins a port, unless it is pinned or Docker has not configured its peer yet. Returns any
   * failure.
   */
  Optional<String> pin(String device, int peerIndex, String netns) {
    if (arePinned(Set.of(device)) || netns.isEmpty()) {
      return Optional.empty();
    }
    try (Kernel inside = host.enter(netns)) {
      for (LinkState peer : inside.links()) {
        MacAddress mac = peer.mac();
        if (peer.index() == peerIndex && peer.up() && mac != null) {
          List<InetAddress> addresses = Uplink.sourcesOf(inside, peer);
          // While it is being hidden, the address is briefly in neither place.
          if (addresses.stream().allMatch(Inet6Address.class::isInstance)) {
            provisional.add(device);
          } else {
            provisional.remove(device);
          }
          byDevice.put(device, pins(SetElement.device(device), mac, addresses));
        }
      }
    } catch (LibcException | KernelException e) {
      return Optional.of(device + ": " + e.getMessage());
    }
    return Optional.empty();
  }

  private static List<SetElement> pins(byte[] device, MacAddress mac, List<InetAddress> addresses) {
    List<SetElement> pins = new ArrayList<>();
    pins.add(SetElement.of(PINNED.name(), device));
    pins.add(SetElement.of(MACS.name(), device, mac.octets()));
    for (InetAddress ip : Stream.concat(addresses.stream(), Stream.of(mac.linkLocal())).toList()) {
      pins.add(
          SetElement.of(
              SetNames.family(ADDRESSES, ip instanceof Inet6Address), device, ip.getAddress()));
    }
    return pins;
  }

  boolean arePinned(Set<String> devices) {
    return byDevice.keySet().containsAll(devices) && Collections.disjoint(provisional, devices);
  }

  /** Forgets all other devices, and returns the pins of these. */
  List<SetElement> retain(Set<String> devices) {
    byDevice.keySet().retainAll(devices);
    provisional.retainAll(devices);
    return byDevice.values().stream().flatMap(List::stream).toList();
  }
}
