package io.weft.node.dns.rules;

import io.weft.node.dns.upstream.Verifiers;
import io.weft.overlay.dns.EgressRules;
import java.util.List;

/**
 * The domain rules that select one namespace's endpoints.
 *
 * @param verifiers where to repeat the lookups that Docker's resolver answers
 */
public record ClientRules(
    List<String> endpointIds, EgressRules enforced, EgressRules audited, Verifiers verifiers) {
  /** Whether only the names that a rule allows may resolve. */
  public boolean restrict() {
    return enforced.limitsNames();
  }

  /** Whether any domain rule, audited or enforced, selects the endpoints. */
  public boolean exist() {
    return restrict() || audited.hasDomains();
  }

  /** Whether a rule, audited or enforced, allows the name. */
  public boolean mention(String name) {
    return enforced.allows(name) || audited.allows(name);
  }
}
