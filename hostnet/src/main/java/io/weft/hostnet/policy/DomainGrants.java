package io.weft.hostnet.policy;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which names each local endpoint may resolve, and the addresses that their answers have opened. It
 * does no I/O: {@link HostFilter} drives it. The public methods are thread-safe.
 *
 * <p>Times are nanoseconds of a monotonic clock that continues across agent restarts.
 */
public final class DomainGrants {
  public static final int MAX_PER_ENDPOINT = 4_096;

  /** How long a grant outlives its TTL and its last connection, for clients that cache. */
  public static final Duration GRACE = Duration.ofHours(1);

  private static final long MAX_TTL_SECONDS = TimeUnit.DAYS.toSeconds(1);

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
  private Map<Integer, Compiled> compiled = Map.of();
  private @Nullable DesiredPolicy plan;

  /** A network's allowlists by endpoint groups, which are valid while its policies are the same. */
  private record Compiled(
      List<FilterPolicy> policies, List<IpPrefix> subnets, Map<List<String>, Allowlist> lists) {}

  /** {@code inheritedRules} is whether {@code found} comes from tables that enforce policy. */
  DomainGrants(SetContents contents, Collection<SetElement> found, boolean inheritedRules) {
    this.contents = contents;
    this.inheritedRules = inheritedRules;
    inherited = new GrantRecords(found);
  }

  /** If several endpoints share a namespace, a name needs a rule of one that has domain rules. */
  public synchronized Decision decide(List<String> endpointIds, String name) {
    if (isPending(endpointIds)) {
      return Decision.REFUSED;
    }
    Decision decision = Decision.UNRESTRICTED;
    for (String id : endpointIds) {
      EndpointGrants grants = endpoints.get(id);
      if (grants != null) {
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

  /** Records a repeated answer, and returns whether the kernel already has all that it opens. */
  public synchronized boolean repeat(long now, Answer answer) {
    long until = answer.until(now);
    return forAll(answer, (grants, grant) -> grants.touch(grant, until));
  }

  /** Returns false if an endpoint has no room for the answer. */
  synchronized boolean add(long now, Answer answer) {
    long until = answer.until(now);
    return forAll(
        answer, (grants, grant) -> grants.touch(grant, until) || grants.extend(grant, until));
  }

  private boolean forAll(Answer answer, BiPredicate<EndpointGrants, DnsGrant> step) {
    boolean all = true;
    for (String id : answer.endpointIds()) {
      EndpointGrants grants = endpoints.get(id);
      if (grants != null) {
        for (InetAddress address : answer.addresses()) {
          all &= step.test(grants, new DnsGrant(answer.name(), address));
        }
      }
    }
    return all;
  }

  /** The number of grants of each endpoint that is under domain rules, by ID. */
  public synchronized Map<String, Integer> sizes() {
    Map<String, Integer> sizes = new TreeMap<>();
    endpoints.forEach((id, grants) -> sizes.put(id, grants.size()));
    return sizes;
  }

  /** Follows a plan. {@code devices} gives the host-side interfaces of an endpoint ID. */
  synchronized void update(DesiredPolicy desired, Function<String, List<String>> devices) {
    Set<String> gone = new HashSet<>(endpoints.keySet());
    Map<Integer, Compiled> next = new HashMap<>();
    for (FilterNetwork network : desired.networks()) {
      if (network.known() && !hasDomainRules(network)) {
        continue;
      }
      Compiled cache = compiledFor(network);
      next.put(network.vni(), cache);
      network
          .ports()
          .forEach(
              (id, port) -> {
                Allowlist list =
                    network.known()
                        ? cache
                            .lists()
                            .computeIfAbsent(
                                port.identity().groups(), _ -> Allowlist.of(network, port))
                        : Allowlist.NONE;
                if (network.known()
                    ? !list.byPattern().isEmpty()
                    : (gone.contains(id) || inherited.has(id))) {
                  EndpointGrants grants =
                      endpoints.computeIfAbsent(id, _ -> new EndpointGrants(id, contents));
                  grants.update(list, devices.apply(id));
                  if (!gone.remove(id)) {
                    grants.restore(inherited.of(id));
                  }
                }
              });
    }
    gone.forEach(id -> Objects.requireNonNull(endpoints.remove(id)).discard());
    inherited.clear();
    compiled = next;
    plan = desired;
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
    endpoints.computeIfPresent(
        endpointId,
        (id, grants) -> {
          grants.discard();
          return new EndpointGrants(id, contents);
        });
  }

  /** The kernel now has every change so far. */
  synchronized void committed() {
    endpoints.values().forEach(EndpointGrants::committed);
  }

  /** The granted addresses of all endpoints, or of those that need a sweep soon, by ID. */
  synchronized Map<String, List<InetAddress>> toSweep(long now, boolean all) {
    Map<String, List<InetAddress>> due = new TreeMap<>();
    endpoints.forEach(
        (id, grants) -> {
          if (grants.needsSweep(now) || (all && grants.size() > 0)) {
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
