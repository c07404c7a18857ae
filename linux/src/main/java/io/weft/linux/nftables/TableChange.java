package io.weft.linux.nftables;

import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one transaction on one table. Messages and the numbers of their attributes are those of
 * {@code linux/netfilter/nf_tables.h}.
 */
public final class TableChange extends RuleSink implements TableEditor {
  /** The hook for all incoming packets (NF_INET_PRE_ROUTING). */
  public static final int PREROUTING = 0;

  /** The hook for packets addressed to this host (NF_INET_LOCAL_IN). */
  public static final int INPUT = 1;

  /** The hook for forwarded packets (NF_INET_FORWARD). */
  public static final int FORWARD = 2;

  /** The hook for packets that this host sends (NF_INET_LOCAL_OUT). */
  public static final int OUTPUT = 3;

  /** The hook for all outgoing packets (NF_INET_POST_ROUTING). */
  public static final int POSTROUTING = 4;

  static final int OBJECT_COUNTER = 1;
  static final int NESTED = 0x8000;

  /** The name template of anonymous sets. The kernel fills in the number. */
  static final String SET_NAME = "__set%d";

  static final int MAX_ELEMENTS_A_MESSAGE = 100;
  private static final int NFPROTO_UNSPEC = 0;

  private static final int BATCH_BEGIN = 16;
  private static final int BATCH_END = 17;
  private static final int NEWTABLE = 0;
  private static final int DELTABLE = 2;
  private static final int NEWCHAIN = 3;
  private static final int NEWRULE = 6;
  private static final int DELRULE = 8;
  private static final int NEWSET = 9;
  private static final int NEWSETELEM = 12;
  private static final int NEWOBJ = 18;
  private static final int DELCHAIN = 5;
  private static final int DELSET = 11;
  private static final int DELSETELEM = 14;
  private static final int DELOBJ = 20;
  private static final int SET_ANONYMOUS_CONSTANT = 3;
  private static final int SET_TIMEOUT_EVAL = 0x30;
  private static final int SET_MAP = 8;
  private static final int DATA_VERDICT = 0xffffff00;

  private final Table table;
  private final int tableFlags;
  private final List<MessageWriter> messages = new ArrayList<>();
  private final List<Ruleset.Rule> rules = new ArrayList<>();
  private int sets;

  /** Begins by creating the table if it is missing. */
  public TableChange(String table) {
    this(Table.inet(table));
  }

  /** Starts a change to a table of any family, creating the table if it is missing. */
  public TableChange(Table table) {
    this(table, 0);
  }

  TableChange(Table table, int tableFlags) {
    this.table = table;
    this.tableFlags = tableFlags;
    create();
  }

  @Override
  public TableChange create() {
    add(NEWTABLE, Netlink.CREATE).attributeBe32(2, tableFlags);
    return this;
  }

  @Override
  public TableChange delete() {
    add(DELTABLE, 0);
    return this;
  }

  @Override
  public TableChange flush() {
    add(DELRULE, 0);
    return this;
  }

  @Override
  public void flush(String chain) {
    add(DELRULE, 0).attributeString(2, chain);
  }

  /** Adds a chain to jump to, if there is none. */
  public void chain(String name) {
    add(NEWCHAIN, Netlink.CREATE).attributeString(3, name);
  }

  /** Adds a chain that a hook calls, if there is none; lower priorities are called first. */
  public void chain(String name, int hook, int priority) {
    hook(name, hook, priority, "filter");
  }

  /**
   * Adds a base chain of type route at {@link #OUTPUT}, which reroutes packets whose addresses it
   * changes.
   */
  public void routingChain(String name, int priority) {
    hook(name, OUTPUT, priority, "route");
  }

  /** Adds a base chain of type nat, which sees the first packet of each connection. */
  public void natChain(String name, int hook, int priority) {
    hook(name, hook, priority, "nat");
  }

  @Override
  public void addChain(String name, Ruleset.@Nullable Hook hook) {
    if (hook == null) {
      chain(name);
    } else {
      hook(name, hook.number(), hook.priority(), hook.type());
    }
  }

  private void hook(String name, int hook, int priority, String type) {
    MessageWriter chain = add(NEWCHAIN, Netlink.CREATE).attributeString(3, name);
    int mark = chain.begin(4 | NESTED);
    chain.attributeBe32(1, hook).attributeBe32(2, priority).end(mark).attributeString(7, type);
  }

  @Override
  public void counter(String name) {
    MessageWriter counter =
        add(NEWOBJ, Netlink.CREATE).attributeString(2, name).attributeBe32(3, OBJECT_COUNTER);
    counter.end(counter.begin(4 | NESTED));
  }

  @Override
  public void deleteChain(String name) {
    add(DELCHAIN, 0).attributeString(3, name);
  }

  @Override
  public void deleteSet(String name) {
    add(DELSET, 0).attributeString(2, name);
  }

  @Override
  public void deleteCounter(String name) {
    add(DELOBJ, 0).attributeString(2, name).attributeBe32(3, OBJECT_COUNTER);
  }

  @Override
  public void addElements(String set, List<SetElement> added) {
    elements(() -> add(NEWSETELEM, Netlink.CREATE).attributeString(2, set), added, true);
  }

  @Override
  public void deleteElements(String set, List<SetElement> deleted) {
    elements(() -> add(DELSETELEM, 0).attributeString(2, set), deleted, false);
  }

  /** Begins a rule, which its verdict appends to the chain. */
  public RuleWriter rule(String chain) {
    return new RuleWriter(this, chain);
  }

  /**
   * Commits in the network namespace of the calling thread.
   *
   * @throws io.weft.linux.ffi.LibcException why the kernel refused
   */
  public void commit() {
    NetfilterBatch.commit(batch());
  }

  List<MessageWriter> batch() {
    // Only the last: a response to each would overrun the socket of a large change.
    messages.getLast().acknowledged();
    List<MessageWriter> batch = new ArrayList<>(messages);
    batch.addFirst(control(BATCH_BEGIN));
    batch.addLast(control(BATCH_END));
    return batch;
  }

  @Override
  Table table() {
    return table;
  }

  @Override
  public void declare(NamedSet set) {
    MessageWriter message =
        add(NEWSET, Netlink.CREATE)
            .attributeString(2, set.name())
            .attributeBe32(4, set.keyType())
            .attributeBe32(5, set.keyBytes())
            .attributeBe32(10, ++sets);
    if (set.timeoutMillis() > 0) {
      message.attribute(11, Expressions.be64(set.timeoutMillis()));
      if (set.value() == null) {
        message.attributeBe32(3, SET_TIMEOUT_EVAL);
      }
    }
    if (set.size() > 0) {
      int description = message.attributeBe32(12, set.gcMillis()).begin(9 | NESTED);
      message.attributeBe32(1, set.size()).end(description);
    }
    List<Field> value = set.value();
    if (set.isVerdictMap()) {
      message.attributeBe32(3, SET_MAP).attributeBe32(6, DATA_VERDICT);
    } else if (value != null) {
      NamedSet layout = NamedSet.of("", value.toArray(Field[]::new));
      message
          .attributeBe32(3, SET_MAP | (set.timeoutMillis() > 0 ? SET_TIMEOUT_EVAL : 0))
          .attributeBe32(6, layout.keyType())
          .attributeBe32(7, layout.keyBytes());
    }
    if (set.keyType() == Field.TYPE_IFNAME || set.keyType() == Field.CONNECTION_MARK.type()) {
      // Without this note on the key's byte order, nft(8) misprints the keys.
      int userData = message.begin(13);
      message.u8(0).u8(Integer.BYTES).u32(1).end(userData);
    }
  }

  private void addAnonymous(Ruleset.AnonymousSet set) {
    add(NEWSET, Netlink.CREATE)
        .attributeString(2, SET_NAME)
        .attributeBe32(3, SET_ANONYMOUS_CONSTANT)
        .attributeBe32(4, set.keyType())
        .attributeBe32(5, set.keys().getFirst().key().length())
        .attributeBe32(10, set.id());
    elements(
        () ->
            add(NEWSETELEM, Netlink.CREATE).attributeString(2, SET_NAME).attributeBe32(4, set.id()),
        set.keys(),
        false);
  }

  private static void elements(
      Supplier<MessageWriter> messages, List<SetElement> keys, boolean withData) {
    for (int from = 0; from < keys.size(); from += MAX_ELEMENTS_A_MESSAGE) {
      MessageWriter message = messages.get();
      int list = message.begin(3 | NESTED);
      for (SetElement element :
          keys.subList(from, Math.min(keys.size(), from + MAX_ELEMENTS_A_MESSAGE))) {
        element.encode(message, withData);
      }
      message.end(list);
    }
  }

  @Override
  public void append(String chain, Ruleset.Rule rule) {
    rule.sets.forEach(this::addAnonymous);
    add(NEWRULE, Netlink.CREATE | Netlink.APPEND).attributeString(2, chain).bytes(rule.encoded);
    rules.add(rule);
  }

  boolean mayUse(String expression) {
    return rules.stream().anyMatch(rule -> rule.mentions(expression));
  }

  private MessageWriter add(int type, int flags) {
    messages.add(table.message(type, flags));
    return messages.getLast();
  }

  private static MessageWriter control(int type) {
    return new MessageWriter(type, 0).u8(NFPROTO_UNSPEC).u8(0).be16(Table.SUBSYSTEM);
  }
}
