package io.weft.overlay.registry;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Docker's {@code --ip-range} and {@code --aux-address}, which limit a network's dynamic addresses.
 * The addresses that they exclude are {@linkplain Network#reserves(IpAddress) reserved}.
 *
 * @param range the part of the IPv4 subnet that dynamic addresses come from; null for all of it
 * @param range6 the same for IPv6
 * @param auxiliary addresses that are never dynamic, in ascending order
 */
public record AddressRanges(
    @Nullable IpPrefix range, @Nullable IpPrefix range6, List<Auxiliary> auxiliary) {
  public static final AddressRanges NONE = new AddressRanges(null, null, List.of());

  /** An auxiliary address. Its name is unique within its address family. */
  public record Auxiliary(String name, IpAddress address) {
    @Override
    public String toString() {
      return name + "=" + address;
    }
  }

  public AddressRanges {
    auxiliary =
        auxiliary.stream()
            .sorted(Comparator.comparing(Auxiliary::address).thenComparing(Auxiliary::name))
            .toList();
  }

  public boolean isEmpty() {
    return range == null && range6 == null && auxiliary.isEmpty();
  }

  /** The range of this subnet's family, or the subnet itself if there is none. */
  public IpPrefix within(IpPrefix subnet) {
    IpPrefix part = subnet.isIpv6() ? range6 : range;
    return part == null ? subnet : part;
  }

  /** A copy without the ranges that cover their whole subnet, and so limit nothing. */
  public AddressRanges normalized(IpPrefix subnet, @Nullable IpPrefix subnet6) {
    return new AddressRanges(
        subnet.equals(range) ? null : range,
        subnet6 != null && subnet6.equals(range6) ? null : range6,
        auxiliary);
  }

  public boolean isAuxiliary(IpAddress address) {
    for (Auxiliary one : auxiliary) {
      if (one.address().equals(address)) {
        return true;
      }
    }
    return false;
  }

  /** The auxiliary addresses of one family, as text by name. */
  public Map<String, String> auxiliaryTexts(boolean ipv6) {
    Map<String, String> texts = new LinkedHashMap<>();
    auxiliary.stream()
        .filter(one -> one.address().isIpv6() == ipv6)
        .forEach(one -> texts.put(one.name(), one.address().toString()));
    return texts;
  }
}
