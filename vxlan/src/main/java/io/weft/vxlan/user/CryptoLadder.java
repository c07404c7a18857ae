package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Chooses the implementation of AES-GCM: which library is faster depends on version and CPU. */
public final class CryptoLadder {
  /**
   * The bytes that a round encrypts, in one large call. With small packets, a cold JVM would
   * measure its own warm-up.
   */
  private static final int ROUND_BYTES = 65_000;

  private static final int ROUNDS = 100;

  /**
   * How much faster a later provider must be to win. Later providers need more calls per packet,
   * which a round hides (design/data-plane.md).
   */
  private static final double MIN_SPEEDUP = 1.5;

  private CryptoLadder() {}

  /**
   * Chooses a provider; empty if the requested one is unavailable.
   *
   * @param wanted see {@link Tuning#crypto}
   */
  public static Optional<AeadProvider> choose(String wanted) {
    List<AeadProvider> all = AeadProvider.available();
    if (!wanted.equals(Tuning.FASTEST)) {
      return all.stream().filter(provider -> provider.id().equals(wanted)).findFirst();
    }
    // Exclude the last one, the JDK's, which allocates per packet.
    List<AeadProvider> libraries = all.subList(0, all.size() - 1);
    return Optional.of(
        libraries.size() < 2 ? all.getFirst() : fastest(libraries, System::nanoTime));
  }

  /** Interleaves the providers and compares their best rounds, since noise only adds time. */
  static AeadProvider fastest(List<AeadProvider> providers, LongSupplier nanos) {
    List<OutboundSa> sas =
        providers.stream()
            .map(r -> new OutboundSa(1, new byte[4], r.create(new byte[32])))
            .toList();
    NativeBuffer payload = new NativeBuffer(ROUND_BYTES + Esp.BEHIND_BYTES);
    NativeBuffer packet = new NativeBuffer(Esp.sealedBytes(ROUND_BYTES));
    long[] bestNanos = new long[providers.size()];
    Arrays.fill(bestNanos, Long.MAX_VALUE);
    for (int round = 0; round < ROUNDS * providers.size(); round++) {
      int candidate = round % providers.size();
      long beganNanos = nanos.getAsLong();
      sas.get(candidate).seal(payload, 0, ROUND_BYTES, packet, 0);
      bestNanos[candidate] = Math.min(bestNanos[candidate], nanos.getAsLong() - beganNanos);
    }
    int best = 0;
    for (int candidate = 1; candidate < providers.size(); candidate++) {
      if (bestNanos[candidate] * MIN_SPEEDUP < bestNanos[best]) {
        best = candidate;
      }
    }
    return providers.get(best);
  }
}
