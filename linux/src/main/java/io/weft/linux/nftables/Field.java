package io.weft.linux.nftables;

import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.HexFormat;
import java.util.List;

/**
 * A value that a rule loads from a packet or its metadata.
 *
 * @param arguments the loading expression's attributes after the register
 * @param type the data type by which nft(8) prints it
 * @param bits how many leading bits count; the rest read as zero
 */
public record Field(String expression, List<Integer> arguments, int bytes, int type, int bits) {
  static final String CONSTANT = "immediate";
  static final int TYPE_IFNAME = 41;
  private static final int TYPE_INTEGER = 4;
  private static final int TYPE_IPV4 = 7;
  private static final int TYPE_IPV6 = 8;
  private static final int TYPE_MAC = 9;
  private static final int TYPE_PROTOCOL = 12;
  private static final int TYPE_PORT = 13;
  private static final int TYPE_MARK = 19;
  private static final int TYPE_IFINDEX = 20;
  private static final int LINK = 0;
  private static final int NETWORK = 1;
  private static final int TRANSPORT = 2;
  private static final int UDP_HEADER_BYTES = 8;
  private static final int ORIGINAL = 0;
  private static final int REPLY = 1;

  /** The EtherType behind the first VLAN tag, if any. */
  public static final Field ETHER_TYPE = meta(1, 2, TYPE_INTEGER);

  public static final Field PRIORITY = meta(2, 4, TYPE_INTEGER);
  public static final Field MARK = meta(3, 4, TYPE_INTEGER);
  public static final Field IIF = meta(4, 4, TYPE_IFINDEX);
  public static final Field OIF = meta(5, 4, TYPE_IFINDEX);
  public static final Field IIFNAME = meta(6, 16, TYPE_IFNAME);
  public static final Field OIFNAME = meta(7, 16, TYPE_IFNAME);
  public static final Field SOCKET_USER = meta(10, 4, TYPE_INTEGER);
  public static final Field PROTOCOL = meta(16, 1, TYPE_PROTOCOL);
  public static final Field PACKET_TYPE = meta(19, 1, TYPE_INTEGER);
  public static final Field DESTINATION_MAC = payload(LINK, 0, 6, TYPE_MAC);
  public static final Field DESTINATION_MAC_FIRST_BYTE = payload(LINK, 0, 1, TYPE_INTEGER);
  public static final Field DESTINATION_MAC_FIRST_WORD = payload(LINK, 0, 2, TYPE_INTEGER);
  public static final Field SOURCE_MAC = payload(LINK, 6, 6, TYPE_MAC);
  public static final Field OUTER_ETHER_TYPE = payload(LINK, 12, 2, TYPE_INTEGER);
  public static final Field IP_SECOND_BYTE = payload(NETWORK, 1, 1, TYPE_INTEGER);

  public static final Field ARP_SENDER = payload(NETWORK, 14, 4, TYPE_IPV4);
  public static final Field ND_TARGET = payload(TRANSPORT, 8, 16, TYPE_IPV6);
  public static final Field SOURCE_PORT = payload(TRANSPORT, 0, 2, TYPE_PORT);
  public static final Field DESTINATION_PORT = payload(TRANSPORT, 2, 2, TYPE_PORT);
  public static final Field TCP_SEQUENCE = payload(TRANSPORT, 4, 4, TYPE_MARK);
  public static final Field TCP_FLAGS = payload(TRANSPORT, 13, 1, TYPE_INTEGER);

  /** The SPI, in network order, of the SA that decrypted the packet. */
  public static final Field INBOUND_SPI =
      new Field("xfrm", List.of(6, 0), Integer.BYTES, TYPE_MARK, Integer.SIZE);

  public static final Field CONNECTION_STATUS = word("ct", 2);
  public static final Field CONNTRACK_ZONE =
      new Field("ct", List.of(17), 2, TYPE_INTEGER, Short.SIZE);
  public static final Field CONNECTION_MARK = word("ct", 3);
  public static final Field CONNECTION_ID = word("ct", 23);
  public static final Field ORIGINAL_DESTINATION_PORT = tuple(12, ORIGINAL, 2, TYPE_PORT);

  /** A random number other than 0. */
  public static final Field RANDOM = word("numgen", Integer.MAX_VALUE, 1, 1);

  /**
   * A counter that advances with each packet and cycles from {@code first} to {@code first + count
   * - 1}.
   */
  public static Field sequence(int first, int count) {
    return word("numgen", count, 0, first);
  }

  /** A 128-bit constant, given in hexadecimal. In a set, nft(8) prints it as an IPv6 address. */
  static Field constant(String hex) {
    IntBuffer words = ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asIntBuffer();
    return new Field(
        CONSTANT, List.of(words.get(), words.get(), words.get(), words.get()), 16, TYPE_IPV6, 128);
  }

  /** The IP source address. The rule must check the family first. */
  public static Field source(boolean ipv6) {
    return ipv6 ? payload(NETWORK, 8, 16, TYPE_IPV6) : payload(NETWORK, 12, 4, TYPE_IPV4);
  }

  /** The IP destination address. The rule must check the family first. */
  public static Field destination(boolean ipv6) {
    return ipv6 ? payload(NETWORK, 24, 16, TYPE_IPV6) : payload(NETWORK, 16, 4, TYPE_IPV4);
  }

  /** The address that opened the connection. The rule must check the family first. */
  public static Field originalSource(boolean ipv6) {
    return ipv6 ? tuple(21, ORIGINAL, 16, TYPE_IPV6) : tuple(19, ORIGINAL, 4, TYPE_IPV4);
  }

  /** The connection's destination before NAT. The rule must check the family first. */
  public static Field originalDestination(boolean ipv6) {
    return ipv6 ? tuple(22, ORIGINAL, 16, TYPE_IPV6) : tuple(20, ORIGINAL, 4, TYPE_IPV4);
  }

  /** The connection's destination after NAT. The rule must check the family first. */
  public static Field translatedDestination(boolean ipv6) {
    return ipv6 ? tuple(21, REPLY, 16, TYPE_IPV6) : tuple(19, REPLY, 4, TYPE_IPV4);
  }

  /** The TTL or hop limit. The rule must check the family first. */
  public static Field ttl(boolean ipv6) {
    return payload(NETWORK, ttlOffset(ipv6), 1, TYPE_INTEGER);
  }

  static int ttlOffset(boolean ipv6) {
    return ipv6 ? 7 : 8;
  }

  /** A field of this size and type at an offset into the UDP payload. */
  public Field inUdpAt(int offset) {
    return payload(TRANSPORT, UDP_HEADER_BYTES + offset, bytes, type);
  }

  /** This address, masked to a prefix length. */
  public Field prefix(int length) {
    return new Field(expression, arguments, bytes, type, length);
  }

  /** How many 32-bit registers the field fills. */
  int registers() {
    return Math.ceilDiv(bytes, Integer.BYTES);
  }

  /** Whether the arguments are a key and a direction, as for a conntrack tuple or an SA. */
  boolean hasDirection() {
    return (expression.equals("ct") || expression.equals("xfrm")) && arguments.size() == 2;
  }

  private static Field tuple(int key, int direction, int bytes, int type) {
    return new Field("ct", List.of(key, direction), bytes, type, bytes * Byte.SIZE);
  }

  private static Field word(String expression, Integer... arguments) {
    return new Field(expression, List.of(arguments), Integer.BYTES, TYPE_MARK, Integer.SIZE);
  }

  private static Field meta(int key, int bytes, int type) {
    return new Field("meta", List.of(key), bytes, type, bytes * Byte.SIZE);
  }

  private static Field payload(int header, int offset, int bytes, int type) {
    return new Field("payload", List.of(header, offset, bytes), bytes, type, bytes * Byte.SIZE);
  }
}
