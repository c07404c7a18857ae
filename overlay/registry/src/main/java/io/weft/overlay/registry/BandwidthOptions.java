package io.weft.overlay.registry;

import io.weft.overlay.input.BitRate;
import io.weft.vxlan.desired.Bandwidth;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Bandwidth limits as a user states them, in bits per second. 0 is unlimited, and null omitted. */
public record BandwidthOptions(@Nullable Long ingress, @Nullable Long egress) {
  public static final String INGRESS = "ingress-bandwidth";
  public static final String EGRESS = "egress-bandwidth";

  /** Omits the unlimited directions. */
  public static BandwidthOptions of(Bandwidth limits) {
    long in = limits.ingressBitsPerSecond();
    long out = limits.egressBitsPerSecond();
    return new BandwidthOptions(in == 0 ? null : in, out == 0 ? null : out);
  }

  /** Throws {@link IllegalArgumentException} for an invalid rate. */
  public static BandwidthOptions parse(@Nullable String ingress, @Nullable String egress) {
    return new BandwidthOptions(
        ingress == null ? null : BitRate.parse(INGRESS, ingress),
        egress == null ? null : BitRate.parse(EGRESS, egress));
  }

  /** The stated rates as text, by option name. */
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    if (ingress != null) {
      texts.put(INGRESS, BitRate.text(ingress));
    }
    if (egress != null) {
      texts.put(EGRESS, BitRate.text(egress));
    }
    return texts;
  }
}
