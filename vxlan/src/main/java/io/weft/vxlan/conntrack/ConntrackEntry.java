package io.weft.vxlan.conntrack;

import io.weft.vxlan.ffi.Sockets;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPort;
import io.weft.vxlan.netlink.Attributes;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.Stream;

/** A dumped connection, and the requests that copy or delete it. */
public final class ConntrackEntry {
  public static final int NESTED = 0x8000;
  public static final int ORIGINAL = 1;
  public static final int STATUS = 3;
  public static final int MARK = 8;

  private static final int NEW = 0x100;
  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int REPLY = 2;
  private static final int PROTOINFO = 4;
  private static final int NAT_SOURCE = 6;
  private static final int TIMEOUT = 7;
  private static final int NAT_DESTINATION = 13;
  private static final int ZONE = 18;
  private static final int TUPLE_IP = 1;
  private static final int TUPLE_PROTOCOL = 2;
  private static final int PROTOCOL_NUMBER = 1;
  private static final int SOURCE_PORT = 2;
  private static final int NAT_IPV4 = 1;
  private static final int NAT_PORTS = 3;
  private static final int NAT_IPV6 = 4;
  private static final byte BE_LIBERAL = 0x08;
  private static final int MAX_DUMP_BYTES = 32 << 20;

  private final int family;
  private final Attributes attributes;

  private ConntrackEntry(NetlinkMessage message) {
    family = message.payload().get(0);
    attributes = message.attributes(Integer.BYTES);
  }

  /** Takes filter attributes. Family 0 stands for all. */
  public static MessageWriter dumpRequest(int family) {
    return new MessageWriter(GET, Netlink.DUMP).u8(family).zeros(3);
  }

  public static Stream<ConntrackEntry> dump(NetlinkSocket socket, MessageWriter request) {
    return socket.dump(request, MAX_DUMP_BYTES).stream().map(ConntrackEntry::new);
  }

  public IpPort source() {
    return end(ORIGINAL, 0);
  }

  public IpPort destination() {
    return end(ORIGINAL, 1);
  }

  public IpPort translatedSource() {
    return end(REPLY, 1);
  }

  public IpPort translatedDestination() {
    return end(REPLY, 0);
  }

  /** Both ends, before and after NAT. */
  Stream<InetAddress> addresses() {
    return Stream.of(source(), destination(), translatedSource(), translatedDestination())
        .map(IpPort::ip);
  }

  public int protocol() {
    return attributes.nested(ORIGINAL).nested(TUPLE_PROTOCOL).u8(PROTOCOL_NUMBER, 0);
  }

  public int status() {
    return ByteBuffer.wrap(octets(STATUS)).getInt();
  }

  public int zone() {
    return attributes.be16(ZONE, 0);
  }

  /** 0 for other protocols. */
  int tcpState() {
    return attributes.nested(PROTOINFO).nested(1).u8(1, 0);
  }

  public MessageWriter deletion() {
    return request(DELETE, 0, zone());
  }

  /** Creates an entry that matches the same packets, but translates none. */
  public MessageWriter copyWithoutNat(int zone) {
    return creation(zone).attribute(REPLY | NESTED, octets(REPLY));
  }

  /** For protocols with ports. The kernel derives the NAT from an untranslated reply tuple. */
  MessageWriter copyWithNat(int zone) {
    MessageWriter copy = creation(zone);
    int tuple = copy.begin(REPLY | NESTED);
    int ips = copy.begin(TUPLE_IP | NESTED);
    copy.attribute(ipAttribute(0), destination().ip().getAddress())
        .attribute(ipAttribute(1), source().ip().getAddress())
        .end(ips);
    int ports = copy.begin(TUPLE_PROTOCOL | NESTED);
    copy.attributeU8(PROTOCOL_NUMBER, protocol())
        .attributeBe16(SOURCE_PORT, destination().port())
        .attributeBe16(SOURCE_PORT + 1, source().port())
        .end(ports)
        .end(tuple);
    translate(copy, NAT_SOURCE, source(), translatedSource());
    translate(copy, NAT_DESTINATION, destination(), translatedDestination());
    return copy;
  }

  /** Gives an existing copy this entry's state, status and mark. */
  MessageWriter updateOfCopy(int zone) {
    return withState(request(NEW, 0, zone))
        .attribute(STATUS, octets(STATUS))
        .attributeU32(MARK, attributes.u32(MARK, 0));
  }

  private void translate(MessageWriter request, int type, IpPort from, IpPort to) {
    if (!from.equals(to)) {
      int nat = request.begin(type | NESTED);
      request.attribute(family == Sockets.AF_INET ? NAT_IPV4 : NAT_IPV6, to.ip().getAddress());
      int ports = request.begin(NAT_PORTS | NESTED);
      request.attributeBe16(1, to.port()).end(ports).end(nat);
    }
  }

  private MessageWriter creation(int zone) {
    return withState(request(NEW, Netlink.CREATE | Netlink.EXCLUSIVE, zone));
  }

  private MessageWriter withState(MessageWriter request) {
    request.attributeU32(TIMEOUT, attributes.u32(TIMEOUT, 0));
    if (tcpState() != 0) {
      byte[] flags = {BE_LIBERAL, BE_LIBERAL}; // the windows cannot be copied
      int info = request.begin(PROTOINFO | NESTED);
      int tcp = request.begin(1 | NESTED);
      request.attributeU8(1, tcpState()).attribute(4, flags).attribute(5, flags).end(tcp).end(info);
    }
    return request;
  }

  private MessageWriter request(int type, int flags, int zone) {
    return new MessageWriter(type, flags | Netlink.ACK)
        .u8(family)
        .zeros(3)
        .attribute(ORIGINAL | NESTED, octets(ORIGINAL))
        .attributeBe16(ZONE, zone);
  }

  /** The source (0) or destination (1) of a tuple. The port is 0 if the protocol has none. */
  private IpPort end(int direction, int side) {
    Attributes tuple = attributes.nested(direction);
    byte[] ip = Objects.requireNonNull(tuple.nested(TUPLE_IP).octets(ipAttribute(side)));
    return new IpPort(
        IpAddress.ofBytes(ip).toInetAddress(),
        tuple.nested(TUPLE_PROTOCOL).be16(SOURCE_PORT + side, 0));
  }

  private int ipAttribute(int side) {
    return (family == Sockets.AF_INET ? 1 : 3) + side;
  }

  private byte[] octets(int type) {
    return Objects.requireNonNull(attributes.octets(type));
  }
}
