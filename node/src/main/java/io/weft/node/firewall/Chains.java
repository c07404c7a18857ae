package io.weft.node.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The chains of all tables, by qualified name. An undecidable rule is followed both ways. */
final class Chains {
  /**
   * A chain that a hook calls.
   *
   * @param dropPolicy the text of its policy, if that is to drop
   */
  record Base(String chain, String family, String hook, @Nullable String dropPolicy) {}

  private record Exits(boolean accepts, boolean returns, @Nullable String drop) {}

  private final List<Base> bases = new ArrayList<>();
  private final Map<String, List<Rule>> rules = new HashMap<>();

  void add(Base base) {
    bases.add(base);
  }

  void add(String chain, Rule rule) {
    if (rule.action() != Rule.Action.CONTINUE) {
      rules.computeIfAbsent(chain, _ -> new ArrayList<>()).add(rule);
    }
  }

  /** A drop for each of the chosen base chains that may not pass the packet. */
  List<Drop> drops(Packet packet, Predicate<Base> chosen) {
    Walk unmarked = new Walk(packet, false);
    List<Drop> drops = unmarked.through(chosen);
    return unmarked.setsMark ? new Walk(packet, true).through(chosen) : drops;
  }

  private final class Walk {
    private final Packet packet;
    private final boolean marked;
    private final Map<String, Exits> visited = new HashMap<>();
    private boolean setsMark;

    Walk(Packet packet, boolean marked) {
      this.packet = packet;
      this.marked = marked;
    }

    List<Drop> through(Predicate<Base> chosen) {
      List<Drop> drops = new ArrayList<>();
      for (Base base : bases) {
        if (chosen.test(base) && packet.hooks().contains(base.hook())) {
          Exits exits = visit(base.chain());
          boolean byPolicy = exits.returns() && base.dropPolicy() != null;
          String rule = byPolicy ? base.dropPolicy() : exits.drop();
          if (rule != null) {
            drops.add(new Drop(rule, !exits.accepts() && (byPolicy || !exits.returns())));
          }
        }
      }
      return drops;
    }

    /**
     * Evaluates a chain and caches the result. The recursion ends, because the kernel refuses loops
     * between chains.
     */
    private Exits visit(String chain) {
      Exits exits = visited.get(chain);
      if (exits == null) {
        exits = follow(rules.getOrDefault(chain, List.of()));
        visited.put(chain, exits);
      }
      return exits;
    }

    private Exits follow(List<Rule> chain) {
      boolean accepts = false;
      boolean returns = false;
      String drop = null;
      for (Rule rule : chain) {
        Match match = rule.condition().test(packet, marked);
        if (match == Match.NO) {
          continue;
        }
        Exits exits =
            switch (rule.action()) {
              case ACCEPT -> new Exits(true, false, null);
              case DROP -> new Exits(false, false, rule.text());
              case UNKNOWN -> new Exits(true, false, rule.text());
              case JUMP, GOTO -> visit(rule.target());
              case RETURN, MARK, CONTINUE -> new Exits(false, true, null);
            };
        boolean leaves = rule.action() == Rule.Action.RETURN || rule.action() == Rule.Action.GOTO;
        setsMark |= rule.action() == Rule.Action.MARK;
        accepts |= exits.accepts();
        returns |= leaves && exits.returns();
        drop = exits.drop() == null ? drop : exits.drop();
        if (match == Match.YES && (leaves || !exits.returns())) {
          return new Exits(accepts, returns, drop);
        }
      }
      return new Exits(accepts, true, drop);
    }
  }
}
