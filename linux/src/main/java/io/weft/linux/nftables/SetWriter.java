package io.weft.linux.nftables;

import static io.weft.linux.nftables.Expressions.REG;

import io.weft.linux.netlink.MessageWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Statements that pass one 32-bit value between dynamic sets within a rule. A map's key is one
 * field, and a plain set's key is the value. A statement that fails ends the rule.
 */
public final class SetWriter {
  private static final int ADD = 0;
  private static final int UPDATE = 1;
  private static final int DELETE = 2;
  private static final int KEY = REG + 1;
  private static final int TICKET = REG + 2;
  private static final int SAVED = REG + 3;

  private final RuleWriter writer;
  private final RuleSink sink;
  private final MessageWriter rule;
  private final Expressions expressions;
  private @Nullable Field ticket;

  SetWriter(RuleWriter writer, RuleSink sink, MessageWriter rule, Expressions expressions) {
    this.writer = writer;
    this.sink = sink;
    this.rule = rule;
    this.expressions = expressions;
  }

  /** Advances a {@link Field#sequence} once, for all maps of this rule that have it as the key. */
  public SetWriter ticket(Field sequence) {
    ticket = sequence;
    expressions.load(TICKET, sequence);
    return this;
  }

  public SetWriter value(Field field) {
    expressions.load(List.of(field));
    return this;
  }

  public SetWriter zero() {
    expressions.immediate(new byte[Integer.BYTES]);
    return this;
  }

  /** Matches if the map has a value other than 0, which becomes the rule's value. */
  public SetWriter get(NamedSet map) {
    int key = key(map);
    expressions.add(
        "lookup",
        () -> rule.attributeString(1, map.name()).attributeBe32(2, key).attributeBe32(3, REG));
    // nft 1.0 aborts while listing a key that comes straight from a map, so the value passes
    // through the packet's mark, which is then restored.
    expressions.load(SAVED, Field.MARK);
    store(Field.MARK, REG);
    expressions.load(REG, Field.MARK);
    store(Field.MARK, SAVED);
    expressions.compare(RuleWriter.CMP_NEQ, new byte[Integer.BYTES]);
    return this;
  }

  /** Stores the value in the packet's metadata, where later rules can load it. */
  public SetWriter store(Field meta) {
    store(meta, REG);
    return this;
  }

  /** Matches if the set contains the value. */
  public SetWriter in(NamedSet set) {
    sink.declare(set);
    expressions.lookupLoaded(set, false);
    return this;
  }

  /** Atomically adds an element with this timeout, unless its key exists. */
  public SetWriter add(NamedSet set, int timeoutMillis) {
    return change(ADD, set, timeoutMillis);
  }

  /** Like {@link #add}, but an existing element gets the timeout. It keeps its value. */
  public SetWriter update(NamedSet set, int timeoutMillis) {
    return change(UPDATE, set, timeoutMillis);
  }

  /** Hides an element at once. Linux before 6.5 may never free it, so prefer a short timeout. */
  public SetWriter delete(NamedSet set) {
    return change(DELETE, set, 0);
  }

  /** Continues with the rest of the rule. */
  public RuleWriter then() {
    return writer;
  }

  private void store(Field meta, int register) {
    int key = meta.arguments().getFirst();
    expressions.add("meta", () -> rule.attributeBe32(2, key).attributeBe32(3, register));
  }

  private SetWriter change(int operation, NamedSet set, int timeoutMillis) {
    int key = key(set);
    expressions.add(
        "dynset",
        () -> {
          rule.attributeString(1, set.name()).attributeBe32(3, operation).attributeBe32(4, key);
          rule.attribute(6, Expressions.be64(timeoutMillis));
          if (set.value() != null) {
            rule.attributeBe32(5, REG);
          }
        });
    return this;
  }

  /** Loads the set's key, and returns its register. */
  private int key(NamedSet set) {
    sink.declare(set);
    if (set.value() == null) {
      return REG;
    }
    if (set.key().getFirst().equals(ticket)) {
      return TICKET;
    }
    expressions.load(KEY, set.key().getFirst());
    return KEY;
  }
}
