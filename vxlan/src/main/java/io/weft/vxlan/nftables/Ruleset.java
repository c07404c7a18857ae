package io.weft.vxlan.nftables;

import io.weft.vxlan.netlink.MessageWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The chains, sets and counters that a {@link ManagedTable} should have. */
public final class Ruleset extends RuleSink {
  record Hook(int number, int priority, String type) {}

  static final class Chain {
    final @Nullable Hook hook;
    final List<MessageWriter> rules = new ArrayList<>();

    /** For comparison; sending a rule changes its header. */
    final List<ByteBuffer> encoded = new ArrayList<>();

    Chain(@Nullable Hook hook) {
      this.hook = hook;
    }
  }

  final Map<String, Chain> chains = new LinkedHashMap<>();
  final Map<String, NamedSet> sets = new LinkedHashMap<>();
  final Set<String> counters = new LinkedHashSet<>();
  private final Table table;

  public Ruleset(Table table) {
    this.table = table;
  }

  /** Adds a regular chain, and returns whether it is new. */
  public boolean chain(String name) {
    return chains.putIfAbsent(name, new Chain(null)) == null;
  }

  /** Adds a base chain. A name must always come with the same hook and priority. */
  public void chain(String name, int hook, int priority) {
    chains.putIfAbsent(name, new Chain(new Hook(hook, priority, "filter")));
  }

  /** Adds a base chain that sees the first packet of each connection. */
  public void natChain(String name, int hook, int priority) {
    chains.putIfAbsent(name, new Chain(new Hook(hook, priority, "nat")));
  }

  /** Adds a finished part, whose rules need not be encoded again. */
  public void include(Ruleset part) {
    chains.putAll(part.chains);
    sets.putAll(part.sets);
    counters.addAll(part.counters);
  }

  /** Adds a counter, and returns its name. */
  public String counter(String name) {
    counters.add(name);
    return name;
  }

  /** Begins a rule, adding its chain if need be. */
  public RuleWriter rule(String chain) {
    chain(chain);
    return new RuleWriter(this, chain);
  }

  @Override
  public Table table() {
    return table;
  }

  @Override
  public void declare(NamedSet set) {
    sets.putIfAbsent(set.name(), set);
  }

  @Override
  void append(String name, MessageWriter rule) {
    Chain chain = Objects.requireNonNull(chains.get(name));
    chain.rules.add(rule);
    chain.encoded.add(ByteBuffer.wrap(rule.finish(0)));
  }

  @Override
  int anonymousSet(int keyType, List<byte[]> keys) {
    throw new UnsupportedOperationException("a ruleset uses named sets");
  }
}
