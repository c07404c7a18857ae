package io.weft.overlay.policy;

import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The way from one party to another, as the filters that a new connection must pass. */
public record PolicyPath(Party from, Party to, List<Filter> filters) {
  /** One side's limit on a path. */
  sealed interface Filter {
    PolicyDirection direction();

    Ports ports();

    Verdict.Decision decide(@Nullable PortRange port);
  }

  /**
   * An endpoint's rules for its peer.
   *
   * @param peer under each of its addresses, any of which may be allowed
   * @param named the destination's named ports
   * @param published the ports on which the peer is a gateway that has checked a service's client
   */
  record Rules(Isolation isolation, List<Party> peer, Map<String, PortRange> named, Ports published)
      implements Filter {
    Rules(Isolation isolation, Party peer, Map<String, PortRange> named) {
      this(isolation, List.of(peer), named, Ports.NONE);
    }

    @Override
    public PolicyDirection direction() {
      return isolation.direction();
    }

    @Override
    public Ports ports() {
      return peer.stream()
          .map(each -> isolation.ports(each, named))
          .reduce(published, Ports::union);
    }

    @Override
    public Verdict.Decision decide(@Nullable PortRange port) {
      Verdict.Decision decision =
          peer.stream()
              .map(each -> isolation.decide(each, named, port))
              .reduce((first, next) -> !first.allowed() && next.allowed() ? next : first)
              .orElseThrow();
      return decision.allowed() || !published.contains(port)
          ? decision
          : Verdict.Decision.open("a service publishes the port");
    }
  }

  /** A limit that no rule sets, such as the ports that are published at all. */
  record Limit(PolicyDirection direction, Ports ports, String reason) implements Filter {
    @Override
    public Verdict.Decision decide(@Nullable PortRange port) {
      return new Verdict.Decision(ports.contains(port), List.of(), 0, reason);
    }
  }

  /** This path without the limits that depend on the placement, where rules decide as well. */
  PolicyPath rulesOnly() {
    return new PolicyPath(
        from,
        to,
        filters.stream()
            .filter(filter ->
                filter instanceof Rules
                    || filters.stream()
                        .noneMatch(other ->
                            other instanceof Rules && other.direction() == filter.direction()))
            .toList());
  }

  /** The ports on which a connection passes. */
  public Ports ports() {
    Ports open = Ports.ALL;
    for (Filter filter : filters) {
      open = open.isEmpty() ? open : open.intersection(filter.ports());
    }
    return open;
  }

  /**
   * Whether {@link #ports} has a port, and why. It is null for a protocol that rules cannot name.
   */
  public Verdict verdict(@Nullable PortRange port) {
    return new Verdict(
        decide(PolicyDirection.EGRESS, from, port), decide(PolicyDirection.INGRESS, to, port));
  }

  private Verdict.Decision decide(
      PolicyDirection direction, Party subject, @Nullable PortRange port) {
    return filters.stream()
        .filter(filter -> filter.direction() == direction)
        .map(filter -> filter.decide(port))
        .reduce((first, next) -> first.allowed() && !next.allowed() ? next : first)
        .orElseGet(() ->
            Verdict.Decision.open(
                subject.domain() != null
                    ? subject.name() + " is not an endpoint, so it counts as an outside domain"
                    : "no policy selects " + subject.name() + " for " + direction));
  }
}
