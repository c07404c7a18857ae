package io.weft.runtimes.docker.firewall;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.node.firewall.FirewallDump;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A snapshot of the host's firewall, NAT and routing rules. A rule that names {@code
 * docker_gwbridge} or its subnet does not match the traffic of Weft's gateway, and a rule that
 * names a Weft network does not match the traffic of that bridge. Thread-safe.
 */
public final class BridgeRules {
  /**
   * Docker's address pool. Until the bridge exists, only a rule for the whole pool is known to
   * cover it.
   */
  private static final String DOCKER_POOL = "172.16.0.0/12";

  private static final String DOCKER_POOL_V6 = "fd00::/8";

  private record Question(int vni, List<IpPrefix> subnets, NatFamilies nat, boolean onGateway) {}

  private final List<HostChain> chains;
  private final List<IpPrefix> bridge;
  private final List<String> unreadable;
  private final Map<Question, Optional<Bypass>> answers = new ConcurrentHashMap<>();

  private BridgeRules(List<HostChain> chains, List<IpPrefix> bridge, List<String> unreadable) {
    this.chains = chains;
    this.bridge = bridge;
    this.unreadable = unreadable;
  }

  /** Reads the rules of the calling thread's network namespace. */
  public static BridgeRules read() {
    FirewallDump dump =
        FirewallDump.read(FirewallDump.Format.TEXT, (_, name) -> !Author.generatesTable(name));
    List<HostChain> chains = new ArrayList<>();
    dump.tables().forEach(table -> chains.addAll(HostChain.of(table)));
    try (Kernel kernel = LinuxKernel.open()) {
      List<IpPrefix> bridge =
          kernel.addresses().stream()
              .filter(own -> own.device().equals(WayOut.BRIDGE))
              .map(InterfaceAddress::prefix)
              .filter(own -> !own.address().isLinkLocalAddress())
              .map(own -> IpPrefix.around(own.ip(), own.length()))
              .toList();
      chains.add(HostChain.routing(RoutingRules.read()));
      return new BridgeRules(chains, bridge, dump.unreadable());
    } catch (LibcException | NetlinkException e) {
      return new BridgeRules(chains, List.of(), List.of("routing rules: " + e.getMessage()));
    }
  }

  /** A snapshot that stands for a failed read. It has the rules that were known before. */
  BridgeRules failed(String cause) {
    return new BridgeRules(chains, bridge, List.of(cause));
  }

  /**
   * Adds the chains that this snapshot could not read from an earlier one, where they likely still
   * apply.
   */
  BridgeRules completedBy(BridgeRules earlier) {
    if (unreadable.isEmpty()) {
      return this;
    }
    List<HostChain> all = new ArrayList<>(chains);
    earlier.chains.stream()
        .filter(old -> chains.stream().noneMatch(chain -> chain.table().equals(old.table())))
        .forEach(all::add);
    return new BridgeRules(all, bridge, unreadable);
  }

  static BridgeRules none() {
    return new BridgeRules(List.of(), List.of(), List.of());
  }

  /** A table that is missing from this snapshot, with the cause. */
  public Optional<String> unreadable() {
    return unreadable.stream().findFirst();
  }

  /** The gravest rule for the bridge that these subnets' traffic bypasses on Weft's gateway. */
  public Optional<Bypass> bypassedOnGateway(int vni, List<IpPrefix> subnets, NatFamilies nat) {
    return answers.computeIfAbsent(new Question(vni, subnets, nat, true), this::answer);
  }

  /** The gravest rule for a Weft network that these subnets' traffic bypasses on the bridge. */
  public Optional<Bypass> bypassedOnBridge(int vni, List<IpPrefix> subnets, NatFamilies nat) {
    return answers.computeIfAbsent(new Question(vni, subnets, nat, false), this::answer);
  }

  private Optional<Bypass> answer(Question question) {
    List<Bypass> found = new ArrayList<>();
    for (IpPrefix subnet : question.subnets()) {
      WayOut gateway =
          new WayOut(
              Value.parse(DeviceNames.bridge(question.vni())),
              Value.parse(subnet.toString()),
              true);
      WayOut docker = docker(subnet.isIpv6());
      boolean nat = question.nat().has(subnet.isIpv6());
      for (Flow flow : Flow.values()) {
        if (question.onGateway()) {
          new Comparison(chains, docker, gateway, flow, subnet.isIpv6(), nat)
              .bypasses()
              .forEach(found::add);
        } else if (flow != Flow.TO_PUBLISHED_PORT) { // 'auto' publishes on the bridge too
          new Comparison(chains, gateway, docker, flow, subnet.isIpv6(), nat)
              .bypasses()
              .forEach(found::add);
        }
      }
    }
    return found.stream().min(Comparator.comparing(Bypass::effect));
  }

  private WayOut docker(boolean ipv6) {
    Optional<String> subnet =
        bridge.stream().filter(own -> own.isIpv6() == ipv6).map(IpPrefix::toString).findFirst();
    return new WayOut(
        Value.parse(WayOut.BRIDGE),
        Value.parse(subnet.orElse(ipv6 ? DOCKER_POOL_V6 : DOCKER_POOL)),
        subnet.isPresent());
  }
}
