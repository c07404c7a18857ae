package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.request.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the addresses granted by {@code --allow-address}. */
public final class AllowedAddresses {
  private AllowedAddresses() {}

  /**
   * Parses addresses and CIDRs.
   *
   * @throws IllegalArgumentException if one is neither
   */
  public static List<IpPrefix> parse(List<String> texts) {
    return texts.stream().map(IpPrefix::parseSubnetOrHost).distinct().toList();
  }

  static @Nullable Refusal check(List<IpPrefix> allowed) {
    if (allowed.size() > RecordLimits.MAX_ADDRESSES) {
      return new Refusal(
          Refusal.Kind.INVALID,
          "an endpoint has at most %d allowed addresses; combine them into CIDRs"
              .formatted(RecordLimits.MAX_ADDRESSES));
    }

    return null;
  }
}
