package io.weft.runtimes.docker.firewall;

import io.weft.runtimes.docker.firewall.HostChain.Entry;
import io.weft.runtimes.docker.firewall.HostChain.Kind;
import io.weft.runtimes.docker.firewall.HostRule.Verdict;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One packet's way through a base chain. */
final class Walk {
  private static final String ACCEPTED = "accept";
  private static final String DROPPED = "drop";

  private final HostChain base;
  private final Map<String, Value> packet;
  private final boolean dockerDecides;
  private final Set<Entry> matched = new LinkedHashSet<>();
  private final String result;

  /**
   * Follows a packet.
   *
   * @param dockerDecides whether Docker's own rules apply. Otherwise the packet passes all of the
   *     operator's rules, and is then accepted or masqueraded, as on Weft's gateway.
   * @param managed false if the engine has iptables off, so that only the operator's rules accept
   *     and masquerade
   */
  Walk(HostChain base, Map<String, Value> packet, boolean dockerDecides, boolean managed) {
    this.base = base;
    this.packet = packet;
    this.dockerDecides = dockerDecides;
    String found = follow(base.name());
    boolean sourceNat = managed && base.isNat() && base.hook().equals("postrouting");
    // Only in iptables can a rule stop the masquerading, which nftables does in another chain.
    boolean exempt =
        base.kind() == Kind.IPTABLES_NAT
            && (found != null || matched.stream().anyMatch(this::returnsFromBase));
    if (found == null) {
      found =
          base.dropsByPolicy() && (dockerDecides || !managed || !base.isForward())
              ? DROPPED
              : ACCEPTED;
    }
    result = sourceNat && !exempt && found.equals(ACCEPTED) ? HostRule.MASQUERADE : found;
  }

  private boolean returnsFromBase(Entry entry) {
    return entry.rule.verdict() == Verdict.RETURN && entry.chain.equals(base.name());
  }

  /** Returns null if the chain returns. The kernel refuses loops between chains. */
  private @Nullable String follow(String chain) {
    for (Entry entry : base.rules(chain)) {
      HostRule rule = entry.rule;
      if ((entry.author == Author.DOCKER && !dockerDecides) || !matches(rule)) {
        continue;
      }
      matched.add(entry);
      String found =
          switch (rule.verdict()) {
            case ACCEPT -> ACCEPTED;
            case DROP -> DROPPED;
            case TRANSLATE -> rule.action();
            case JUMP, GOTO -> follow(rule.action());
            case RETURN, CONTINUE -> null;
          };
      if (found != null || rule.verdict() == Verdict.RETURN || rule.verdict() == Verdict.GOTO) {
        return found;
      }
    }
    return null;
  }

  private boolean matches(HostRule rule) {
    for (Condition condition : rule.conditions()) {
      if (!condition.holds(packet)) {
        return false;
      }
    }
    return true;
  }

  boolean matched(Entry entry) {
    return matched.contains(entry);
  }

  /** Whether a rule that the other walk did not match did here what {@code entry} did there. */
  boolean matchedTwin(Entry entry, Walk other) {
    HostRule rule = entry.rule;
    return matched.stream()
        .anyMatch(
            twin ->
                !other.matched(twin)
                    && twin.rule.verdict() == rule.verdict()
                    && twin.rule.action().equals(rule.action())
                    && (rule.verdict() != Verdict.RETURN || twin.chain.equals(entry.chain)));
  }

  boolean isDropped() {
    return result.equals(DROPPED);
  }

  boolean endsLike(Walk other) {
    return result.equals(other.result);
  }
}
