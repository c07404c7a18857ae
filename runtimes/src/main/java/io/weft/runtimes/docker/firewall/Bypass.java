package io.weft.runtimes.docker.firewall;

/**
 * A rule that applies to one of a container's ways out, but not to the other.
 *
 * @param rule how the user finds it
 */
public record Bypass(Effect effect, String rule) {
  /** What the rule does, the gravest first. */
  public enum Effect {
    /** Drops packets that the other way passes. */
    DROPS,
    /** Likewise, but only connections to published ports. */
    DROPS_AT_PORTS,
    /** Anything else in a filter table, such as an exception from a drop. */
    FILTERS,
    /** Translates, marks or routes packets, or is an exception in firewalld. */
    STEERS
  }

  public boolean inFirewalld() {
    return rule.startsWith("nft table inet firewalld ");
  }
}
