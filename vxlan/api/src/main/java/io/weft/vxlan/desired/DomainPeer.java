package io.weft.vxlan.desired;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * An outside destination that an egress rule allows by name.
 *
 * @param pattern a name, or {@code *.} and a name for its subdomains at any depth, or a {@link
 *     DomainGlob}; normalized to lowercase ASCII without a trailing dot
 * @param privateRanges the non-public addresses that its answers may open
 */
public record DomainPeer(String pattern, List<IpPrefix> privateRanges) {
  private static final IpPrefix GLOBAL_UNICAST = IpPrefix.parse("2000::/3");
  private static final IpPrefix NAT64 = IpPrefix.parse("64:ff9b::/96");
  private static final IpPrefix SIX_TO_FOUR = IpPrefix.parse("2002::/16");
  private static final List<IpPrefix> NOT_PUBLIC =
      Stream.of(
              "0.0.0.0/8",
              "10.0.0.0/8",
              "100.64.0.0/10",
              "127.0.0.0/8",
              "168.63.129.16/32", // Azure's host agent
              "169.254.0.0/16",
              "172.16.0.0/12",
              "192.0.0.0/24",
              "192.168.0.0/16",
              "224.0.0.0/3", // multicast, reserved and broadcast
              "2001::/23") // protocol assignments, including Teredo
          .map(IpPrefix::parse)
          .toList();

  /** Throws {@link IllegalArgumentException} with the remedy if the pattern is invalid. */
  public DomainPeer {
    pattern = DomainSyntax.normalize(pattern);
    privateRanges = List.copyOf(privateRanges);
  }

  /** Whether the pattern covers a queried name, in any case and with or without a trailing dot. */
  public boolean matches(String name) {
    int end = name.length() - (name.endsWith(".") ? 1 : 0);
    if (isGlob()) {
      return name.chars().allMatch(DomainSyntax::isNameCharacter)
          && DomainGlob.matches(pattern, name.substring(0, end).toLowerCase(Locale.ROOT));
    }
    int wildcard = pattern.startsWith("*") ? 1 : 0;
    int fixed = pattern.length() - wildcard;
    return (wildcard == 0 ? end == fixed : end > fixed)
        && name.regionMatches(true, end - fixed, pattern, wildcard, fixed)
        // An escaped dot or Unicode case folding could pass another domain off as this one.
        && name.chars().allMatch(DomainSyntax::isNameCharacter);
  }

  /** Whether the pattern has a wildcard other than a leading {@code *.}. */
  public boolean isGlob() {
    int last = pattern.lastIndexOf('*');
    return last > 0 || (last == 0 && !pattern.startsWith("*."));
  }

  /** The narrowest name or {@code *.} pattern that covers this one, for use as an index key. */
  public String enclosingPattern() {
    return isGlob()
        ? "*" + pattern.substring(pattern.indexOf('.', pattern.lastIndexOf('*')))
        : pattern;
  }

  /** Whether an answer for a matching name may open this address. */
  public boolean permits(InetAddress address) {
    IpAddress ip = IpAddress.of(address);
    return isPublic(ip) || privateRanges.stream().anyMatch(range -> range.contains(ip));
  }

  /** Whether this is an Internet unicast address. Documentation and benchmark ranges count. */
  public static boolean isPublic(InetAddress address) {
    return isPublic(IpAddress.of(address));
  }

  private static boolean isPublic(IpAddress ip) {
    if (NAT64.contains(ip)) {
      return isPublic(embeddedIpv4(ip, NAT64));
    }
    if (SIX_TO_FOUR.contains(ip)) {
      return isPublic(embeddedIpv4(ip, SIX_TO_FOUR));
    }
    return (!ip.isIpv6() || GLOBAL_UNICAST.contains(ip))
        && NOT_PUBLIC.stream().noneMatch(range -> range.contains(ip));
  }

  private static IpAddress embeddedIpv4(IpAddress ip, IpPrefix prefix) {
    int start = prefix.length() / Byte.SIZE;
    return IpAddress.ofBytes(Arrays.copyOfRange(ip.toBytes(), start, start + Integer.BYTES));
  }
}
