package io.weft.vxlan.desired;

/** The rates at which an endpoint may receive (ingress) and send (egress). 0 is unlimited. */
public record Bandwidth(long ingressBitsPerSecond, long egressBitsPerSecond) {
  public static final Bandwidth UNLIMITED = new Bandwidth(0, 0);

  // The same bounds as Kubernetes, so that every valid pod annotation applies.
  public static final long MIN_BITS_PER_SECOND = 1_000;
  public static final long MAX_BITS_PER_SECOND = 1_000_000_000_000_000L;

  public boolean isLimited() {
    return ingressBitsPerSecond != 0 || egressBitsPerSecond != 0;
  }
}
