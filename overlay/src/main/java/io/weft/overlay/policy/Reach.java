package io.weft.overlay.policy;

import com.google.common.collect.Maps;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.ComposeSelector;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists who can reach a network's endpoints, and what they can reach. */
public final class Reach {
  /** The kinds of peer. */
  public enum Kind {
    ENDPOINTS,
    HOST,
    OUTSIDE,
    DOMAIN,
    DNS
  }

  /**
   * One end of some connections.
   *
   * @param names the workloads, the CIDR, or the domains; empty for all of that kind
   * @param except the workloads or CIDRs that are left out
   */
  public record Peers(Kind kind, List<String> names, List<String> except) {
    static Peers of(Kind kind, String name) {
      return new Peers(kind, List.of(name), List.of());
    }
  }

  /**
   * The ports that are open. {@code family} is 4 or 6 if they are open for only that IP version,
   * and otherwise 0.
   */
  public record Access(Peers from, Peers to, int family, Ports ports) {}

  /** Endpoints that the policies and the placement treat alike. Two of them stand for all. */
  private record Group(
      int index, Peers name, List<EndpointRecord> members, List<List<Party>> parties) {}

  private static final Peers HOST = new Peers(Kind.HOST, List.of(), List.of());

  private final PolicyEvaluator evaluator;
  private final Placement placement;
  private final String network;
  private final List<Group> groups = new ArrayList<>();
  private final Map<PolicyPeer, BitSet> matching = new HashMap<>();
  private final List<Access> found = new ArrayList<>();

  public Reach(PolicyEvaluator evaluator, String network) {
    this.evaluator = evaluator;
    this.network = network;
    placement = evaluator.placement();
    group(placement.endpointsOf(network));
  }

  private void group(List<EndpointRecord> endpoints) {
    List<IpBlock> blocks =
        endpoints.stream()
            .flatMap(e ->
                Stream.of(PolicyDirection.values())
                    .flatMap(d -> evaluator.inside(e, d).grants().stream()))
            .flatMap(grant -> grant.rule().blocks())
            .distinct()
            .filter(block ->
                placement.subnets(endpoints.getFirst()).stream().anyMatch(block.cidr()::overlaps))
            .toList();
    Map<List<Object>, List<EndpointRecord>> alike = new LinkedHashMap<>();
    for (EndpointRecord endpoint : endpoints) {
      List<Object> key =
          List.of(
              workload(endpoint),
              essential(endpoint),
              placement.siblings(endpoint).stream()
                  .map(other -> List.of(other.networkId(), essential(other)))
                  .toList(),
              endpoint.ips().stream()
                  .map(ip -> blocks.stream().filter(b -> b.contains(IpAddress.of(ip))).toList())
                  .toList(),
              placement.hostAccess(endpoint, blocks));
      alike.computeIfAbsent(key, _ -> new ArrayList<>()).add(endpoint);
    }
    Map<String, Long> namesakes =
        alike.values().stream()
            .collect(
                Collectors.groupingBy(
                    members -> workload(members.getFirst()), Collectors.counting()));
    alike.values().stream()
        .map(members ->
            Map.entry(
                namesakes.getOrDefault(workload(members.getFirst()), 0L) == 1
                    ? workload(members.getFirst())
                    : distinct(members),
                members))
        .sorted(Map.Entry.comparingByKey())
        .forEach(entry ->
            groups.add(
                new Group(
                    groups.size(),
                    Peers.of(Kind.ENDPOINTS, entry.getKey()),
                    entry.getValue(),
                    Stream.of(false, true)
                        .map(ipv6 ->
                            entry.getValue().stream()
                                .limit(2)
                                .flatMap(e -> Party.of(e, ipv6).stream())
                                .toList())
                        .toList())));
  }

  private static Map<String, String> essential(EndpointRecord endpoint) {
    return Maps.filterKeys(endpoint.labels(), key -> !key.equals(WeftLabels.DISCOVERY_VERSION));
  }

  /** A Compose service, or else the endpoint's own name. */
  private static String workload(EndpointRecord endpoint) {
    String service = endpoint.labels().get(ComposeSelector.SERVICE);
    String project = endpoint.labels().get(ComposeSelector.PROJECT);
    return service != null && project != null ? project + "/" + service : endpoint.name();
  }

  /** Names the replicas that differ from the other ones of their workload. */
  private String distinct(List<EndpointRecord> members) {
    return members.stream()
        .map(e -> e.name() + "@" + placement.siteOf(e))
        .sorted()
        .collect(Collectors.joining("+"));
  }

  /** The connections from and to the chosen endpoints. Use a report only once. */
  public List<Access> of(Predicate<EndpointRecord> chosen) {
    BitSet subjects = new BitSet();
    groups.stream()
        .filter(group -> group.members().stream().anyMatch(chosen))
        .forEach(group -> subjects.set(group.index()));
    List<BitSet> destinations =
        groups.stream().map(group -> candidates(group, PolicyDirection.EGRESS)).toList();
    for (Group to : groups) {
      BitSet sources = candidates(to, PolicyDirection.INGRESS);
      if (!subjects.get(to.index())) {
        sources.and(subjects);
      }
      fromEndpoints(
          to,
          sources.stream()
              .filter(from -> destinations.get(from).get(to.index()))
              .mapToObj(groups::get)
              .toList());
      if (subjects.get(to.index())) {
        fromElsewhere(to);
      }
    }
    subjects.stream().mapToObj(groups::get).forEach(this::toElsewhere);
    return found;
  }

  /** The groups that some rule lists, so that the other pairs need no evaluation. */
  private BitSet candidates(Group group, PolicyDirection direction) {
    Isolation isolation = evaluator.inside(group.members().getFirst(), direction);
    BitSet listed = new BitSet();
    listed.set(0, groups.size(), !isolation.isolates());
    for (Isolation.Grant grant : isolation.grants()) {
      if (grant.rule().peers().isEmpty()) {
        listed.set(0, groups.size());
      }
      grant.rule().peers().forEach(peer -> listed.or(matching.computeIfAbsent(peer, this::match)));
    }
    return listed;
  }

  private BitSet match(PolicyPeer peer) {
    BitSet matched = new BitSet();
    for (Group group : groups) {
      boolean host =
          peer instanceof PolicyPeer.OwnHost
              && placement.kind(group.members().getFirst()) == LocalWorkload.Kind.HOST;
      for (List<Party> parties : group.parties()) {
        if (host || (!parties.isEmpty() && Isolation.matches(peer, network, parties.getFirst()))) {
          matched.set(group.index());
        }
      }
    }
    return matched;
  }

  private void fromEndpoints(Group to, List<Group> sources) {
    Map<List<Ports>, BitSet> byPorts = new LinkedHashMap<>();
    for (Group from : sources) {
      if (from.index() != to.index() || to.members().size() > 1) {
        // Within a group, two different replicas stand for the ends.
        List<Ports> ports =
            byFamily(ipv6 -> {
              List<Party> a = from.parties().get(ipv6 ? 1 : 0);
              List<Party> b = to.parties().get(ipv6 ? 1 : 0);
              return a.isEmpty() || b.isEmpty()
                  ? null
                  : evaluator.path(a.getFirst(), b.getLast()).ports();
            });
        byPorts.computeIfAbsent(ports, _ -> new BitSet()).set(from.index());
      }
    }
    byPorts.forEach((ports, members) -> add(endpoints(members, to), to.name(), ports));
  }

  /** Names some groups, or those that are left out if they are fewer. */
  private Peers endpoints(BitSet members, Group to) {
    BitSet others = (BitSet) members.clone();
    others.flip(0, groups.size());
    if (to.members().size() == 1) {
      others.clear(to.index());
    }
    return members.cardinality() > Math.max(2, others.cardinality())
        ? new Peers(Kind.ENDPOINTS, List.of(), names(others))
        : new Peers(Kind.ENDPOINTS, names(members), List.of());
  }

  private List<String> names(BitSet members) {
    return members.stream().mapToObj(i -> groups.get(i).name().names().getFirst()).toList();
  }

  private void fromElsewhere(Group group) {
    EndpointRecord endpoint = group.members().getFirst();
    Party to = Party.of(endpoint);
    add(HOST, group.name(), withHost(endpoint, host -> evaluator.path(host, to)));
    outside(
        endpoint,
        PolicyDirection.INGRESS,
        peer -> evaluator.path(peer, to),
        (peers, family, ports) -> found.add(new Access(peers, group.name(), family, ports)));
  }

  private void toElsewhere(Group group) {
    EndpointRecord endpoint = group.members().getFirst();
    Party from = Party.of(endpoint);
    add(group.name(), HOST, withHost(endpoint, host -> evaluator.path(from, host)));
    outside(
        endpoint,
        PolicyDirection.EGRESS,
        peer -> evaluator.path(from, peer),
        (peers, family, ports) -> found.add(new Access(group.name(), peers, family, ports)));
    if (placement.kind(endpoint) == LocalWorkload.Kind.POD
        || !placement.hasRoute(endpoint, Placement.UNSPECIFIED)) {
      return; // pods use the cluster's DNS, which is an endpoint like any other
    }
    Isolation egress = evaluator.outside(endpoint, PolicyDirection.EGRESS);
    for (Isolation.Grant grant : egress.grants()) {
      if (grant.rule().hasDomains()) {
        List<String> domains = grant.rule().domains().map(DomainPeer::pattern).toList();
        found.add(
            new Access(
                group.name(), new Peers(Kind.DOMAIN, domains, List.of()), 0, grant.numbered()));
      }
    }
    EgressRules names = egress.names();
    boolean all = !names.isolated() || names.opensNames();
    if (all || names.hasDomains()) {
      List<String> listed =
          all ? List.of() : names.domains().stream().map(DomainPeer::pattern).distinct().toList();
      found.add(new Access(group.name(), new Peers(Kind.DNS, listed, List.of()), 0, Ports.DNS));
    }
  }

  private List<Ports> withHost(EndpointRecord endpoint, Function<Party, PolicyPath> path) {
    return byFamily(ipv6 ->
        ipv6 && Party.of(endpoint, true).isEmpty()
            ? null
            : path.apply(placement.hostOf(endpoint, ipv6)).ports());
  }

  @FunctionalInterface
  private interface OutsideAccess {
    void accept(Peers peers, int family, Ports ports);
  }

  private void outside(
      EndpointRecord endpoint,
      PolicyDirection direction,
      Function<Party, PolicyPath> path,
      OutsideAccess out) {
    for (IpBlock everywhere : IpBlock.ANY) {
      for (OutsideAddresses.Part part :
          OutsideAddresses.of(evaluator, endpoint, direction, everywhere.cidr())) {
        Ports ports = path.apply(part.sample()).ports();
        List<String> except =
            part.block().except().stream()
                .filter(hole -> !placement.subnets(endpoint).contains(hole))
                .map(IpPrefix::toString)
                .toList();
        if (!ports.isEmpty()) {
          out.accept(
              new Peers(Kind.OUTSIDE, List.of(part.block().cidr().toString()), except),
              everywhere.cidr().isIpv6() ? 6 : 4,
              ports);
        }
      }
    }
  }

  /**
   * The ports of both IP versions if they differ, or else once. A version without addresses has
   * null.
   */
  private static List<Ports> byFamily(Function<Boolean, @Nullable Ports> ports) {
    Ports v4 = ports.apply(false);
    Ports v6 = ports.apply(true);
    return v4 != null && v6 != null && !v4.equals(v6)
        ? List.of(v4, v6)
        : List.of(v4 != null ? v4 : Objects.requireNonNullElse(v6, Ports.NONE));
  }

  private void add(Peers from, Peers to, List<Ports> byFamily) {
    for (int i = 0; i < byFamily.size(); i++) {
      if (!byFamily.get(i).isEmpty()) {
        found.add(new Access(from, to, byFamily.size() == 1 ? 0 : i == 0 ? 4 : 6, byFamily.get(i)));
      }
    }
  }
}
