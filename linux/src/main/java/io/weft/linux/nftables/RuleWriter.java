package io.weft.linux.nftables;

import static io.weft.linux.nftables.TableChange.NESTED;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.MessageWriter;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One rule: conditions that must all hold, and then one verdict. */
public final class RuleWriter {
  /** NFTA_RULE_USERDATA. */
  static final int USERDATA = 7;

  /** A type of user data that nft(8) ignores; see {@link TableListing}. */
  static final byte LABEL = 0x77;

  private static final int REG = Expressions.REG;
  private static final int META_MARK = 3;
  private static final int META_IIF = 4;
  private static final int META_OIF = 5;
  private static final int META_IIFNAME = 6;
  private static final int META_OIFNAME = 7;
  private static final int META_NFPROTO = 15;
  private static final int META_L4PROTO = 16;
  private static final int META_TIME_NS = 30;
  private static final int FIB_RESULT_OIF = 1;
  private static final int FIB_RESULT_OIFNAME = 2;
  private static final int FIB_SADDR_IIF = 1 | 8;
  private static final int FIB_RESULT_ADDRTYPE = 3;
  private static final int FIB_SADDR = 1;
  private static final int FIB_DADDR = 2;
  private static final int SOCKET_TRANSPARENT = 0;
  private static final int RTN_LOCAL = 2;
  private static final int CT_STATUS = 2;
  private static final int IPS_DST_NAT = 0x20;
  private static final int CT_STATE = 0;
  private static final int CT_DIRECTION = 1;
  private static final int CT_RELATED = 4;
  private static final int CT_INVALID = 1;
  private static final int CT_ORIGINAL = 0;
  private static final int CT_REPLY = 1;
  private static final int CT_ZONE = 17;
  private static final int NAT_DNAT = 1;
  private static final int NAT_RANDOM_FULLY = 16;
  private static final int NETWORK_HEADER = 1;
  private static final int TRANSPORT_HEADER = 2;
  private static final int NFPROTO_IPV4 = 2;
  private static final int NFPROTO_IPV6 = 10;
  private static final int TYPE_INTEGER = 4;

  private static final int CMP_EQ = 0;
  static final int CMP_NEQ = 1;
  private static final int CMP_LT = 2;
  private static final int CMP_LTE = 3;
  private static final int CMP_GTE = 5;
  private static final int NG_RANDOM = 1;
  private static final int BYTEORDER_HTON = 1;
  private static final int XFRM_KEY_REQID = 5;
  private static final int XFRM_IN = 0;
  private static final int XFRM_OUT = 1;
  private static final int ICMP = 1;
  private static final int TCP = 6;
  private static final int TCP_SYN = 0x02;
  private static final int TCP_SYN_RST_ACK = 0x16;
  private static final int TCP_OPTION_MSS = 2;
  private static final int EXTHDR_TCP_OPTION = 1;
  private static final int RT_TCPMSS = 3;
  private static final int REJECT_TCP_RST = 1;
  private static final int UDP = 17;
  private static final int ICMPV6 = 58;
  private static final int ICMP_HEADER_BYTES = 8;
  private static final int UDP_HEADER_BYTES = 8;
  private static final int IPV4_CHECKSUM_OFFSET = 10;
  private static final int CSUM_INET = 1;
  private static final int L4CSUM_PSEUDOHDR = 1;
  private static final int QUEUE_BYPASS = 1;
  private static final int DROP = 0;
  private static final int ACCEPT = 1;
  static final int JUMP = -3;
  private static final int RETURN = -5;
  private static final int ETH_P_IP = 0x0800;
  private static final int ETH_P_IPV6 = 0x86dd;

  private final RuleSink sink;
  private final String chain;
  private final MessageWriter rule;
  private final Expressions expressions;
  private final int start;
  private final List<Ruleset.AnonymousSet> sets = new ArrayList<>();
  private String comment = "";

  RuleWriter(RuleSink sink, String chain) {
    this.sink = sink;
    this.chain = chain;
    rule = new MessageWriter(0, 0); // TableChange adds the header, the table and the chain
    expressions = new Expressions(rule);
    start = rule.begin(4 | NESTED);
  }

  /** Matches if a field of one or two bytes has this value. */
  public RuleWriter is(Field field, int value) {
    expressions.load(List.of(field));
    return compare(CMP_EQ, encode(field, value));
  }

  /** Matches if a field has this MAC address. */
  public RuleWriter is(Field field, MacAddress mac) {
    expressions.load(List.of(field));
    return compare(CMP_EQ, mac.octets());
  }

  /** Matches if the masked bits of the mark, or of a field of one or two bytes, have this value. */
  public RuleWriter has(Field field, int mask, int value) {
    expressions.load(List.of(field));
    expressions.bitwise(REG, encode(field, mask), encode(field, 0));
    return compare(CMP_EQ, encode(field, value));
  }

  /**
   * Matches if the ECN field says "congestion experienced". The rule must check the family first.
   */
  public RuleWriter congested(boolean ipv6) {
    int bits = ipv6 ? 0x30 : 0x03;
    return has(Field.IP_SECOND_BYTE, bits, bits);
  }

  /** Matches if an address lies in the prefix and in none of the exceptions. */
  public RuleWriter within(Field address, IpPrefix prefix, List<IpPrefix> except) {
    expressions.load(List.of(address));
    expressions.range(true, prefix);
    except.forEach(hole -> expressions.range(false, hole));
    return this;
  }

  /** Matches if the set contains the packet's key. */
  public RuleWriter in(NamedSet set) {
    sink.declare(set);
    expressions.lookup(set, false);
    return this;
  }

  /** Matches if the set does not contain the packet's key. */
  public RuleWriter notIn(NamedSet set) {
    sink.declare(set);
    expressions.lookup(set, true);
    return this;
  }

  /** Adds or refreshes the packet's key in a dynamic set; does not match if the set is full. */
  public RuleWriter update(NamedSet set) {
    sink.declare(set);
    expressions.update(set, () -> {});
    return this;
  }

  /** Adds the packet's key and value to a dynamic map, unless it has the key. */
  public RuleWriter remember(NamedSet map) {
    sink.declare(map);
    expressions.remember(map);
    return this;
  }

  /** Matches up to this rate for each key of a dynamic set. */
  public RuleWriter limitEach(NamedSet set, int perSecond, int burst) {
    sink.declare(set);
    expressions.limitEach(set, perSecond, burst);
    return this;
  }

  /** Matches up to this rate. */
  public RuleWriter limit(int perSecond, int burst) {
    expressions.limit(perSecond, burst);
    return this;
  }

  /** Copies the packet's headers to an NFLOG group. */
  public RuleWriter log(int group, String prefix) {
    expressions.log(group, prefix);
    return this;
  }

  /** Copies up to this many bytes of the packet to an NFLOG group. */
  public RuleWriter log(int group, String prefix, int bytes) {
    expressions.log(group, prefix, bytes);
    return this;
  }

  /** Matches SYN segments, and lowers their MSS to fit the routes in both directions. */
  public RuleWriter clampMss() {
    return protocol(TCP)
        .has(Field.TCP_FLAGS, TCP_SYN, TCP_SYN)
        .numbers("rt", REG, RT_TCPMSS)
        .numbers("byteorder", REG, REG, BYTEORDER_HTON, Short.BYTES, Short.BYTES)
        .expression(
            "exthdr",
            () ->
                rule.attributeU8(2, TCP_OPTION_MSS)
                    .attributeBe32(3, 2)
                    .attributeBe32(4, Short.BYTES)
                    .attributeBe32(6, EXTHDR_TCP_OPTION)
                    .attributeBe32(7, REG));
  }

  /** Sets the masked bits of the packet mark. */
  public RuleWriter setMark(int mask, int value) {
    expressions.load(List.of(Field.MARK));
    expressions.bitwise(REG, hostOrder(~mask), hostOrder(value));
    return expression("meta", () -> rule.attributeBe32(2, META_MARK).attributeBe32(3, REG));
  }

  /** Matches packets whose input interface has this index. */
  public RuleWriter inBy(int device) {
    return numbers("meta", REG, META_IIF).compare(CMP_EQ, hostOrder(device));
  }

  /** Matches packets whose input interface does not have this index. */
  public RuleWriter notInBy(int device) {
    return numbers("meta", REG, META_IIF).compare(CMP_NEQ, hostOrder(device));
  }

  /** Matches packets whose output interface has this index. */
  public RuleWriter outBy(int device) {
    return numbers("meta", REG, META_OIF).compare(CMP_EQ, hostOrder(device));
  }

  /** Matches packets that pass between two ports of a bridge. For a {@link Table#ipv4} table. */
  public RuleWriter bridged() {
    expressions.physdevIsBridged();
    return this;
  }

  /** Matches packets whose input interface's name has this prefix. */
  public RuleWriter inByName(String prefix) {
    return numbers("meta", REG, META_IIFNAME).compare(CMP_EQ, ascii(prefix));
  }

  /** Matches packets whose output interface's name has this prefix. */
  public RuleWriter outByName(String prefix) {
    return numbers("meta", REG, META_OIFNAME).compare(CMP_EQ, ascii(prefix));
  }

  /**
   * Matches any of these pairs of input and output interface indexes. The list must not be empty.
   */
  public RuleWriter through(List<int[]> ways) {
    return numbers("meta", REG, META_IIF)
        .numbers("meta", REG + 1, META_OIF)
        .among(0, ways.stream().map(RuleWriter::hostOrder).toList());
  }

  /** Matches IPv6 packets if {@code ipv6} is set, and IPv4 packets otherwise. */
  public RuleWriter family(boolean ipv6) {
    if (sink.table().isBridge()) {
      return is(Field.ETHER_TYPE, ipv6 ? ETH_P_IPV6 : ETH_P_IP);
    }
    return numbers("meta", REG, META_NFPROTO)
        .compare(CMP_EQ, octet(ipv6 ? NFPROTO_IPV6 : NFPROTO_IPV4));
  }

  /** Matches the transport protocol, skipping any extension headers. */
  public RuleWriter protocol(int number) {
    return numbers("meta", REG, META_L4PROTO).compare(CMP_EQ, octet(number));
  }

  /** Matches an inclusive range of TCP or UDP destination ports. */
  public RuleWriter toPorts(int first, int last) {
    return numbers("payload", REG, TRANSPORT_HEADER, 2, 2)
        .compare(CMP_GTE, port(first))
        .compare(CMP_LTE, port(last));
  }

  /** Matches TCP or UDP source ports up to and including {@code last}. */
  public RuleWriter fromPortsUpTo(int last) {
    return numbers("payload", REG, TRANSPORT_HEADER, 0, 2).compare(CMP_LTE, port(last));
  }

  /** Matches a TCP or UDP source port. */
  public RuleWriter fromPort(int port) {
    return numbers("payload", REG, TRANSPORT_HEADER, 0, 2).compare(CMP_EQ, port(port));
  }

  /** Matches ESP in UDP (RFC 3948) with one of these SPIs. The list must not be empty. */
  public RuleWriter espInUdpUnder(List<Integer> spis) {
    return numbers("payload", REG, TRANSPORT_HEADER, UDP_HEADER_BYTES, Integer.BYTES)
        .amongSpis(spis);
  }

  /** Matches IPv4 packets with options, or IPv6 packets whose next header is not UDP. */
  public RuleWriter withOptions(boolean ipv6) {
    return family(ipv6)
        .numbers("payload", REG, NETWORK_HEADER, ipv6 ? 6 : 0, 1)
        .compare(CMP_NEQ, octet(ipv6 ? UDP : 0x45));
  }

  /** Matches the TCP segment that opens a connection. */
  public RuleWriter syn() {
    return protocol(TCP).has(Field.TCP_FLAGS, TCP_SYN_RST_ACK, TCP_SYN);
  }

  /** Matches an ICMP type. */
  public RuleWriter icmpType(int type) {
    return numbers("payload", REG, TRANSPORT_HEADER, 0, 1).compare(CMP_EQ, octet(type));
  }

  /**
   * Matches an ICMP "destination unreachable" (RFC 792, RFC 4443) about UDP to this port, which had
   * no IP options or extension headers.
   */
  public RuleWriter unreachableUdp(boolean ipv6, int port) {
    return protocol(ipv6 ? ICMPV6 : ICMP)
        .icmpType(ipv6 ? 1 : 3)
        .numbers("payload", REG, TRANSPORT_HEADER, ICMP_HEADER_BYTES + (ipv6 ? 6 : 9), 1)
        .compare(CMP_EQ, octet(UDP))
        .numbers("payload", REG, TRANSPORT_HEADER, ICMP_HEADER_BYTES + (ipv6 ? 40 : 20) + 2, 2)
        .compare(CMP_EQ, port(port));
  }

  /** Matches packets decrypted by an IPsec association with this request id. */
  public RuleWriter openedBy(int requestId) {
    return association(XFRM_IN, XFRM_KEY_REQID).compare(CMP_EQ, hostOrder(requestId));
  }

  /** Matches packets that will be encrypted by an IPsec association with this request id. */
  public RuleWriter toBeSealedBy(int requestId) {
    return association(XFRM_OUT, XFRM_KEY_REQID).compare(CMP_EQ, hostOrder(requestId));
  }

  /** Matches source addresses in this prefix. */
  public RuleWriter from(IpPrefix prefix) {
    return family(prefix.isIpv6()).within(Field.source(prefix.isIpv6()), prefix, List.of());
  }

  /** Matches any of these source addresses. The list must be non-empty and of one family. */
  public RuleWriter from(List<InetAddress> addresses) {
    boolean ipv6 = addresses.getFirst() instanceof Inet6Address;
    return family(ipv6).oneOf(Field.source(ipv6), addresses);
  }

  /**
   * Matches if the field holds one of these addresses. The list must be non-empty and of the
   * field's family.
   */
  public RuleWriter oneOf(Field address, List<InetAddress> addresses) {
    expressions.load(List.of(address));
    return among(address.type(), addresses.stream().map(InetAddress::getAddress).toList());
  }

  /** Matches a destination address. */
  public RuleWriter to(InetAddress address) {
    boolean ipv6 = address instanceof Inet6Address;
    return family(ipv6)
        .numbers("payload", REG, NETWORK_HEADER, destinationAt(ipv6), ipv6 ? 16 : 4)
        .compare(CMP_EQ, address.getAddress());
  }

  /** Matches destination addresses in this prefix. */
  public RuleWriter to(IpPrefix prefix) {
    return family(prefix.isIpv6()).within(Field.destination(prefix.isIpv6()), prefix, List.of());
  }

  /** Matches packets whose source is an address of this host. */
  public RuleWriter fromHost() {
    return numbers("fib", REG, FIB_RESULT_ADDRTYPE, FIB_SADDR)
        .compare(CMP_EQ, hostOrder(RTN_LOCAL));
  }

  /** Matches packets whose destination is an address of this host. */
  public RuleWriter toHost() {
    return numbers("fib", REG, FIB_RESULT_ADDRTYPE, FIB_DADDR)
        .compare(CMP_EQ, hostOrder(RTN_LOCAL));
  }

  /** Matches packets that a local socket would receive. For the prerouting hook. */
  public RuleWriter toSocket() {
    // Any socket has a "transparent" flag of 0 or 1, and without a socket the rule ends.
    return numbers("socket", SOCKET_TRANSPARENT, REG).compare(CMP_LTE, octet(1));
  }

  /** Matches packets whose destination is routed through a device with this name prefix. */
  public RuleWriter routedByName(String prefix) {
    return numbers("fib", REG, FIB_RESULT_OIFNAME, FIB_DADDR).compare(CMP_EQ, ascii(prefix));
  }

  /** Matches packets whose connection is in this conntrack zone. */
  public RuleWriter inConntrackZone(int zone) {
    return numbers("ct", REG, CT_ZONE).compare(CMP_EQ, zone(zone));
  }

  /** Matches packets whose connection has had destination NAT. */
  public RuleWriter afterDnat() {
    numbers("ct", REG, CT_STATUS);
    expressions.bitwise(REG, hostOrder(IPS_DST_NAT), hostOrder(0));
    return compare(CMP_NEQ, hostOrder(0));
  }

  /** Matches packets in the reply direction of their connection. */
  public RuleWriter reply() {
    return numbers("ct", REG, CT_DIRECTION).compare(CMP_EQ, octet(CT_REPLY));
  }

  /** Matches packets related to a tracked connection, such as ICMP errors. */
  public RuleWriter related() {
    return numbers("ct", REG, CT_STATE).compare(CMP_EQ, hostOrder(CT_RELATED));
  }

  /** Matches packets that conntrack cannot assign to a connection. */
  public RuleWriter invalid() {
    return numbers("ct", REG, CT_STATE).compare(CMP_EQ, hostOrder(CT_INVALID));
  }

  /**
   * Matches packets whose source is not routed through their input device. For the prerouting hook.
   */
  public RuleWriter failsReversePath() {
    return numbers("fib", REG, FIB_RESULT_OIF, FIB_SADDR_IIF).compare(CMP_EQ, hostOrder(0));
  }

  /** Matches while the wall clock is before this Unix time. Needs Linux 5.4. */
  public RuleWriter before(long wallMillis) {
    return numbers("meta", REG, META_TIME_NS)
        .numbers("byteorder", REG, REG, BYTEORDER_HTON, Long.BYTES, Long.BYTES)
        .compare(CMP_LT, Expressions.be64(TimeUnit.MILLISECONDS.toNanos(wallMillis)));
  }

  /** Matches at random, for {@code share} of {@code scale} packets. */
  public RuleWriter byChance(int share, int scale) {
    // "Less than" compares octet by octet, which is right for the network's order only.
    return numbers("numgen", REG, scale, NG_RANDOM, 0)
        .numbers("byteorder", REG, REG, BYTEORDER_HTON, Integer.BYTES, Integer.BYTES)
        .compare(CMP_LT, networkOrder(share));
  }

  /** Adds the packet to a {@link TableChange#counter}, if the conditions so far hold. */
  public RuleWriter count(String counter) {
    return expression(
        "objref",
        () -> rule.attributeBe32(1, TableChange.OBJECT_COUNTER).attributeString(2, counter));
  }

  /**
   * Rewrites the source address, if the conditions so far hold and the packet is of that family.
   */
  public RuleWriter setSource(InetAddress address) {
    boolean ipv6 = address instanceof Inet6Address;
    return family(ipv6).set(NETWORK_HEADER, sourceAt(ipv6), address.getAddress(), !ipv6);
  }

  /** Rewrites the destination address and port. The rule must first match UDP of that family. */
  public RuleWriter setUdpDestination(InetSocketAddress to) {
    boolean ipv6 = to.getAddress() instanceof Inet6Address;
    return set(NETWORK_HEADER, destinationAt(ipv6), to.getAddress().getAddress(), !ipv6)
        .set(TRANSPORT_HEADER, 2, port(to.getPort()), false);
  }

  /** Rewrites the destination port. The rule must match UDP first. */
  public RuleWriter setUdpPort(int port) {
    return set(TRANSPORT_HEADER, 2, port(port), false);
  }

  /** Rewrites the source port. The rule must match UDP first. */
  public RuleWriter setUdpSourcePort(int port) {
    return set(TRANSPORT_HEADER, 0, port(port), false);
  }

  /** Sets the conntrack zone; the chain must run before connection tracking. */
  public RuleWriter setConntrackZone(int zone) {
    return setZone(zone, () -> {});
  }

  /**
   * Like {@link #setConntrackZone}, but replies are tracked in the default zone and need no rule.
   */
  public RuleWriter setOriginalConntrackZone(int zone) {
    return setZone(zone, () -> rule.attributeU8(3, CT_ORIGINAL));
  }

  /** Sets the conntrack zone that a map has for the packet; matches only if it has one. */
  public RuleWriter setConntrackZone(NamedSet map) {
    return loadFrom(map).setLoadedZone(() -> {});
  }

  private RuleWriter setZone(int zone, Runnable direction) {
    expressions.immediate(zone(zone));
    return setLoadedZone(direction);
  }

  private RuleWriter setLoadedZone(Runnable direction) {
    return expression(
        "ct",
        () -> {
          rule.attributeBe32(2, CT_ZONE).attributeBe32(4, REG);
          direction.run();
        });
  }

  /** Ends the rule by translating the destination port of an IPv4 connection. */
  public void dnatToPort(int port) {
    expressions.immediate(port(port));
    expression(
        "nat",
        () -> rule.attributeBe32(1, NAT_DNAT).attributeBe32(2, NFPROTO_IPV4).attributeBe32(5, REG));
    end();
  }

  /** Ends the rule by translating the destination to this port on the input device's address. */
  public void redirect(int port) {
    expressions.immediate(port(port));
    numbers("redir", REG);
    end();
  }

  /** Ends the rule by translating the source to an address of the output device. */
  public void masquerade() {
    numbers("masq");
    end();
  }

  /** Like {@link #masquerade}, with a random source port for each connection. */
  public void masqueradeFullyRandom() {
    numbers("masq", NAT_RANDOM_FULLY);
    end();
  }

  /** Adds a comment of under 128 ASCII characters, which nft(8) shows. */
  public RuleWriter comment(String text) {
    comment = text;
    return this;
  }

  /** Continues with a statement of load balancing. */
  public NatWriter nat() {
    return new NatWriter(this, sink, rule, expressions);
  }

  /** Continues with statements that pass a value between sets. */
  public SetWriter sets() {
    return new SetWriter(this, sink, rule, expressions);
  }

  /** Ends the rule without a verdict. */
  public void end() {
    int userData = rule.end(start).begin(USERDATA);
    if (comment.isEmpty()) {
      rule.u8(LABEL).u8(0);
    } else {
      rule.u8(0).u8(comment.length() + 1).bytes(ascii(comment)).u8(0);
    }
    sink.append(chain, new Ruleset.Rule(rule.end(userData).payload(), sets, comment));
  }

  /** Passes the packet to an NFQUEUE, or accepts it if the queue has no reader. */
  public void queue(int number) {
    expression("queue", () -> rule.attributeBe16(1, number).attributeBe16(3, QUEUE_BYPASS)).end();
  }

  /** Returns to the calling chain. */
  public void leave() {
    verdict(() -> rule.attributeBe32(1, RETURN));
  }

  /** Lets the packet pass this table. */
  public void accept() {
    verdict(() -> rule.attributeBe32(1, ACCEPT));
  }

  /** Accepts the packet, and labels the rule with a {@link #comment}. */
  public void accept(String comment) {
    comment(comment).accept();
  }

  /** Jumps to another chain, and continues here if that has no verdict. */
  public void jump(String chain) {
    verdict(() -> rule.attributeBe32(1, JUMP).attributeString(2, chain));
  }

  /** Drops a TCP segment, and sends a reset. Needs nft_reject_inet. */
  public void reset() {
    numbers("reject", REJECT_TCP_RST).end();
  }

  /** Drops the packet. */
  public void drop() {
    verdict(() -> rule.attributeBe32(1, DROP));
  }

  /** Drops the packet, and labels the rule with a {@link #comment}. */
  public void drop(String comment) {
    comment(comment).drop();
  }

  private RuleWriter association(int direction, int key) {
    return expression(
        "xfrm", () -> rule.attributeBe32(1, REG).attributeBe32(2, key).attributeU8(3, direction));
  }

  private static int sourceAt(boolean ipv6) {
    return ipv6 ? 8 : 12;
  }

  /** Sets the TTL or hop limit. The rule must check the family first. */
  public RuleWriter setTtl(boolean ipv6, int ttl) {
    return set(NETWORK_HEADER, Field.ttlOffset(ipv6), octet(ttl), !ipv6, 0);
  }

  /**
   * Sets the TTL or hop limit that a map has for the packet. The rule must check the family first.
   */
  public RuleWriter setTtl(boolean ipv6, NamedSet map) {
    return loadFrom(map).setLoaded(NETWORK_HEADER, Field.ttlOffset(ipv6), 1, !ipv6, 0);
  }

  /** Rewrites a packet's source to the address that a map has for it. */
  public RuleWriter setSource(boolean ipv6, NamedSet map) {
    return family(ipv6)
        .loadFrom(map)
        .setLoaded(
            NETWORK_HEADER, sourceAt(ipv6), Field.source(ipv6).bytes(), !ipv6, L4CSUM_PSEUDOHDR);
  }

  /**
   * Replaces the leading bytes of an IPv6 packet's destination. The rule must match that family
   * first.
   */
  public RuleWriter setIpv6Destination(IpPrefix prefix) {
    byte[] leading = Arrays.copyOf(prefix.address().getAddress(), prefix.length() / Byte.SIZE);
    return set(NETWORK_HEADER, destinationAt(true), leading, false);
  }

  /** Copies a field of an IPv6 packet into its destination address. */
  public RuleWriter setIpv6Destination(Field address) {
    family(true);
    expressions.load(List.of(address));
    return setLoaded(NETWORK_HEADER, destinationAt(true), address.bytes(), false, L4CSUM_PSEUDOHDR);
  }

  /** Loads a map's value for the packet, or ends the rule if there is none. */
  RuleWriter loadFrom(NamedSet map) {
    sink.declare(map);
    expressions.load(map.key());
    return expression(
        "lookup",
        () -> rule.attributeString(1, map.name()).attributeBe32(2, REG).attributeBe32(3, REG));
  }

  private static int destinationAt(boolean ipv6) {
    return ipv6 ? 24 : 16;
  }

  /**
   * Writes into a header and updates the checksums. A UDP checksum of 0, which means none, stays 0.
   */
  private RuleWriter set(int header, int offset, byte[] value, boolean inIpv4Header) {
    return set(header, offset, value, inIpv4Header, L4CSUM_PSEUDOHDR);
  }

  private RuleWriter set(
      int header, int offset, byte[] value, boolean inIpv4Header, int checksumFlags) {
    expressions.immediate(value);
    return setLoaded(header, offset, value.length, inIpv4Header, checksumFlags);
  }

  private RuleWriter setLoaded(
      int header, int offset, int bytes, boolean inIpv4Header, int checksumFlags) {
    return expression(
        "payload",
        () -> {
          rule.attributeBe32(2, header).attributeBe32(3, offset).attributeBe32(4, bytes);
          rule.attributeBe32(5, REG).attributeBe32(8, checksumFlags);
          if (inIpv4Header) {
            rule.attributeBe32(6, CSUM_INET).attributeBe32(7, IPV4_CHECKSUM_OFFSET);
          }
        });
  }

  private RuleWriter amongSpis(List<Integer> spis) {
    return among(TYPE_INTEGER, spis.stream().map(RuleWriter::networkOrder).toList());
  }

  private RuleWriter among(int keyType, List<byte[]> keys) {
    int set = sink.nextAnonymousSet++;
    sets.add(
        new Ruleset.AnonymousSet(
            set,
            keyType,
            keys.stream().map(key -> SetElement.of(TableChange.SET_NAME, key)).toList()));
    return expression(
        "lookup",
        () ->
            rule.attributeString(1, TableChange.SET_NAME)
                .attributeBe32(2, REG)
                .attributeBe32(4, set));
  }

  private RuleWriter compare(int operation, byte[] value) {
    expressions.compare(operation, value);
    return this;
  }

  private void verdict(Runnable code) {
    expressions.verdict(code);
    end();
  }

  private RuleWriter numbers(String name, int... values) {
    expressions.numbers(name, values);
    return this;
  }

  private RuleWriter expression(String name, Runnable data) {
    expressions.add(name, data);
    return this;
  }

  private static byte[] encode(Field field, int value) {
    return field.bytes() == Integer.BYTES
        ? hostOrder(value)
        : field.bytes() == 1 ? octet(value) : port(value);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] octet(int value) {
    return new byte[] {(byte) value};
  }

  private static byte[] port(int value) {
    return ByteBuffer.allocate(Short.BYTES).putShort((short) value).array();
  }

  /** A number as it appears in a packet. */
  public static byte[] networkOrder(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }

  /** Numbers as the kernel stores marks and interface indexes. */
  public static byte[] hostOrder(int... values) {
    ByteBuffer bytes =
        ByteBuffer.allocate(values.length * Integer.BYTES).order(ByteOrder.nativeOrder());
    bytes.asIntBuffer().put(values);
    return bytes.array();
  }

  /** A conntrack zone as the kernel stores it. */
  public static byte[] zone(int zone) {
    return ByteBuffer.allocate(Short.BYTES)
        .order(ByteOrder.nativeOrder())
        .putShort((short) zone)
        .array();
  }
}
