package io.weft.vxlan.user;

import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.OutboundSa;
import io.weft.vxlan.ffi.NativeBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Chooses the implementation of AES-GCM: which library is faster depends on version and CPU. */
public final class CryptoLadder {
  private static final int PAYLOAD_BYTES = 1438;
  private static final int ROUNDS = 100;
  private static final int PACKETS_A_ROUND = 32;

  private CryptoLadder() {}

  /**
   * The implementation to use; empty when this machine has not the one that is asked for.
   *
   * @param wanted as {@link Tuning#crypto}
   */
  public static Optional<AeadProvider> choose(String wanted) {
    List<AeadProvider> all = AeadProvider.available();
    if (!wanted.equals(Tuning.FASTEST)) {
      return all.stream().filter(provider -> provider.id().equals(wanted)).findFirst();
    }
    // The JDK's, which is last, does not compete: it makes objects for each packet.
    List<AeadProvider> libraries = all.subList(0, all.size() - 1);
    return Optional.of(
        libraries.size() < 2 ? all.getFirst() : fastest(libraries, System::nanoTime));
  }

  /** They seal in turn and the best round wins: whatever disturbs a round only makes it longer. */
  static AeadProvider fastest(List<AeadProvider> rivals, LongSupplier nanos) {
    List<OutboundSa> sas =
        rivals.stream().map(r -> new OutboundSa(1, new byte[4], r.create(new byte[32]))).toList();
    AeadProvider best = rivals.getFirst();
    long bestNanos = Long.MAX_VALUE;
    NativeBuffer payload = new NativeBuffer(PAYLOAD_BYTES + Esp.BEHIND_BYTES);
    NativeBuffer packet = new NativeBuffer(Esp.sealedBytes(PAYLOAD_BYTES));
    for (int round = 0; round < ROUNDS * rivals.size(); round++) {
      int rival = round % rivals.size();
      long beganNanos = nanos.getAsLong();
      for (int i = 0; i < PACKETS_A_ROUND; i++) {
        sas.get(rival).seal(payload, 0, PAYLOAD_BYTES, packet, 0);
      }
      long tookNanos = nanos.getAsLong() - beganNanos;
      if (tookNanos < bestNanos) {
        bestNanos = tookNanos;
        best = rivals.get(rival);
      }
    }
    return best;
  }
}
