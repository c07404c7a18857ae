package io.weft.hostnet.policy;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which names each local endpoint may resolve, and the addresses that their answers have opened. It
 * does no I/O: {@link HostFilter} drives it. The public methods are thread-safe.
 *
 * <p>An answer that no rule allows becomes a <em>dormant</em> grant, which opens nothing. A later
 * rule for its name activates it in the transaction that installs the rule, so the client keeps its
 * connections and cached addresses.
 *
 * <p>A <em>claim</em> is an answer that the client could have forged. It is kept as a dormant grant
 * under a name that no rule matches, so that it can be verified once a rule needs it.
 *
 * <p>Times are nanoseconds of a monotonic clock that continues across agent restarts.
 */
public final class DomainGrants {
  public static final int MAX_PER_ENDPOINT = 4_096;

  /** How long a grant outlives its TTL and its last connection, for clients that cache. */
  public static final Duration GRACE = Duration.ofHours(1);

  private static final long MAX_TTL_SECONDS = TimeUnit.DAYS.toSeconds(1);

  /** With more dormant grants than this, a new one replaces the oldest of its endpoint. */
  private static final int MAX_DORMANT_PER_HOST = 16_384;

  /** Ends the name of a claim. No rule matches a name with this character. */
  private static final String CLAIM = "~";

  public enum Decision {
    /** No domain rule selects any of the endpoints. */
    UNRESTRICTED,
    ALLOWED,
    REFUSED
  }

  /** A DNS answer for the endpoints of one namespace, under the name that the client asked for. */
  public record Answer(
      List<String> endpointIds, String name, List<InetAddress> addresses, long ttlSeconds) {
    public Answer {
      name = normalize(name);
    }

    private long until(long now) {
      return now + GRACE.plusSeconds(Math.clamp(ttlSeconds, 0, MAX_TTL_SECONDS)).toNanos();
    }
  }

  private final SetContents contents;
  private final GrantRecords inherited;
  private final boolean inheritedRules;
  private final Map<String, EndpointGrants> endpoints = new TreeMap<>();

  /** The expiries of dormant grants that the kernel worker has yet to record, by endpoint ID. */
  private final Map<String, Map<DnsGrant, Long>> unrecorded = new TreeMap<>();

  private Map<Integer, Compiled> compiled = Map.of();
  private @Nullable DesiredPolicy plan;
  private boolean restored;

  /** A network's allowlists by endpoint groups, which are valid while its policies are the same. */
  private record Compiled(
      List<FilterPolicy> policies, List<IpPrefix> subnets, Map<List<String>, Allowlist> lists) {}

  /** {@code inheritedRules} is whether {@code found} comes from tables that enforce policy. */
  DomainGrants(SetContents contents, Collection<SetElement> found, boolean inheritedRules) {
    this.contents = contents;
    this.inheritedRules = inheritedRules;
    inherited = new GrantRecords(found);
  }

  /**
   * Decides whether the endpoints may resolve a name. If several endpoints share a namespace, a
   * name needs a rule of one that has domain rules.
   */
  public synchronized Decision decide(List<String> endpointIds, String name) {
    if (isPending(endpointIds)) {
      return Decision.REFUSED;
    }
    Decision decision = Decision.UNRESTRICTED;
    for (String id : endpointIds) {
      EndpointGrants grants = endpoints.get(id);
      if (grants != null && grants.isRestricted()) {
        if (grants.allows(normalize(name))) {
          return Decision.ALLOWED;
        }
        decision = Decision.REFUSED;
      }
    }
    return decision;
  }

  /**
   * Whether to refuse a name although the registry replica has no domain rule for these endpoints.
   * After a crash, the replica can be older than the kernel's rules.
   */
  public synchronized boolean refuses(List<String> endpointIds, String name) {
    return isPending(endpointIds)
        ? endpointIds.stream().anyMatch(inherited::has)
        : decide(endpointIds, name) == Decision.REFUSED;
  }

  /** Whether every name is refused only because these endpoints' rules are not known yet. */
  public synchronized boolean isPending(List<String> endpointIds) {
    if (plan == null) {
      return endpointIds.stream().anyMatch(id -> !inheritedRules || inherited.has(id));
    }
    for (FilterNetwork network : plan.networks()) {
      for (String id : endpointIds) {
        if (network.ports().containsKey(id)) {
          return false;
        }
      }
    }
    return plan.anyEgress() && !endpointIds.isEmpty();
  }

  /** Whether the endpoints are planned, and no policy selects any of them for egress. */
  public synchronized boolean isOpen(List<String> endpointIds) {
    return endpointIds.stream()
        .allMatch(id ->
            networkOf(id)
                .filter(n ->
                    n.known()
                        && n.selecting(
                                Objects.requireNonNull(n.ports().get(id)), PolicyDirection.EGRESS)
                            .isEmpty())
                .isPresent());
  }

  private Optional<FilterNetwork> networkOf(String endpointId) {
    return plan == null
        ? Optional.empty()
        : plan.networks().stream().filter(n -> n.ports().containsKey(endpointId)).findFirst();
  }

  /** Whether {@link #namesOf} decides what the kernel lets this endpoint reach by name. */
  public synchronized boolean hasRules(String endpointId) {
    EndpointGrants grants = endpoints.get(endpointId);
    return grants != null && grants.hasRules();
  }

  /** The names under which an endpoint received an address. The most recent is last. */
  public synchronized List<String> namesOf(String endpointId, InetAddress address) {
    return received(endpointId)
        .filter(grant -> grant.address().equals(address))
        .map(DnsGrant::name)
        .distinct()
        .toList();
  }

  /** The addresses that an endpoint received for a lowercase name. The most recent is last. */
  public synchronized List<InetAddress> addressesOf(String endpointId, String name) {
    return received(endpointId)
        .filter(grant -> grant.name().equals(name))
        .map(DnsGrant::address)
        .toList();
  }

  /** The name under which to record an answer for this name as a claim. */
  public static String claimed(String name) {
    return name + CLAIM;
  }

  /** The claimed addresses that no trusted answer has confirmed, by name, oldest first. */
  public synchronized Map<String, List<InetAddress>> claims(String endpointId) {
    Set<DnsGrant> all = new LinkedHashSet<>(stored(endpointId).toList());
    Map<String, List<InetAddress>> claims = new LinkedHashMap<>();
    for (DnsGrant grant : all) {
      DnsGrant confirmed = withoutMark(grant);
      if (!all.contains(confirmed)) {
        claims.computeIfAbsent(confirmed.name(), _ -> new ArrayList<>()).add(grant.address());
      }
    }
    return claims;
  }

  /** Whether the plan gives an endpoint its first domain rules, and one is for a claimed name. */
  synchronized boolean needsClaimsVerified(DesiredPolicy desired) {
    restoreOnce(desired);
    return desired.networks().stream()
        .filter(DomainGrants::hasDomainRules)
        .anyMatch(network ->
            network.ports().values().stream().anyMatch(port -> hasClaimsFor(network, port)));
  }

  private boolean hasClaimsFor(FilterNetwork network, FilterNetwork.Port port) {
    String id = port.port().endpointId();
    if (isRestricted(id)) {
      return false;
    }
    Allowlist rules = allowlistOf(compiledFor(network), network, port);
    return !rules.byPattern().isEmpty()
        && claims(id).keySet().stream().anyMatch(name -> !rules.matching(name).isEmpty());
  }

  private static Allowlist allowlistOf(
      Compiled cache, FilterNetwork network, FilterNetwork.Port port) {
    return cache
        .lists()
        .computeIfAbsent(port.identity().groups(), _ -> Allowlist.of(network, port));
  }

  private static DnsGrant withoutMark(DnsGrant grant) {
    String name = grant.name();
    return name.endsWith(CLAIM)
        ? new DnsGrant(name.substring(0, name.length() - CLAIM.length()), grant.address())
        : grant;
  }

  /** Omits the claims for allowed names, which would make a closed address look open. */
  private Stream<DnsGrant> received(String endpointId) {
    EndpointGrants grants = endpoints.get(endpointId);
    return stored(endpointId)
        .filter(grant ->
            grants == null
                || !grant.name().endsWith(CLAIM)
                || !grants.allows(withoutMark(grant).name()))
        .map(DomainGrants::withoutMark)
        .distinct();
  }

  private Stream<DnsGrant> stored(String endpointId) {
    return Stream.concat(
        Stream.ofNullable(endpoints.get(endpointId)).flatMap(EndpointGrants::stream),
        unrecorded.getOrDefault(endpointId, Map.of()).keySet().stream());
  }

  /**
   * Records a DNS answer, and returns whether the kernel already has every grant that it allows.
   */
  public synchronized boolean repeat(long now, Answer answer) {
    long until = answer.until(now);
    return forAll(answer, until, (grants, grant) -> grants.touch(grant, until));
  }

  /** Returns false if an endpoint has no room for the answer. */
  synchronized boolean add(long now, Answer answer) {
    long until = answer.until(now);
    return forAll(
        answer,
        until,
        (grants, grant) -> grants.touch(grant, until) || grants.extend(grant, until));
  }

  /** Runs the step for each grant that a rule allows, and queues the others as dormant. */
  private boolean forAll(Answer answer, long until, BiPredicate<EndpointGrants, DnsGrant> step) {
    boolean all = true;
    for (String id : answer.endpointIds()) {
      EndpointGrants grants = endpoints.get(id);
      for (InetAddress address : answer.addresses()) {
        DnsGrant grant = new DnsGrant(answer.name(), address);
        if (grants != null && grants.opens(grant)) {
          all &= step.test(grants, grant);
        } else if (grants == null || !grants.touch(grant, until)) {
          Map<DnsGrant, Long> queue = unrecorded.computeIfAbsent(id, _ -> new LinkedHashMap<>());
          if (queue.size() < MAX_PER_ENDPOINT) {
            queue.merge(grant, until, Math::max);
          }
        }
      }
    }
    return all;
  }

  /** Whether dormant grants are waiting for {@link HostFilter#permit} to record them. */
  public synchronized boolean hasUnrecorded() {
    return !unrecorded.isEmpty();
  }

  /** Turns the queued answers into set elements, and returns whether there were any. */
  synchronized boolean recordQueued() {
    if (unrecorded.isEmpty()) {
      return false;
    }
    boolean full = countDormant() > MAX_DORMANT_PER_HOST;
    unrecorded.forEach(
        (id, queue) -> queue.forEach((grant, until) -> grantsOf(id).remember(grant, until, full)));
    unrecorded.clear();
    return true;
  }

  private int countDormant() {
    return endpoints.values().stream()
        .filter(grants -> !grants.isRestricted())
        .mapToInt(EndpointGrants::size)
        .sum();
  }

  private EndpointGrants grantsOf(String endpointId) {
    return endpoints.computeIfAbsent(endpointId, id -> new EndpointGrants(id, contents));
  }

  private boolean isRestricted(String endpointId) {
    EndpointGrants grants = endpoints.get(endpointId);
    return grants != null && grants.isRestricted();
  }

  /** The number of grants of each endpoint that is under domain rules, by ID. */
  public synchronized Map<String, Integer> sizes() {
    Map<String, Integer> sizes = new TreeMap<>();
    endpoints.forEach((id, grants) -> sizes.put(id, grants.size()));
    sizes.keySet().removeIf(id -> !isRestricted(id));
    return sizes;
  }

  /** Follows a plan. {@code devices} gives the host-side interfaces of an endpoint ID. */
  synchronized void update(DesiredPolicy desired, Function<String, List<String>> devices) {
    if (plan == null) {
      restoreOnce(desired);
      inherited.clear();
    }
    plan = desired;
    Set<String> withoutRules = new HashSet<>(endpoints.keySet());
    Map<Integer, Compiled> next = new HashMap<>();
    for (FilterNetwork network : desired.networks()) {
      if (network.known() && !hasDomainRules(network)) {
        continue;
      }
      Compiled cache = compiledFor(network);
      next.put(network.vni(), cache);
      network
          .ports()
          .forEach((id, port) -> {
            Allowlist list = network.known() ? allowlistOf(cache, network, port) : Allowlist.NONE;
            if (network.known() ? !list.byPattern().isEmpty() : isRestricted(id)) {
              EndpointGrants grants = grantsOf(id);
              grants.setRestricted(true);
              grants.update(list, devices.apply(id));
              withoutRules.remove(id);
            }
          });
    }
    for (String id : withoutRules) {
      if (networkOf(id).isEmpty()) {
        Objects.requireNonNull(endpoints.remove(id)).discard();
      } else if (isRestricted(id)) {
        grantsOf(id).setRestricted(false);
        grantsOf(id).update(Allowlist.NONE, List.of());
      }
    }
    compiled = next;
    recordQueued();
  }

  /** The addresses of each endpoint that has expired grants and gets its first domain rule. */
  synchronized Map<FilterNetwork.Port, List<InetAddress>> toSweepBefore(
      DesiredPolicy desired, long now) {
    restoreOnce(desired);
    Map<FilterNetwork.Port, List<InetAddress>> due = new LinkedHashMap<>();
    for (FilterNetwork network : desired.networks()) {
      if (!hasDomainRules(network)) {
        continue;
      }
      network
          .ports()
          .forEach((id, port) -> {
            EndpointGrants grants = endpoints.get(id);
            if (grants != null
                && !grants.isRestricted()
                && grants.hasExpired(now)
                && !Allowlist.of(network, port).byPattern().isEmpty()) {
              due.put(port, grants.beginScan(now).toList());
            }
          });
    }
    return due;
  }

  private void restoreOnce(DesiredPolicy desired) {
    if (!restored) {
      desired.networks().forEach(network -> network.ports().keySet().forEach(this::restore));
      restored = true;
    }
  }

  private void restore(String endpointId) {
    Map<DnsGrant, Long> dormant = inherited.dormantOf(endpointId);
    if (inherited.has(endpointId) || !dormant.isEmpty()) {
      EndpointGrants grants = grantsOf(endpointId);
      grants.setRestricted(inherited.has(endpointId));
      grants.restore(dormant);
      grants.restore(inherited.of(endpointId));
    }
  }

  private static boolean hasDomainRules(FilterNetwork network) {
    return network.policies().stream()
        .flatMap(policy -> policy.rules().stream())
        .anyMatch(rule -> !rule.domains().isEmpty());
  }

  private Compiled compiledFor(FilterNetwork network) {
    Compiled cache = compiled.get(network.vni());
    boolean valid =
        cache != null
            && cache.policies().equals(network.policies())
            && cache.subnets().equals(network.subnets())
            && cache.lists().size() <= 2 * network.ports().size();
    return new Compiled(
        network.policies(),
        network.subnets(),
        valid ? Objects.requireNonNull(cache).lists() : new HashMap<>());
  }

  /** Drops a detached endpoint's grants, since its ID can return before the next plan. */
  synchronized void forget(String endpointId) {
    inherited.forget(endpointId);
    unrecorded.remove(endpointId);
    endpoints.computeIfPresent(
        endpointId,
        (id, grants) -> {
          EndpointGrants empty = new EndpointGrants(id, contents);
          empty.setRestricted(grants.isRestricted());
          grants.discard();
          return empty;
        });
  }

  /** Records that all changes so far have been written to the kernel. */
  synchronized void committed() {
    endpoints.values().forEach(EndpointGrants::committed);
  }

  /** The granted addresses of all endpoints, or of those that need a sweep soon, by ID. */
  synchronized Map<String, List<InetAddress>> toSweep(long now, boolean all) {
    Map<String, List<InetAddress>> due = new TreeMap<>();
    // Without a policy, conntrack may not see a connection, so grants expire only to make room.
    boolean crowded = all && countDormant() > MAX_DORMANT_PER_HOST / 2;
    endpoints.forEach((id, grants) -> {
      if (grants.needsSweep(now)
          || (all && grants.size() > 0 && (crowded || grants.isRestricted()))) {
        due.put(id, grants.beginScan(now).toList());
      }
    });
    return due;
  }

  synchronized void sweep(
      long now, String endpointId, Predicate<InetAddress> used, Predicate<InetAddress> open) {
    EndpointGrants grants = endpoints.get(endpointId);
    if (grants != null) {
      grants.sweep(now, used, open);
    }
  }

  private static String normalize(String name) {
    String bare = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    // Unicode case folding could turn another name into an allowed one.
    return bare.chars().allMatch(c -> c < 0x80) ? bare.toLowerCase(Locale.ROOT) : bare;
  }
}
