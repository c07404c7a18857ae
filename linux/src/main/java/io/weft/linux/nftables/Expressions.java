package io.weft.linux.nftables;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.MessageWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Encodes a rule's expressions; attribute numbers are those of {@code nf_tables.h}. */
final class Expressions {
  /** NFT_REG32_00, where every expression loads and reads its value. */
  static final int REG = 8;

  private static final int REG_VERDICT = 0;
  private static final int RANGE_NEQ = 1;
  private static final int DYNSET_UPDATE = 1;
  private static final int LOG_BYTES = 128;

  // struct xt_physdev_info, padded to eight bytes.
  private static final int PHYSDEV_BYTES = 72;
  private static final int PHYSDEV_BITMASK_AT = 65;
  private static final byte PHYSDEV_OP_BRIDGED = 4;

  private final MessageWriter rule;

  Expressions(MessageWriter rule) {
    this.rule = rule;
  }

  void add(String name, Runnable attributes) {
    nested(
        1,
        () -> {
          rule.attributeString(1, name);
          nested(2, attributes);
        });
  }

  /** An expression whose attributes 1, 2, ... are these numbers. */
  void numbers(String name, int... values) {
    add(
        name,
        () -> {
          for (int i = 0; i < values.length; i++) {
            rule.attributeBe32(i + 1, values[i]);
          }
        });
  }

  /** Loads the concatenation of these fields. */
  void load(List<Field> fields) {
    load(fields, REG);
  }

  private void load(List<Field> fields, int first) {
    int register = first;
    for (Field field : fields) {
      load(register, field);
      if (field.bits() < field.bytes() * Byte.SIZE) {
        byte[] mask = new byte[field.bytes()];
        for (int bit = 0; bit < field.bits(); bit++) {
          mask[bit / Byte.SIZE] |= (byte) (0x80 >> (bit % Byte.SIZE));
        }
        bitwise(register, mask, new byte[mask.length]);
      }
      register += field.registers();
    }
  }

  void load(int register, Field field) {
    List<Integer> arguments = field.arguments();
    if (field.expression().equals(Field.CONSTANT)) {
      ByteBuffer value = ByteBuffer.allocate(field.bytes());
      arguments.forEach(value::putInt);
      immediate(register, value.array());
    } else if (field.hasDirection()) {
      add(
          field.expression(),
          () ->
              rule.attributeBe32(1, register)
                  .attributeBe32(2, arguments.getFirst())
                  .attributeU8(3, arguments.getLast()));
    } else {
      numbers(
          field.expression(),
          IntStream.concat(IntStream.of(register), arguments.stream().mapToInt(i -> i)).toArray());
    }
  }

  void immediate(byte[] value) {
    immediate(REG, value);
  }

  void immediate(int register, byte[] value) {
    add(
        "immediate",
        () -> {
          rule.attributeBe32(1, register);
          data(2, value);
        });
  }

  void verdict(Runnable code) {
    add(
        "immediate",
        () -> {
          rule.attributeBe32(1, REG_VERDICT);
          nested(2, () -> nested(2, code));
        });
  }

  void compare(int operation, byte[] value) {
    add(
        "cmp",
        () -> {
          rule.attributeBe32(1, REG).attributeBe32(2, operation);
          data(3, value);
        });
  }

  void range(boolean inside, IpPrefix prefix) {
    add(
        "range",
        () -> {
          rule.attributeBe32(1, REG).attributeBe32(2, inside ? 0 : RANGE_NEQ);
          data(3, prefix.base().toBytes());
          data(4, prefix.last().toBytes());
        });
  }

  void bitwise(int register, byte[] and, byte[] xor) {
    add(
        "bitwise",
        () -> {
          rule.attributeBe32(1, register).attributeBe32(2, register).attributeBe32(3, and.length);
          data(4, and);
          data(5, xor);
        });
  }

  void lookup(NamedSet set, boolean inverted) {
    NamedSet stored = SharedSets.stored(set);
    load(stored.key());
    lookupLoaded(stored, inverted);
  }

  void lookupLoaded(NamedSet set, boolean inverted) {
    add(
        "lookup",
        () ->
            rule.attributeString(1, set.name())
                .attributeBe32(2, REG)
                .attributeBe32(5, inverted ? 1 : 0));
  }

  /** Adds or refreshes the packet's key; {@code more} may attach an expression to the element. */
  void update(NamedSet set, Runnable more) {
    load(set.key());
    add(
        "dynset",
        () -> {
          rule.attributeString(1, set.name()).attributeBe32(3, DYNSET_UPDATE).attributeBe32(4, REG);
          more.run();
        });
  }

  void remember(NamedSet map) {
    int value = REG + map.key().stream().mapToInt(Field::registers).sum();
    load(Objects.requireNonNull(map.value()), value);
    update(map, () -> rule.attributeBe32(5, value));
  }

  void limit(int perSecond, int burst) {
    add("limit", () -> rate(perSecond, burst));
  }

  void limitEach(NamedSet set, int perSecond, int burst) {
    update(
        set,
        () ->
            nested(
                7,
                () -> {
                  rule.attributeString(1, "limit");
                  nested(2, () -> rate(perSecond, burst));
                }));
  }

  private void rate(int perSecond, int burst) {
    rule.attribute(1, be64(perSecond)).attribute(2, be64(1)).attributeBe32(3, burst);
  }

  void log(int group, String prefix) {
    log(group, prefix, LOG_BYTES);
  }

  void log(int group, String prefix, int bytes) {
    add(
        "log",
        () -> rule.attributeBe16(1, group).attributeString(2, prefix).attributeBe32(3, bytes));
  }

  void physdevIsBridged() {
    byte[] info = new byte[PHYSDEV_BYTES];
    info[PHYSDEV_BITMASK_AT] = PHYSDEV_OP_BRIDGED;
    add("match", () -> rule.attributeString(1, "physdev").attributeBe32(2, 0).attribute(3, info));
  }

  void nested(int type, Runnable content) {
    int mark = rule.begin(type | TableChange.NESTED);
    content.run();
    rule.end(mark);
  }

  private void data(int type, byte[] value) {
    nested(type, () -> rule.attribute(1, value));
  }

  static byte[] be64(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
