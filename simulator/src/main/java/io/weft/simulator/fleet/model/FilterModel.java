package io.weft.simulator.fleet.model;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.HostFilter;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.SetNames;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.SharedSets;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableEditor;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.testing.ModelKernel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A kernel's policy tables. The agent's own code writes them; the rules are interpreted. */
public final class FilterModel {
  /** A rule with its peer sets looked up. */
  public record Rule(FilterPolicy.Rule rule, List<String> peerSets, Predicate<IpAddress> granted) {}

  private static final List<Rule> OPEN =
      List.of(
          new Rule(
              new FilterPolicy.Rule(List.of(), IpBlock.ANY, List.of(), List.of()),
              List.of(),
              _ -> false));

  private static final Table TABLE = Table.bridge("weft-policy");
  private static final Table OWNED = Table.bridge("weft-policy-owned");

  private final ModelKernel kernel;
  private @Nullable HostFilter filter;
  private DesiredPolicy applied = DesiredPolicy.NONE;
  private final Map<Integer, List<FilterPolicy>> remoteChecks = new TreeMap<>();
  private long highestRevision;
  private long failedPasses;
  private boolean stale;
  private boolean flushed;

  FilterModel(ModelKernel kernel) {
    this.kernel = kernel;
  }

  void agentStarted() {
    filter = null;
  }

  ApplyReport apply(DesiredState desired, boolean ownedCopy) {
    if (filter == null) {
      filter =
          new HostFilter(
              kernel,
              new KernelSupport(true, KernelSupport.Conntrack.BR_NETFILTER, ownedCopy, false));
    }
    stale = filter.refuses(desired.policy());
    ApplyReport report = filter.apply(desired);
    if (!report.complete()) {
      failedPasses++;
    }
    if (!stale) {
      remoteChecks.clear();
      for (FilterNetwork network : desired.policy().networks()) {
        remoteChecks.put(network.vni(), filter.remoteChecks(network.vni()));
      }
      applied = desired.policy();
      if (!applied.networks().isEmpty()) {
        highestRevision = Math.max(highestRevision, applied.revision());
      }
    }
    noteRepair();
    return report;
  }

  /** Whether the resolver would send an endpoint's query upstream. */
  public boolean forwards(String endpointId, String name) {
    return filter != null
        && filter.grants().decide(List.of(endpointId), name) != DomainGrants.Decision.REFUSED;
  }

  /** Takes the answer to a forwarded query, and returns whether the endpoint receives it. */
  public boolean permit(
      long nowNanos, String endpointId, String name, List<IpAddress> addresses, long ttlSeconds) {
    HostFilter running = Objects.requireNonNull(filter);
    var answer =
        new DomainGrants.Answer(
            List.of(endpointId),
            name,
            addresses.stream().map(IpAddress::toInetAddress).toList(),
            ttlSeconds);
    boolean delivered =
        running.grants().repeat(nowNanos, answer)
            || running.permit(nowNanos, List.of(answer)).isEmpty();
    noteRepair();
    return delivered;
  }

  /**
   * Deletes the unowned policy tables, as {@code nft flush ruleset} does. The process-owned copy
   * enforces the policy until the agent's next write restores them.
   */
  public void flushRuleset() {
    kernel.nftables().tamper(TABLE, TableEditor::delete);
    kernel.nftables().tamper(Table.inet(TABLE.name()), TableEditor::delete);
    flushed = true;
  }

  private void noteRepair() {
    flushed = flushed && kernel.nftables().list(TABLE).isEmpty();
  }

  /** Whether the last plan was older than the rules, and left them alone. */
  boolean isStale() {
    return stale;
  }

  /**
   * A counter that rises with each change, and with each failed reconcile, which may leave a port
   * without rules.
   */
  public long version() {
    return kernel.nftables().generation() + failedPasses;
  }

  /** The latest policy revision that has been in force since the machine booted. */
  public long highestRevision() {
    return highestRevision;
  }

  /** The rules of which a local endpoint's packet must match one. */
  public List<Rule> rules(int vni, String endpointId, PolicyDirection direction) {
    if (!has(SetNames.ports(vni), endpointId)) {
      return applied.networks().stream().noneMatch(FilterNetwork::hasPolicies) ? OPEN : List.of();
    }
    if (!has(SetNames.isolated(direction), endpointId)) {
      return OPEN;
    }
    return rulesOf(
        vni,
        policies(vni, direction, group -> has(SetNames.selected(vni, group), endpointId)),
        endpointId);
  }

  /** The rules of a remote endpoint that this host applies to a local address. */
  public List<Rule> remoteRules(
      int vni, MacAddress remote, PolicyDirection direction, IpAddress local) {
    List<FilterPolicy> policies =
        remoteChecks.getOrDefault(vni, List.of()).stream()
            .filter(p ->
                p.direction() == direction
                    && has(SetNames.remotes(vni, p.group()), remote.octets()))
            .toList();
    String unconfirmed = SetNames.family(SetNames.peers(vni, FilterNetwork.UNCONFIRMED), false);
    return policies.isEmpty() || !has(unconfirmed, local.toBytes())
        ? OPEN
        : rulesOf(vni, policies, null);
  }

  private List<FilterPolicy> policies(
      int vni, PolicyDirection direction, Predicate<String> selects) {
    return applied.networks().stream()
        .filter(network -> network.vni() == vni)
        .flatMap(network -> network.policies().stream())
        .filter(p -> p.direction() == direction && selects.test(p.group()))
        .toList();
  }

  private List<Rule> rulesOf(int vni, List<FilterPolicy> policies, @Nullable String localId) {
    return policies.stream()
        .flatMap(policy -> policy.rules().stream())
        .map(rule ->
            new Rule(
                rule,
                rule.groups().stream()
                    .map(group -> SetNames.family(SetNames.peers(vni, group), false))
                    .toList(),
                granted(vni, rule, localId)))
        .toList();
  }

  private Predicate<IpAddress> granted(int vni, FilterPolicy.Rule rule, @Nullable String localId) {
    if (localId == null || rule.domains().isEmpty()) {
      return _ -> false;
    }
    String set = SetNames.family(SetNames.granted(vni, rule), false);
    byte[] device = SetElement.device(DeviceNames.port(localId));
    return peer -> has(set, device, peer.toBytes());
  }

  /** The ports on which the rules pass a peer, as a bit for each of at most 64. */
  public long passing(List<Rule> rules, IpAddress peer, List<PortRange> ports) {
    long passing = 0;
    for (Rule rule : rules) {
      if (matches(rule, peer)) {
        for (int i = 0; i < ports.size(); i++) {
          boolean passes = rule.rule().allPorts();
          for (PortRange range : rule.rule().ports()) {
            passes |= range.contains(ports.get(i));
          }
          passing |= passes ? 1L << i : 0;
        }
      }
    }
    return passing;
  }

  private boolean matches(Rule rule, IpAddress peer) {
    for (String set : rule.peerSets()) {
      if (has(set, peer.toBytes())) {
        return true;
      }
    }
    for (IpBlock block : rule.rule().blocks()) {
      if (block.contains(peer)) {
        return true;
      }
    }
    return rule.granted().test(peer);
  }

  private boolean has(String set, String endpointId) {
    return has(set, SetElement.device(DeviceNames.port(endpointId)));
  }

  private boolean has(String set, byte[]... key) {
    return kernel
        .nftables()
        .contains(flushed ? OWNED : TABLE, SharedSets.stored(SetElement.of(set, key)));
  }
}
