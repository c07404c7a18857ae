package io.weft.runtimes.docker.firewall;

import io.weft.runtimes.docker.firewall.Bypass.Effect;
import io.weft.runtimes.docker.firewall.HostChain.Entry;
import io.weft.runtimes.docker.firewall.HostChain.Kind;
import io.weft.runtimes.docker.firewall.HostRule.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rules for one way out that a flow would bypass on the other.
 *
 * <p>A <i>suspect</i> is an operator's rule that names the first way's device or subnet and not the
 * other's, or that is reached through such a rule. The comparison builds sample packets that meet
 * the suspect's conditions, and follows each one through the chain twice, once for each way out. An
 * exception matters only in front of the rule that it overrides, so further samples meet the
 * conditions of both the suspect and one other rule.
 */
final class Comparison {
  /** The most elements of one condition that get a sample of their own. */
  private static final int MAX_ELEMENTS = 16;

  /** The most rules visited in the search for suspects, and in the samples for pairs of rules. */
  private static final int MAX_SITES = 100_000;

  private static final long MAX_PAIR_STEPS = 5_000_000;

  /**
   * A rule, and one way to reach it.
   *
   * @param conditions its own, and those of the jumps that lead to it
   * @param naming the last of these rules that names only the first way out
   */
  private record Site(Entry entry, List<Condition> conditions, @Nullable Entry naming) {}

  private final List<HostChain> chains;
  private final WayOut covered;
  private final WayOut taken;
  private final Flow flow;
  private final boolean managed;
  private final Map<String, Value> fixed;

  /** Compares the way out that rules may cover with the one that traffic takes. */
  Comparison(
      List<HostChain> all, WayOut covered, WayOut taken, Flow flow, boolean ipv6, boolean managed) {
    this.managed = managed;
    this.covered = covered;
    this.taken = taken;
    this.flow = flow;
    chains = all.stream().filter(chain -> flow.passes(chain, ipv6)).toList();
    fixed = flow.fixed(ipv6);
  }

  Stream<Bypass> bypasses() {
    return chains.stream().flatMap(base -> bypasses(base).stream());
  }

  private List<Bypass> bypasses(HostChain base) {
    List<Site> sites = new ArrayList<>();
    collect(base, base.name(), List.of(), null, sites);
    List<Site> suspects =
        sites.stream()
            .filter(s -> s.naming() != null && s.entry().author == Author.OPERATOR)
            .toList();
    List<Bypass> found = new ArrayList<>();
    for (Site suspect : suspects) {
      Stream.concat(
              Stream.of(List.<Condition>of()),
              sites.stream()
                  .map(Site::conditions)
                  .limit(MAX_PAIR_STEPS / suspects.size() / sites.size()))
          .flatMap(other -> samples(other, suspect.conditions()).stream())
          .filter(this::leavesNetwork)
          .map(sample -> compare(base, suspect, sample))
          .flatMap(Optional::stream)
          .findFirst()
          .ifPresent(found::add);
    }
    return found;
  }

  /** Lists the rules that the flow can reach on either way out, except the jumps. */
  private void collect(
      HostChain base, String chain, List<Condition> path, @Nullable Entry naming, List<Site> into) {
    for (Entry entry : base.rules(chain)) {
      HostRule rule = entry.rule;
      if (into.size() >= MAX_SITES || !(mayMatch(rule, covered) || mayMatch(rule, taken))) {
        continue;
      }
      List<Condition> conditions =
          Stream.concat(path.stream(), rule.conditions().stream()).toList();
      Entry named = rule.conditions().stream().anyMatch(this::namesOnlyCovered) ? entry : naming;
      if (rule.verdict() != Verdict.JUMP) {
        into.add(new Site(entry, conditions, named));
      }
      if (rule.verdict() == Verdict.JUMP || rule.verdict() == Verdict.GOTO) {
        collect(base, rule.action(), conditions, named, into);
      }
    }
  }

  private boolean mayMatch(HostRule rule, WayOut way) {
    Map<String, Value> known = packet(Map.of(), way);
    return rule.conditions().stream()
        .allMatch(c -> !known.containsKey(c.field()) || c.holds(known) || namesPartOf(c, way));
  }

  private boolean namesPartOf(Condition condition, WayOut way) {
    return way.exact()
        && condition.field().equals(flow.address())
        && condition.values().stream().anyMatch(way.subnet()::overlaps);
  }

  private boolean namesOnlyCovered(Condition condition) {
    if (condition.field().equals(flow.device())) {
      return condition.covers(covered.device()) && !condition.covers(taken.device());
    }
    return condition.field().equals(flow.address())
        && (condition.covers(covered.subnet()) || namesPartOf(condition, covered))
        && !condition.covers(taken.subnet());
  }

  /** Packets that meet the suspect's conditions and, where those allow it, the other rule's. */
  private Set<Map<String, Value>> samples(List<Condition> other, List<Condition> suspect) {
    Set<Map<String, Value>> samples = new LinkedHashSet<>();
    int count = suspect.stream().mapToInt(c -> c.values().size()).max().orElse(1);
    for (int i = 0; i < Math.min(count, MAX_ELEMENTS); i++) {
      Map<String, Value> sample = new HashMap<>();
      for (Condition condition : other) {
        meet(condition, 0, sample);
      }
      for (Condition condition : suspect) {
        meet(condition, i, sample);
      }
      samples.add(sample);
    }
    return samples;
  }

  private void meet(Condition condition, int element, Map<String, Value> sample) {
    List<Value> values =
        condition.field().equals(flow.address())
            ? condition.values().stream().filter(covered.subnet()::overlaps).toList()
            : condition.values();
    if (!condition.negated() && !values.isEmpty()) {
      sample.merge(
          condition.field(),
          values.get(element % values.size()),
          (earlier, later) -> later.covers(earlier) ? earlier : later);
    }
  }

  /** Traffic within a network, or between the two bridges, does not depend on the way out. */
  private boolean leavesNetwork(Map<String, Value> sample) {
    Value device = sample.get(flow.peerDevice());
    Value address = sample.get(flow.peerAddress());
    WayOut gateway = covered.isBridge() ? taken : covered;
    return !sample.containsKey("--physdev-is-bridged")
        && (address == null || !gateway.subnet().covers(address))
        && (device == null
            || !(new Value.Name("wf*").covers(device)
                || device.equals(new Value.Name(WayOut.BRIDGE))));
  }

  /** A sample as it looks on one way out. It keeps an address that lies in that way's subnet. */
  private Map<String, Value> packet(Map<String, Value> sample, WayOut way) {
    Map<String, Value> packet = new HashMap<>(sample);
    packet.putAll(fixed);
    packet.put(flow.device(), way.device());
    packet.merge(
        flow.address(),
        way.subnet(),
        (own, subnet) ->
            way.exact()
                    && own instanceof Value.Range part
                    && subnet instanceof Value.Range all
                    && all.overlaps(part)
                ? new Value.Range(part.first().max(all.first()), part.last().min(all.last()))
                : subnet);
    return packet;
  }

  /**
   * Docker's own rules count only for traffic that would move to its bridge. In the other direction
   * any rule for the bridge counts, even one that Docker's rules shadow.
   */
  private Walk walk(HostChain base, Map<String, Value> sample, WayOut way) {
    return new Walk(base, packet(sample, way), way.isBridge() && way.equals(taken), managed);
  }

  private Optional<Bypass> compare(HostChain base, Site suspect, Map<String, Value> sample) {
    Entry entry = suspect.entry();
    Walk there = walk(base, sample, covered);
    Walk here = walk(base, sample, taken);
    if (there.matched(entry) == here.matched(entry)
        || (there.isDropped() && here.isDropped())
        || (there.matched(entry) && here.matchedTwin(entry, there))
        || (there.endsLike(here) && !(there.matched(entry) && countsByItself(base, entry)))) {
      return Optional.empty();
    }
    Effect effect = base.kind() == Kind.FILTER ? Effect.FILTERS : Effect.STEERS;
    if (there.isDropped()) {
      List<HostChain> dropping =
          chains.stream().filter(other -> walk(other, sample, taken).isDropped()).toList();
      if (dropping.stream().anyMatch(other -> !walk(other, sample, covered).isDropped())) {
        return Optional.empty(); // the twin is in another chain
      }
      if (dropping.isEmpty()) {
        effect = flow == Flow.TO_PUBLISHED_PORT ? Effect.DROPS_AT_PORTS : Effect.DROPS;
      }
    }
    // The operator knows a rule of firewalld by its zone or policy, which the chain's name has.
    Entry naming = suspect.naming();
    Entry blamed = naming == null || naming.author == Author.STOCK ? entry : naming;
    return Optional.of(new Bypass(effect, blamed.rule.text()));
  }

  /**
   * Whether a rule matters even if the packet's fate is the same without it. Any filter rule for
   * the bridge does, so that containers keep the two interfaces that 0.5.0 gave them for it.
   */
  private boolean countsByItself(HostChain base, Entry entry) {
    Verdict verdict = entry.rule.verdict();
    boolean forwardAccept =
        base.isForward() && entry.chain.equals(base.name()) && verdict == Verdict.ACCEPT;
    return (covered.isBridge() && base.kind() == Kind.FILTER && !forwardAccept)
        || (verdict != Verdict.TRANSLATE
            && verdict != Verdict.GOTO
            && !entry.rule.action().isEmpty());
  }
}
