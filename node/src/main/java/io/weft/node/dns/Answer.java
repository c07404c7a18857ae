package io.weft.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.weft.linux.ip.IpAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The addresses and aliases that an upstream response gives for its question. Records off the CNAME
 * chain do not count.
 *
 * @param aliases the chain's targets
 * @param ttlSeconds the longest TTL of the addresses
 */
public record Answer(List<String> aliases, List<InetAddress> addresses, int ttlSeconds) {
  private static final int MAX_CHAIN = 16;
  private static final int QUESTIONS_OFFSET = 4;
  private static final int ANSWERS_OFFSET = 6;
  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  private record Address(String owner, InetAddress address, int ttlSeconds) {}

  /** Null if the response is malformed, or has another question. */
  static @Nullable Answer parse(Query query, ByteBuf response) {
    ByteBuf in = response.slice();
    try {
      String name = WireNames.read(in.skipBytes(Query.HEADER_BYTES));
      boolean matches =
          in.getShort(QUESTIONS_OFFSET) == 1
              && name.equals(query.hostName())
              && in.readInt() == query.typeAndClass()
              && in.readerIndex() == query.questionEnd();
      return matches ? read(in, name) : null;
    } catch (IndexOutOfBoundsException _) {
      return null;
    }
  }

  /** Parses the response to a query in wire format. */
  public static @Nullable Answer parse(ByteBuf message, ByteBuf response) {
    Query query = Query.parse(message);
    return query == null ? null : parse(query, response);
  }

  private static Answer read(ByteBuf in, String name) {
    Map<String, String> targets = new HashMap<>();
    List<Address> records = new ArrayList<>();
    for (int left = in.getUnsignedShort(ANSWERS_OFFSET); left > 0; left--) {
      String owner = WireNames.read(in);
      int type = in.readUnsignedShort();
      boolean usable =
          in.readUnsignedShort() == DnsRecord.CLASS_IN && owner.indexOf(WireNames.INVALID) < 0;
      int ttl = in.readInt();
      int length = in.readUnsignedShort();
      int start = in.readerIndex();
      in.skipBytes(length);
      if (usable && type == DnsRecordType.CNAME.intValue()) {
        targets.putIfAbsent(owner, WireNames.read(in.duplicate().readerIndex(start)));
      } else if (usable && isAddress(type, length)) {
        IpAddress address = IpAddress.ofBytes(ByteBufUtil.getBytes(in, start, length));
        records.add(new Address(owner, address.toInetAddress(), ttl));
      }
    }
    return follow(name, targets, records);
  }

  private static boolean isAddress(int type, int length) {
    return (type == DnsRecordType.A.intValue() && length == IPV4_BYTES)
        || (type == DnsRecordType.AAAA.intValue() && length == IPV6_BYTES);
  }

  private static Answer follow(String name, Map<String, String> targets, List<Address> records) {
    List<String> aliases = new ArrayList<>();
    String next = targets.remove(name);
    while (next != null && next.indexOf(WireNames.INVALID) < 0 && aliases.size() < MAX_CHAIN) {
      aliases.add(next);
      next = targets.remove(next);
    }
    List<InetAddress> addresses = new ArrayList<>();
    int ttl = 0;
    for (Address record : records) {
      if (record.owner().equals(name) || aliases.contains(record.owner())) {
        addresses.add(record.address());
        ttl = Math.max(ttl, record.ttlSeconds());
      }
    }
    return new Answer(aliases, addresses, ttl);
  }
}
