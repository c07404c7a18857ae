package io.weft.vxlan.scope;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.FrameScope;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The {@code user} driver's check of one worker's frames. It is immutable and does not allocate.
 * {@link ScopeRules} makes the same decisions.
 */
public final class FrameFilter {
  private static final long LINK_LOCAL = 0xfe80L << 48;

  private final int[] vnis;
  private final Sources[] sources;

  private FrameFilter(FrameScope scope) {
    vnis = scope.networks().keySet().stream().mapToInt(vni -> vni).toArray();
    sources = scope.networks().values().stream().map(Sources::new).toArray(Sources[]::new);
  }

  /** A tunnel's filter; null if the tunnel is unrestricted. */
  public static @Nullable FrameFilter of(DesiredTunnel tunnel) {
    FrameScope scope = tunnel.scope();
    return scope == null ? null : new FrameFilter(scope.withProbesOf(tunnel));
  }

  /** Checks the packet from its VXLAN header at {@code at} up to {@code end}. */
  public boolean admits(NativeBuffer in, int at, int end) {
    int bytes = end - at;
    int network =
        bytes < Headers.PAYLOAD ? -1 : Arrays.binarySearch(vnis, in.u32(at + Headers.VNI) >>> 8);
    if (network < 0 || !sources[network].hasMac(in, at + Headers.SOURCE_MAC)) {
      return false;
    }
    Sources own = sources[network];
    return switch (in.u16(at + Headers.ETHER_TYPE)) {
      case Headers.IPV4 ->
          bytes >= Headers.IPV4_SOURCE + Integer.BYTES && own.hasIpv4(in, at + Headers.IPV4_SOURCE);
      case Headers.IPV6 ->
          bytes >= Headers.ICMP_TYPE
              && own.hasIpv6(in, at + Headers.IPV6_SOURCE)
              && (in.u8(at + Headers.IPV6_HOPS) != Headers.ND_HOPS
                  || admitsOnLink(own, in, at, bytes));
      case Headers.ARP ->
          bytes >= Headers.ARP_SENDER + Integer.BYTES
              && in.u16(at + Headers.ARP_LENGTHS) == Headers.ETHERNET_AND_IPV4_LENGTHS
              && own.hasMac(in, at + Headers.ARP_SENDER_MAC)
              && own.hasIpv4(in, at + Headers.ARP_SENDER);
      case Headers.PROBE -> true;
      default -> false;
    };
  }

  private static boolean admitsOnLink(Sources own, NativeBuffer in, int at, int bytes) {
    return switch (in.u8(at + Headers.IPV6_NEXT)) {
      case Headers.HOP_BY_HOP,
          Headers.ROUTING,
          Headers.FRAGMENT,
          Headers.AUTHENTICATION,
          Headers.DESTINATION_OPTIONS ->
          false;
      case Headers.ICMPV6 -> bytes > Headers.ICMP_TYPE && admitsIcmp(own, in, at, bytes);
      default -> true;
    };
  }

  private static boolean admitsIcmp(Sources own, NativeBuffer in, int at, int bytes) {
    return switch (in.u8(at + Headers.ICMP_TYPE)) {
      case Headers.ROUTER_SOLICITATION ->
          admitsOptions(own, in, at, bytes, Headers.ROUTER_MESSAGE_BYTES);
      case Headers.NEIGHBOUR_SOLICITATION ->
          admitsOptions(own, in, at, bytes, Headers.NEIGHBOUR_MESSAGE_BYTES);
      case Headers.NEIGHBOUR_ADVERTISEMENT ->
          admitsOptions(own, in, at, bytes, Headers.NEIGHBOUR_MESSAGE_BYTES)
              && own.hasIpv6(in, at + Headers.ND_TARGET);
      case Headers.ROUTER_ADVERTISEMENT, Headers.REDIRECT -> false;
      default -> true;
    };
  }

  /**
   * Checks a neighbour discovery message's options. It may have one, which must hold one of the
   * worker's MACs.
   */
  private static boolean admitsOptions(Sources own, NativeBuffer in, int at, int bytes, int fixed) {
    int length = in.u16(at + Headers.IPV6_LENGTH);
    return bytes >= Headers.ICMP_TYPE + length
        && (length == fixed
            || (length == fixed + Headers.OPTION_BYTES
                && own.hasMac(in, at + Headers.ICMP_TYPE + fixed + Headers.OPTION_MAC)));
  }

  /** A prefix, left-aligned in 128 bits. */
  private record Prefix(long high, long low, long highMask, long lowMask) {
    static Prefix of(IpPrefix prefix) {
      ByteBuffer base = ByteBuffer.allocate(2 * Long.BYTES).put(prefix.base().toBytes()).rewind();
      return new Prefix(
          base.getLong(), base.getLong(), mask(prefix.length()), mask(prefix.length() - Long.SIZE));
    }

    private static long mask(int bits) {
      return bits <= 0 ? 0 : -1L << Math.max(0, Long.SIZE - bits);
    }
  }

  private static final class Sources {
    private final long[] macs;
    private final long[] interfaceIds;
    private final Prefix[] ipv4;
    private final Prefix[] ipv6;

    Sources(FrameScope.Sources granted) {
      macs = granted.macs().stream().mapToLong(MacAddress::bits).toArray();
      interfaceIds =
          granted.macs().stream()
              .mapToLong(mac -> ByteBuffer.wrap(mac.linkLocal().getAddress()).getLong(Long.BYTES))
              .sorted()
              .toArray();
      ipv4 =
          granted.prefixes().stream()
              .filter(p -> !p.isIpv6())
              .map(Prefix::of)
              .toArray(Prefix[]::new);
      ipv6 =
          granted.prefixes().stream()
              .filter(IpPrefix::isIpv6)
              .map(Prefix::of)
              .toArray(Prefix[]::new);
    }

    boolean hasMac(NativeBuffer in, int at) {
      long mac = (long) in.u16(at) << Integer.SIZE | Integer.toUnsignedLong(in.u32(at + 2));
      return Arrays.binarySearch(macs, mac) >= 0;
    }

    boolean hasIpv4(NativeBuffer in, int at) {
      return contains(ipv4, (long) in.u32(at) << Integer.SIZE, 0);
    }

    boolean hasIpv6(NativeBuffer in, int at) {
      long high = in.u64(at);
      long low = in.u64(at + Long.BYTES);
      return contains(ipv6, high, low)
          || (high == LINK_LOCAL && Arrays.binarySearch(interfaceIds, low) >= 0);
    }

    private static boolean contains(Prefix[] prefixes, long high, long low) {
      for (Prefix prefix : prefixes) {
        if ((high & prefix.highMask) == prefix.high && (low & prefix.lowMask) == prefix.low) {
          return true;
        }
      }
      return false;
    }
  }
}
