package io.weft.hostnet.policy;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PolicyGroup;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reduces the policies of one network's remote endpoints to what concerns this host (INV-POL-1):
 * which of them are isolated, and those of their rules that could admit a local endpoint.
 *
 * <p>Each such check is a {@link FilterPolicy} whose group is named after its content, so tenants
 * with the same rule share one chain and differ only in set elements.
 */
final class RemoteChecks {
  private static final int MAX_SIZE = RuleBudget.PER_ENDPOINT;
  private static final int RANGE_BITS_V4 = 16;
  private static final int RANGE_BITS_V6 = 64;

  /**
   * The inputs that the rules depend on.
   *
   * @param allIsolated whether every remote endpoint is isolated for ingress
   */
  record Summary(List<FilterPolicy> checks, boolean allIsolated) {
    static final Summary NONE = new Summary(List.of(), false);
  }

  /** A selector with remote members. */
  private static final class Group {
    final Map<RemoteMember, Integer> members = new HashMap<>();
    List<FilterPolicy> checks = List.of();
    boolean isolatesIngress;
    boolean defaultDeny;

    /** The checks whose sets hold the members. */
    List<FilterPolicy> active = List.of();
  }

  private record Demand(Group group, List<FilterPolicy> checks, int size) {}

  private final SetContents contents;
  private final Map<String, Group> groups = new TreeMap<>();
  private final Set<String> outdated = new HashSet<>();
  private final Map<String, Integer> localGroups = new HashMap<>();

  /** The distinct combinations of groups among the planned remote endpoints. */
  private final Map<List<String>, Integer> receivers = new HashMap<>();

  /**
   * Reference-counted prefixes that cover the local addresses. They are coarse, so that they rarely
   * change.
   */
  private final Map<IpPrefix, Integer> localRanges = new HashMap<>();

  private final Set<String> omitted = new TreeSet<>();
  private PersistentMap<String, PolicyGroup> catalog = PersistentMap.empty();
  private Summary summary = Summary.NONE;
  private List<IpPrefix> closed = List.of();
  private boolean dirty;
  private boolean receiversChanged;
  private boolean complete;

  RemoteChecks(SetContents contents) {
    this.contents = contents;
  }

  /** Adds (1) or removes (-1) a reference to a remote member. */
  void countRemote(RemoteMember member, int delta) {
    Group group = groups.computeIfAbsent(member.group(), _ -> new Group());
    boolean wasEmpty = group.members.isEmpty();
    if (count(group.members, member, delta)) {
      eachElement(group.active, List.of(member), delta > 0 ? contents::add : contents::remove);
    }
    if (wasEmpty || group.members.isEmpty()) {
      outdated.add(member.group());
    }
  }

  /** Adds (1) or removes (-1) a reference to a planned address. */
  void countAddress(InetAddress ip, FilterNetwork.Identity owner, int delta) {
    if (owner.localId() == null) {
      receiversChanged |= count(receivers, owner.groups(), delta);
      return;
    }
    for (String group : owner.groups()) {
      dirty |= !group.equals(FilterNetwork.UNCONFIRMED) && count(localGroups, group, delta);
    }
    dirty |= count(localRanges, range(ip), delta);
    dirty |= count(localRanges, range(owner.mac().linkLocal()), delta);
    for (IpPrefix prefix : owner.allowed()) {
      dirty |= count(localRanges, prefix, delta);
    }
  }

  /**
   * Brings the checks' sets up to date.
   *
   * @param nowComplete whether the plan has the endpoints of every host that frames can reach
   */
  void update(FilterNetwork network, boolean nowComplete) {
    PersistentMap<String, PolicyGroup> next = network.catalog();
    closed = Allowlist.closedIn(network);
    next.diff(catalog, (id, _, _) -> outdated.add(id));
    catalog = next;
    outdated.forEach(this::compile);
    outdated.clear();
    if (dirty || receiversChanged || complete != nowComplete) {
      complete = nowComplete;
      summary = new Summary(dirty ? activate() : summary.checks(), allIsolated());
      dirty = false;
      receiversChanged = false;
    }
  }

  private boolean allIsolated() {
    return groups.values().stream().anyMatch(g -> g.defaultDeny)
        || (complete
            && !receivers.isEmpty()
            && receivers.keySet().stream().allMatch(this::isolatesIngress));
  }

  private boolean isolatesIngress(List<String> ids) {
    return ids.stream().map(groups::get).anyMatch(g -> g != null && g.isolatesIngress);
  }

  Summary summary() {
    return summary;
  }

  /** The policies with a rule that did not fit. Its flows wait for the confirmation. */
  Set<String> omitted() {
    return omitted;
  }

  boolean isUnused() {
    return localRanges.isEmpty() && groups.values().stream().allMatch(g -> g.members.isEmpty());
  }

  private void compile(String id) {
    Group group = groups.get(id);
    if (group == null) {
      return;
    }
    dirty = true;
    if (group.members.isEmpty()) {
      groups.remove(id);
      return;
    }
    PolicyGroup source = catalog.get(id);
    Map<String, FilterPolicy> checks = new TreeMap<>();
    if (source != null) {
      source.compile().stream().flatMap(this::split).forEach(c -> checks.putIfAbsent(c.group(), c));
    }
    group.checks = List.copyOf(checks.values());
    group.isolatesIngress = checks.containsKey(SetNames.isolated(PolicyDirection.INGRESS));
    group.defaultDeny = source != null && source.selectsAll() && group.isolatesIngress;
  }

  private List<FilterPolicy> activate() {
    List<Demand> demands = new ArrayList<>();
    for (Group group : groups.values()) {
      List<FilterPolicy> checks = group.checks.stream().filter(this::concernsHost).toList();
      demands.add(new Demand(group, checks, RuleBudget.size(checks)));
    }
    demands.sort(Comparator.comparingInt(Demand::size));
    Map<String, FilterPolicy> all = new TreeMap<>();
    int room = MAX_SIZE;
    omitted.clear();
    for (Demand demand : demands) {
      List<FilterPolicy> active = new ArrayList<>();
      for (FilterPolicy check : demand.checks()) {
        int cost = check.rules().isEmpty() || all.containsKey(check.group()) ? 0 : check.size();
        if (cost <= room) {
          room -= cost;
          all.putIfAbsent(check.group(), check);
          active.add(check);
        } else {
          omitted.add(check.name());
        }
      }
      Group group = demand.group();
      if (!active.equals(group.active)) {
        eachElement(active, group.members.keySet(), contents::add);
        eachElement(group.active, group.members.keySet(), contents::remove);
        group.active = active;
      }
    }
    return List.copyOf(all.values());
  }

  private boolean concernsHost(FilterPolicy check) {
    if (check.rules().isEmpty()) {
      return true;
    }
    FilterPolicy.Rule rule = check.rules().getFirst();
    return rule.groups().isEmpty()
        ? rule.blocks().stream()
            .anyMatch(b -> localRanges.keySet().stream().anyMatch(b.cidr()::overlaps))
        : localGroups.containsKey(rule.groups().getFirst());
  }

  /** One check for the isolation, one per peer selector, and one for each rule's blocks. */
  private Stream<FilterPolicy> split(FilterPolicy policy) {
    PolicyDirection direction = policy.direction();
    Stream.Builder<FilterPolicy> checks = Stream.builder();
    checks.add(new FilterPolicy("", SetNames.isolated(direction), direction, List.of()));
    for (FilterPolicy.Rule rule : policy.rules()) {
      String ports =
          SetNames.digest(List.of(direction, rule.ports(), rule.namedPorts()).toString());
      BiConsumer<List<String>, List<IpBlock>> add =
          (peers, blocks) ->
              checks.add(
                  new FilterPolicy(
                      policy.name(),
                      SetNames.digest(ports + peers + blocks),
                      direction,
                      List.of(
                          new FilterPolicy.Rule(peers, blocks, rule.ports(), rule.namedPorts()))));
      rule.groups().forEach(group -> add.accept(List.of(group), List.of()));
      if (!rule.domains().isEmpty()) {
        // A local endpoint may route to the outside, and only the sender's host knows the grants.
        add.accept(
            List.of(),
            IpBlock.ANY.stream()
                .map(IpBlock::cidr)
                .map(all -> new IpBlock(all, closed.stream().filter(all::contains).toList()))
                .toList());
      }
      if (!rule.blocks().isEmpty()) {
        add.accept(List.of(), rule.blocks());
      }
    }
    return checks.build();
  }

  private static void eachElement(
      List<FilterPolicy> checks, Collection<RemoteMember> members, Consumer<SetElement> out) {
    checks.forEach(check -> members.forEach(member -> out.accept(member.in(check.group()))));
  }

  private static IpPrefix range(InetAddress ip) {
    return IpPrefix.around(
        IpAddress.of(ip), ip instanceof Inet6Address ? RANGE_BITS_V6 : RANGE_BITS_V4);
  }

  /** Returns whether the key appeared or disappeared. */
  private static <K> boolean count(Map<K, Integer> counts, K key, int delta) {
    return counts.merge(key, delta, Integer::sum) == delta || counts.remove(key, 0);
  }
}
