package io.weft.linux.nftables;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The chains, sets and counters that a table should have. */
public final class Ruleset extends RuleSink {
  public record Hook(int number, int priority, String type) {}

  /** A constant set that is deleted with its rule. */
  record AnonymousSet(int id, int keyType, List<SetElement> keys) {}

  /** A rule's encoded attributes, which fit any chain of any table of its family. */
  public static final class Rule {
    final byte[] encoded;
    final List<AnonymousSet> sets;
    private final String comment;

    Rule(byte[] encoded, List<AnonymousSet> sets, String comment) {
      this.encoded = encoded;
      this.sets = List.copyOf(sets);
      this.comment = comment;
    }

    /** Whether an expression, or anything else in the rule, has this name. */
    boolean mentions(String name) {
      return new String(encoded, StandardCharsets.ISO_8859_1).contains('\0' + name + '\0');
    }

    public String comment() {
      return comment;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Rule rule
          && Arrays.equals(encoded, rule.encoded)
          && sets.equals(rule.sets);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(encoded);
    }
  }

  record Chain(@Nullable Hook hook, List<Rule> rules) {
    Chain(@Nullable Hook hook) {
      this(hook, new ArrayList<>());
    }
  }

  final Map<String, Chain> chains = new LinkedHashMap<>();
  final Map<String, NamedSet> sets = new LinkedHashMap<>();
  final Set<String> counters = new LinkedHashSet<>();
  final Set<String> preserved = new LinkedHashSet<>();
  private final Table table;
  private final PartCache parts;

  public Ruleset(Table table) {
    this(table, new PartCache());
  }

  public Ruleset(Table table, PartCache parts) {
    this.table = table;
    this.parts = parts;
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

  /** Adds an output chain after which a readdressed packet is routed again. */
  public void routingChain(String name, int priority) {
    chains.putIfAbsent(name, new Chain(new Hook(TableChange.OUTPUT, priority, "route")));
  }

  /** Moves each base chain just behind the chains that have its priority. */
  void postponeHooks() {
    chains.replaceAll((_, chain) ->
        chain.hook() instanceof Hook(int number, int priority, String type)
            ? new Chain(new Hook(number, priority + 1, type), chain.rules())
            : chain);
  }

  /** Adds a finished part, whose rules need not be encoded again. */
  public void include(Ruleset part) {
    if (part.nextAnonymousSet != FIRST_ANONYMOUS_SET) {
      throw new IllegalArgumentException("a part must use named sets");
    }
    chains.putAll(part.chains);
    sets.putAll(part.sets);
    counters.addAll(part.counters);
    preserved.addAll(part.preserved);
  }

  /**
   * Adds a part that depends only on immutable {@code inputs}, and renders it unless it is cached.
   * The inputs must differ from those of any other kind of part, and no other rule may be added to
   * its chains.
   */
  public void include(Object inputs, Consumer<Ruleset> render) {
    include(parts.get(table, inputs, render));
  }

  /**
   * Lets a chain keep its rules, and so their counters, when the next agent adopts the table. Other
   * rules need another chain name, and may refer only to dynamic sets and preserved chains.
   */
  public void preserve(String chain) {
    preserved.add(chain);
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
  void append(String name, Rule rule) {
    Objects.requireNonNull(chains.get(name)).rules().add(rule);
  }

  /** Replaces the rules of these chains, which must exist, and leaves the rest of the table. */
  public void replaceChains(TableEditor editor) {
    chains.forEach((name, chain) -> {
      editor.flush(name);
      chain.rules().forEach(rule -> editor.append(name, rule));
    });
  }

  /** The listing that the kernel returns once this ruleset is installed. */
  public TableListing listing() {
    Map<String, TableListing.Chain> listed = new HashMap<>();
    chains.forEach((name, chain) ->
        listed.put(
            name,
            new TableListing.Chain(
                chain.hook(), chain.rules().stream().map(Rule::comment).toList())));
    return new TableListing(true, listed, storedSets(), counters);
  }

  /** The names of the kernel's sets. */
  Set<String> storedSets() {
    return sets.values().stream()
        .map(set -> SharedSets.stored(set).name())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
