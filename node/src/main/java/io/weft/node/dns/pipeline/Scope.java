package io.weft.node.dns.pipeline;

import io.weft.node.dns.rules.ClientRules;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.upstream.Verifiers;
import io.weft.node.dns.wire.Query;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.Zone;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The zone, upstream servers and rules that serve a namespace's queries.
 *
 * @param upstreams null if names outside the zone do not exist for this namespace
 * @param internal whether the namespace has only internal networks
 * @param guarded whether {@code EngineGuard} keeps it from forging responses
 * @param runtimeNames the queries that the container's runtime answers without upstream servers
 * @param verifier whether the queries are the {@link ClaimVerifier}'s
 */
public record Scope(
    Zone zone,
    @Nullable List<Upstream> upstreams,
    EngineNames engineNames,
    ClientRules rules,
    boolean internal,
    boolean guarded,
    Predicate<Query> runtimeNames,
    boolean verifier) {

  /** How much the zone knows of the names that Docker would prefer to Weft's. */
  public enum EngineNames {
    KNOWN,
    /** Docker's resolver has further names, so it is queried first. */
    PARTIAL,
    /** The engine describes a container only once it runs. Queries wait, then as PARTIAL. */
    PENDING
  }

  /** Trusts no server in the container's namespace, since its filter may not be installed yet. */
  Scope forVerifier() {
    var none =
        new ClientRules(rules.endpointIds(), EgressRules.NONE, EgressRules.NONE, Verifiers.NONE);
    return new Scope(
        zone,
        rules.verifiers().servers(),
        EngineNames.KNOWN,
        none,
        internal,
        false,
        _ -> false,
        true);
  }

  /** Whether this is an exposed network's resolver, which forwards no name of a client's choice. */
  boolean isAuthoritative() {
    return rules.endpointIds().isEmpty();
  }
}
