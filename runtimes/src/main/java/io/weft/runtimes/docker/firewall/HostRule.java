package io.weft.runtimes.docker.firewall;

import java.util.List;

/**
 * An iptables, nftables or routing rule.
 *
 * @param text how the user finds it
 * @param action the chain of a jump or goto; otherwise what the rule does, in a form that its twin
 *     shares
 */
record HostRule(String text, List<Condition> conditions, Verdict verdict, String action) {
  static final String MASQUERADE = "masquerade";
  static final String LOG = "log";

  enum Verdict {
    ACCEPT,
    /** Also rejects the packet, or lets a program decide. */
    DROP,
    /** Translates or redirects the packet, which ends the chain. */
    TRANSLATE,
    RETURN,
    JUMP,
    GOTO,
    CONTINUE
  }
}
