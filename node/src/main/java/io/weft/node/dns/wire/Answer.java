package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.DomainPeer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The addresses and aliases that an upstream response gives for its question. Unrelated records do
 * not count. A truncated response gives those of its complete records.
 *
 * @param aliases the targets of CNAME, SVCB and HTTPS records
 * @param ttlSeconds the longest TTL of the addresses
 * @param glue the addresses of the targets of SRV, MX and NS records, which are other names
 */
public record Answer(
    List<String> aliases,
    List<InetAddress> addresses,
    int ttlSeconds,
    Map<String, List<InetAddress>> glue) {
  private static final int MAX_CHAIN = 16;

  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  // Record types, and the keys of SVCB parameters.
  private static final int A = 1;
  private static final int NS = 2;
  private static final int CNAME = 5;
  private static final int MX = 15;
  private static final int AAAA = 28;
  private static final int SRV = 33;
  private static final int SVCB = 64;
  private static final int HTTPS = 65;
  private static final int IPV4_HINT = 4;
  private static final int IPV6_HINT = 6;

  /** Only the addresses that a rule must list under {@code private} to open them. */
  public Answer onlyPrivate() {
    List<InetAddress> kept = addresses.stream().filter(ip -> !DomainPeer.isPublic(ip)).toList();
    return new Answer(List.of(), kept, ttlSeconds, Map.of());
  }

  /** This answer with only the glue of these names. */
  public Answer withGlue(Predicate<String> names) {
    Map<String, List<InetAddress>> kept = new LinkedHashMap<>(glue);
    kept.keySet().removeIf(names.negate());
    return new Answer(aliases, addresses, ttlSeconds, kept);
  }

  /** Whether it has no address and no alias. */
  public boolean isEmpty() {
    return addresses.isEmpty() && aliases.isEmpty() && glue.isEmpty();
  }

  static Answer read(ByteBuf in, String name, List<String> chain, List<WireRecord> records) {
    List<String> aliases = new ArrayList<>(chain);
    Set<String> owners = new HashSet<>(aliases);
    owners.add(name);
    Set<InetAddress> addresses = new LinkedHashSet<>();
    Set<String> servers = new HashSet<>();
    Map<String, List<InetAddress>> glue = new LinkedHashMap<>();
    int ttl = 0;
    for (WireRecord record : records) {
      ByteBuf data = record.data(in);
      List<InetAddress> found = List.of();
      if (owners.contains(record.owner())) {
        switch (record.type()) {
          case SVCB, HTTPS -> {
            // As with a CNAME, the target serves the name that was asked for (RFC 9460).
            String target = WireNames.read(data.skipBytes(Short.BYTES));
            if (isHostName(target) && aliases.size() < MAX_CHAIN && owners.add(target)) {
              aliases.add(target);
            }
            found = hints(data);
          }
          case NS -> servers.add(WireNames.read(data));
          case MX -> servers.add(WireNames.read(data.skipBytes(Short.BYTES)));
          case SRV -> servers.add(WireNames.read(data.skipBytes(3 * Short.BYTES)));
          default -> found = address(record, data);
        }
        addresses.addAll(found);
      } else if (servers.contains(record.owner())) {
        found = address(record, data);
        found.forEach(ip -> glue.computeIfAbsent(record.owner(), _ -> new ArrayList<>()).add(ip));
      }
      ttl = found.isEmpty() ? ttl : Math.max(ttl, record.ttlSeconds());
    }
    return new Answer(aliases, List.copyOf(addresses), ttl, glue);
  }

  /** The targets of the CNAME records that start at the name. */
  static List<String> chain(ByteBuf in, String name, List<WireRecord> records) {
    Map<String, String> targets = new HashMap<>();
    for (WireRecord record : records) {
      if (record.type() == CNAME && record.section() == WireRecord.Section.ANSWER) {
        targets.putIfAbsent(record.owner(), WireNames.read(record.data(in)));
      }
    }
    List<String> aliases = new ArrayList<>();
    String next = targets.remove(name);
    while (next != null && isHostName(next) && aliases.size() < MAX_CHAIN) {
      aliases.add(next);
      next = targets.remove(next);
    }
    return aliases;
  }

  static boolean isHostName(String name) {
    return !name.isEmpty() && name.indexOf(WireNames.INVALID) < 0;
  }

  static List<InetAddress> address(WireRecord record, ByteBuf data) {
    int length = data.readableBytes();
    boolean valid =
        (record.type() == A && length == IPV4_BYTES)
            || (record.type() == AAAA && length == IPV6_BYTES);
    return valid ? List.of(readAddress(data, length)) : List.of();
  }

  private static List<InetAddress> hints(ByteBuf parameters) {
    List<InetAddress> hints = new ArrayList<>();
    while (parameters.isReadable()) {
      int key = parameters.readUnsignedShort();
      ByteBuf value = parameters.readSlice(parameters.readUnsignedShort());
      while ((key == IPV4_HINT || key == IPV6_HINT) && value.isReadable()) {
        hints.add(readAddress(value, key == IPV4_HINT ? IPV4_BYTES : IPV6_BYTES));
      }
    }
    return hints;
  }

  private static InetAddress readAddress(ByteBuf in, int length) {
    return IpAddress.ofBytes(ByteBufUtil.getBytes(in.readSlice(length))).toInetAddress();
  }
}
