package io.weft.node.firewall;

/**
 * One iptables or nftables rule.
 *
 * @param text how the user finds it
 * @param target the chain of a jump or goto
 */
record Rule(String text, Condition condition, Action action, String target) {
  enum Action {
    ACCEPT,
    DROP,
    RETURN,
    JUMP,
    GOTO,
    MARK,
    /** Something else decides, such as the program behind a queue. */
    UNKNOWN,
    CONTINUE
  }

  interface Condition {
    /** The packet's mark is unknown if {@code marked}, and otherwise 0. */
    Match test(Packet packet, boolean marked);
  }
}
