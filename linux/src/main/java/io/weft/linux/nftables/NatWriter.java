package io.weft.linux.nftables;

import static io.weft.linux.nftables.Expressions.REG;

import io.weft.linux.ffi.Sockets;
import io.weft.linux.netlink.MessageWriter;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** The statements that load balancing needs. All but {@link #markConnection} end the rule. */
public final class NatWriter {
  private static final int SNAT = 0;
  private static final int DNAT = 1;
  private static final int REG_VERDICT = 0;
  private static final int CT_MARK = 3;
  private static final int CT_DST_IP = 20;
  private static final int CT_DST_IP6 = 22;
  private static final int META_MARK = 3;
  private static final int META_PKTTYPE = 19;
  private static final byte PACKET_HOST = 0;

  /** The hash seed. It is fixed, so that every host maps a client to the same slot. */
  private static final int HASH_SEED = 0x77656674;

  private final RuleWriter writer;
  private final RuleSink sink;
  private final MessageWriter rule;
  private final Expressions expressions;

  NatWriter(RuleWriter writer, RuleSink sink, MessageWriter rule, Expressions expressions) {
    this.writer = writer;
    this.sink = sink;
    this.rule = rule;
    this.expressions = expressions;
  }

  /** Sets the masked bits of the connection's mark. */
  public RuleWriter markConnection(int mask, int value) {
    expressions.load(List.of(Field.CONNECTION_MARK));
    expressions.bitwise(REG, RuleWriter.hostOrder(~mask), RuleWriter.hostOrder(value));
    expressions.add("ct", () -> rule.attributeBe32(2, CT_MARK).attributeBe32(4, REG));
    return writer;
  }

  /** Sets the connection's mark to a map's value for the packet, if any. */
  public void markConnectionFrom(NamedSet map) {
    expressions.load(map.key());
    lookup(map, REG);
    expressions.add("ct", () -> rule.attributeBe32(2, CT_MARK).attributeBe32(4, REG));
    writer.end();
  }

  /** Copies the connection's mark to the packet. */
  public void restoreMark() {
    expressions.load(List.of(Field.CONNECTION_MARK));
    setMeta(META_MARK);
  }

  /** Readdresses a frame to a map's MAC for its masked mark, which may be the bridge's own. */
  public void toMacOfMark(int mask, NamedSet map) {
    expressions.load(List.of(Field.MARK));
    expressions.bitwise(REG, RuleWriter.hostOrder(mask), RuleWriter.hostOrder(0));
    lookup(map, REG);
    int bytes = Field.DESTINATION_MAC.bytes();
    expressions.add(
        "payload",
        () ->
            rule.attributeBe32(2, 0)
                .attributeBe32(3, 0)
                .attributeBe32(4, bytes)
                .attributeBe32(5, REG));
    expressions.immediate(new byte[] {PACKET_HOST});
    setMeta(META_PKTTYPE);
  }

  private void setMeta(int key) {
    expressions.add("meta", () -> rule.attributeBe32(2, key).attributeBe32(3, REG));
    writer.end();
  }

  /** SNAT to the same address, so that no later chain translates it. */
  public void keepSource(boolean ipv6) {
    expressions.load(List.of(Field.source(ipv6)));
    translate(SNAT, ipv6, false);
  }

  /** DNAT to the same address, so that no later chain translates it. */
  public void keepDestination(boolean ipv6) {
    expressions.load(List.of(Field.destination(ipv6)));
    translate(DNAT, ipv6, false);
  }

  /** DNAT to the address, and the port if there is one, that a map has for the packet. */
  public void toMapped(boolean ipv6, NamedSet map) {
    writer.loadFrom(map);
    translate(DNAT, ipv6, Objects.requireNonNull(map.value()).size() > 1);
  }

  /** SNAT to the address that a map has for the packet. */
  public void fromMapped(boolean ipv6, NamedSet map) {
    writer.loadFrom(map);
    translate(SNAT, ipv6, false);
  }

  /** Jumps to the chain that a verdict map has for the packet, if any. */
  public void dispatch(NamedSet map) {
    expressions.load(map.key());
    lookup(map, REG_VERDICT);
    writer.end();
  }

  /** DNAT to the address and port in each of {@code count} slots of a map in turn. */
  public void toNextSlot(boolean ipv6, NamedSet slots, int first, int count) {
    expressions.load(List.of(Field.sequence(first, count)));
    lookup(slots, REG);
    translate(DNAT, ipv6, true);
  }

  /** DNAT to the slot that the source address hashes to. */
  public void toHashedSlot(boolean ipv6, NamedSet slots, int first, int count) {
    hashSource(ipv6, HASH_SEED, first, count);
    lookup(slots, REG);
    translate(DNAT, ipv6, true);
  }

  /** Jumps to the chain in each of {@code count} slots of a verdict map in turn. */
  public void toNextChain(NamedSet chains, int first, int count) {
    expressions.load(List.of(Field.sequence(first, count)));
    lookup(chains, REG_VERDICT);
    writer.end();
  }

  /**
   * Jumps to the chain that the source address hashes to. With the seed of {@link #toHashedSlot}, a
   * chain's clients would reach only some of its slots.
   */
  public void toHashedChain(boolean ipv6, NamedSet chains, int first, int count) {
    hashSource(ipv6, HASH_SEED + 1, first, count);
    lookup(chains, REG_VERDICT);
    writer.end();
  }

  /** Jumps to the chain in the slot that {@link #toHashedSlot} would pick. */
  public void toChainOfHashedSlot(boolean ipv6, NamedSet chains, int first, int count) {
    hashSource(ipv6, HASH_SEED, first, count);
    lookup(chains, REG_VERDICT);
    writer.end();
  }

  private void hashSource(boolean ipv6, int seed, int first, int count) {
    Field source = Field.source(ipv6);
    expressions.load(List.of(source));
    expressions.numbers("hash", REG, REG, source.bytes(), count, seed, first);
  }

  /** DNAT to one address, keeping the port. */
  public void to(InetAddress address) {
    expressions.immediate(address.getAddress());
    translate(DNAT, address instanceof Inet6Address, false);
  }

  /** SNAT to one address. */
  public void from(InetAddress address) {
    expressions.immediate(address.getAddress());
    translate(SNAT, address instanceof Inet6Address, false);
  }

  /** DNAT to one address and port. */
  public void to(InetAddress address, int port) {
    boolean ipv6 = address instanceof Inet6Address;
    expressions.immediate(address.getAddress());
    expressions.immediate(
        portRegister(ipv6), ByteBuffer.allocate(Short.BYTES).putShort((short) port).array());
    translate(DNAT, ipv6, true);
  }

  /** DNAT back to the sender, and optionally to port 0, where nothing can listen. */
  public void toSender(boolean ipv6, boolean portZero) {
    expressions.load(List.of(Field.source(ipv6)));
    if (portZero) {
      expressions.immediate(portRegister(ipv6), new byte[Short.BYTES]);
    }
    translate(DNAT, ipv6, portZero);
  }

  /** DNAT to a port of the sender. */
  public void toSenderPort(boolean ipv6, int port) {
    expressions.load(List.of(Field.source(ipv6)));
    expressions.immediate(
        portRegister(ipv6), ByteBuffer.allocate(Short.BYTES).putShort((short) port).array());
    translate(DNAT, ipv6, true);
  }

  /** DNAT to port 0 of the same address. */
  public void toPortZero(boolean ipv6) {
    expressions.load(List.of(Field.destination(ipv6)));
    expressions.immediate(portRegister(ipv6), new byte[Short.BYTES]);
    translate(DNAT, ipv6, true);
  }

  /** SNAT to the destination that the connection had before DNAT. */
  public void fromOriginalDestination(boolean ipv6) {
    expressions.add(
        "ct",
        () ->
            rule.attributeBe32(1, REG)
                .attributeBe32(2, ipv6 ? CT_DST_IP6 : CT_DST_IP)
                .attributeU8(3, 0));
    translate(SNAT, ipv6, false);
  }

  private void lookup(NamedSet map, int register) {
    sink.declare(map);
    expressions.add(
        "lookup",
        () -> rule.attributeString(1, map.name()).attributeBe32(2, REG).attributeBe32(3, register));
  }

  private void translate(int type, boolean ipv6, boolean withPort) {
    expressions.add(
        "nat",
        () -> {
          rule.attributeBe32(1, type)
              .attributeBe32(2, ipv6 ? Sockets.AF_INET6 : Sockets.AF_INET)
              .attributeBe32(3, REG);
          if (withPort) {
            rule.attributeBe32(5, portRegister(ipv6));
          }
        });
    writer.end();
  }

  private static int portRegister(boolean ipv6) {
    return REG + Field.source(ipv6).registers();
  }
}
