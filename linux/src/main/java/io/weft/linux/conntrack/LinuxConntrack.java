package io.weft.linux.conntrack;

import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Conntrack over netlink. Numbers are from {@code nfnetlink_conntrack.h}. */
public final class LinuxConntrack implements Conntrack, AutoCloseable {
  private static final int NESTED = 0x8000;
  private static final int ORIGINAL = 1;
  private static final int STATUS = 3;
  private static final int MARK = 8;

  private static final int NEW = 0x100;
  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int CREATE = Netlink.CREATE | Netlink.EXCLUSIVE;
  private static final int REPLY = 2;
  private static final int PROTOINFO = 4;
  private static final int NAT_SOURCE = 6;
  private static final int TIMEOUT = 7;
  private static final int NAT_DESTINATION = 13;
  private static final int ZONE = 18;
  private static final int MARK_MASK = 21;
  private static final int FILTER = 25;
  private static final int STATUS_MASK = 26;
  private static final int FILTER_PROTOCOL = 8;
  private static final int TUPLE_IP = 1;
  private static final int TUPLE_PROTOCOL = 2;
  private static final int PROTOCOL_NUMBER = 1;
  private static final int SOURCE_PORT = 2;
  private static final int NAT_IPV4 = 1;
  private static final int NAT_PORTS = 3;
  private static final int NAT_IPV6 = 4;
  private static final byte BE_LIBERAL = 0x08;
  private static final int TCP_ESTABLISHED = 3;
  private static final int ESTABLISHED_SECONDS = 432_000; // the kernel's default
  private static final int MAX_DUMP_BYTES = 32 << 20;

  private final Executor namespace;
  private @Nullable NetlinkSocket socket;
  private @Nullable PurgeQueue purges;

  /** {@code namespace} runs a task in the network namespace, and waits for it. */
  public LinuxConntrack(Executor namespace) {
    this.namespace = namespace;
  }

  @Override
  public Stream<ConntrackEntry> dump(Filter filter) {
    if (purges != null) {
      purges.await();
    }
    return find(filter, _ -> true);
  }

  @Override
  public CompletableFuture<Void> purge(Filter filter, Predicate<ConntrackEntry> stale) {
    if (purges == null) {
      purges = new PurgeQueue(new LinuxConntrack(namespace));
    }
    return purges.add(filter, stale);
  }

  void purgeNow(Filter filter, Predicate<ConntrackEntry> stale) {
    delete(find(filter, message -> stale.test(decode(message))).toList());
  }

  private Stream<ConntrackEntry> find(Filter filter, Predicate<NetlinkMessage> wanted) {
    // A tuple filter needs a family, and older kernels filter only by mark.
    return (filter.protocol() == 0 ? Stream.of(0) : Stream.of(Sockets.AF_INET, Sockets.AF_INET6))
        .flatMap(family -> dumpFamily(family, filter, wanted).stream())
        .map(LinuxConntrack::decode)
        .filter(filter::matches);
  }

  private List<NetlinkMessage> dumpFamily(
      int family, Filter filter, Predicate<NetlinkMessage> wanted) {
    MessageWriter request = new MessageWriter(GET, Netlink.DUMP).u8(family).zeros(3);
    if (filter.protocol() != 0) {
      int tuple = request.begin(ORIGINAL | NESTED);
      int protocol = request.begin(TUPLE_PROTOCOL | NESTED);
      request.attributeU8(PROTOCOL_NUMBER, filter.protocol()).end(protocol).end(tuple);
      int fields = request.begin(FILTER | NESTED);
      request.attributeU32(1, FILTER_PROTOCOL).end(fields);
    }
    if (filter.markBits() != 0) {
      request.attributeBe32(MARK, filter.markBits()).attributeBe32(MARK_MASK, filter.markBits());
    }
    if (filter.statusMask() != 0) {
      request
          .attributeBe32(STATUS, filter.status())
          .attributeBe32(STATUS_MASK, filter.statusMask());
    }
    try {
      return socket().dump(request, MAX_DUMP_BYTES, wanted);
    } catch (NetlinkException e) {
      close(); // the rest of the dump is unread
      throw e;
    }
  }

  @Override
  public void delete(List<ConntrackEntry> entries) {
    execute(entries.stream().map(entry -> request(entry, DELETE, 0, entry.zone())));
  }

  @Override
  public void copy(List<ConntrackEntry> entries, int zone) {
    execute(
        entries.stream().flatMap(entry -> Stream.of(withNat(entry, zone), update(entry, zone))));
  }

  @Override
  public void copyWithoutNat(Stream<ConntrackEntry> entries, int zone) {
    execute(
        entries.map(entry ->
            put(request(entry, NEW, CREATE, zone), entry)
                .attribute(REPLY | NESTED, octets(entry, REPLY))));
  }

  @Override
  public void establish(List<ConntrackEntry.Flow> connections, int zone) {
    execute(connections.stream().map(flow -> established(flow, zone)));
  }

  private static MessageWriter established(ConntrackEntry.Flow flow, int zone) {
    MessageWriter request = request(flow, CREATE, zone);
    putTuple(request, REPLY, flow.protocol(), flow.destination(), flow.source());
    putTcpState(request, TCP_ESTABLISHED);
    return request.attributeBe32(TIMEOUT, ESTABLISHED_SECONDS);
  }

  private void execute(Stream<MessageWriter> requests) {
    var _ = socket().execute(requests.toList()); // a copy may exist, and an entry may have expired
  }

  /**
   * Builds the request that copies an entry, with its NAT, into a zone. The kernel derives the NAT
   * from an untranslated reply tuple.
   */
  private static MessageWriter withNat(ConntrackEntry entry, int zone) {
    MessageWriter copy = put(request(entry.flow(), CREATE, zone), entry);
    putTuple(copy, REPLY, entry.protocol(), entry.destination(), entry.source());
    translate(copy, NAT_SOURCE, entry.source(), entry.translatedSource());
    translate(copy, NAT_DESTINATION, entry.destination(), entry.translatedDestination());
    return copy;
  }

  private static void putTuple(
      MessageWriter request, int type, int protocol, IpPort from, IpPort to) {
    int tuple = request.begin(type | NESTED);
    int ips = request.begin(TUPLE_IP | NESTED);
    int source = sourceAttribute(family(to));
    request
        .attribute(source, from.ip().getAddress())
        .attribute(source + 1, to.ip().getAddress())
        .end(ips);
    int ports = request.begin(TUPLE_PROTOCOL | NESTED);
    request
        .attributeU8(PROTOCOL_NUMBER, protocol)
        .attributeBe16(SOURCE_PORT, from.port())
        .attributeBe16(SOURCE_PORT + 1, to.port())
        .end(ports)
        .end(tuple);
  }

  private static void putTcpState(MessageWriter request, int state) {
    byte[] liberal = {BE_LIBERAL, BE_LIBERAL}; // the windows cannot be copied
    int info = request.begin(PROTOINFO | NESTED);
    int tcp = request.begin(1 | NESTED);
    request.attributeU8(1, state).attribute(4, liberal).attribute(5, liberal).end(tcp).end(info);
  }

  private static MessageWriter update(ConntrackEntry entry, int zone) {
    return put(request(entry.flow(), 0, zone), entry)
        .attributeBe32(STATUS, entry.status())
        .attributeBe32(MARK, entry.mark());
  }

  private static void translate(MessageWriter request, int type, IpPort from, IpPort to) {
    if (!from.equals(to)) {
      int nat = request.begin(type | NESTED);
      request.attribute(family(to) == Sockets.AF_INET ? NAT_IPV4 : NAT_IPV6, to.ip().getAddress());
      int ports = request.begin(NAT_PORTS | NESTED);
      request.attributeBe16(1, to.port()).end(ports).end(nat);
    }
  }

  private static MessageWriter request(ConntrackEntry.Flow flow, int flags, int zone) {
    MessageWriter request =
        new MessageWriter(NEW, flags | Netlink.ACK).u8(family(flow.source())).zeros(3);
    putTuple(request, ORIGINAL, flow.protocol(), flow.source(), flow.destination());
    return request.attributeBe16(ZONE, zone);
  }

  private static MessageWriter put(MessageWriter request, ConntrackEntry entry) {
    request.attributeU32(TIMEOUT, entry.encoded().u32(TIMEOUT, 0));
    if (entry.tcpState() != 0) {
      putTcpState(request, entry.tcpState());
    }
    return request;
  }

  private static MessageWriter request(ConntrackEntry entry, int type, int flags, int zone) {
    return new MessageWriter(type, flags | Netlink.ACK)
        .u8(family(entry.source()))
        .zeros(3)
        .attribute(ORIGINAL | NESTED, octets(entry, ORIGINAL))
        .attributeBe16(ZONE, zone);
  }

  private static ConntrackEntry decode(NetlinkMessage message) {
    int family = message.payload().get(0);
    Attributes all = message.attributes(Integer.BYTES);
    Attributes original = all.nested(ORIGINAL);
    Attributes reply = all.nested(REPLY);
    return new ConntrackEntry(
        all.be16(ZONE, 0),
        original.nested(TUPLE_PROTOCOL).u8(PROTOCOL_NUMBER, 0),
        end(original, family, 0),
        end(original, family, 1),
        end(reply, family, 1),
        end(reply, family, 0),
        Integer.reverseBytes(all.u32(STATUS, 0)),
        Integer.reverseBytes(all.u32(MARK, 0)),
        all.nested(PROTOINFO).nested(1).u8(1, 0),
        all);
  }

  /** The source (0) or destination (1) of a tuple. */
  private static IpPort end(Attributes tuple, int family, int side) {
    byte[] ip =
        Objects.requireNonNull(tuple.nested(TUPLE_IP).octets(sourceAttribute(family) + side));
    return new IpPort(
        IpAddress.ofBytes(ip).toInetAddress(),
        tuple.nested(TUPLE_PROTOCOL).be16(SOURCE_PORT + side, 0));
  }

  private static int sourceAttribute(int family) {
    return family == Sockets.AF_INET ? 1 : 3;
  }

  private static int family(IpPort end) {
    return SocketAddresses.family(end.ip());
  }

  private static byte[] octets(ConntrackEntry entry, int type) {
    return Objects.requireNonNull(entry.encoded().octets(type));
  }

  private NetlinkSocket socket() {
    if (socket == null) {
      namespace.execute(() -> socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER));
    }
    return Objects.requireNonNull(socket);
  }

  @Override
  public void close() {
    if (purges != null) {
      purges.close();
      purges = null;
    }
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}
