package io.weft.linux.nftables;

/** Receives finished rules and the sets that they use. */
abstract class RuleSink {
  /** Above the IDs that a transaction gives its named sets. */
  static final int FIRST_ANONYMOUS_SET = 1 << 24;

  int nextAnonymousSet = FIRST_ANONYMOUS_SET;

  abstract Table table();

  abstract void append(String chain, Ruleset.Rule rule);

  abstract void declare(NamedSet set);
}
