package io.weft.node.dns.pipeline;

import io.weft.node.dns.rules.ClientRules;
import io.weft.node.dns.upstream.Upstream;
import io.weft.overlay.dns.Zone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The zone, upstream servers and rules that serve a namespace's queries.
 *
 * @param upstreams null if names outside the zone do not exist for this namespace
 * @param internal whether the namespace has only internal networks
 * @param guarded whether {@code EngineGuard} keeps it from forging responses
 */
public record Scope(
    Zone zone,
    @Nullable List<Upstream> upstreams,
    EngineNames engineNames,
    ClientRules rules,
    boolean internal,
    boolean guarded) {
  /** How much the zone knows of the names that Docker would prefer to Weft's. */
  public enum EngineNames {
    KNOWN,
    /** Docker's resolver has further names, so it is queried first. */
    PARTIAL,
    /** The engine describes a container only once it runs. Queries wait, then as PARTIAL. */
    PENDING
  }

  /** Whether this is an exposed network's resolver, which forwards no name of a client's choice. */
  boolean isAuthoritative() {
    return rules.endpointIds().isEmpty();
  }
}
