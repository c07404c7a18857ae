package io.weft.vxlan.user;

/**
 * Performance settings. They do not affect the wire format, so hosts may differ.
 *
 * @param crypto an {@link io.weft.vxlan.esp.AeadProvider} ID, or {@value #FASTEST}
 * @param queues the number of threads; 0 derives it from the CPU count
 */
public record Tuning(String crypto, Offloads offloads, int queues) {
  /** Leaves the choice to {@link CryptoLadder}. */
  public static final String FASTEST = "auto";

  public static final Tuning DEFAULT = new Tuning(FASTEST, Offloads.ALL, 0);

  private static final int MAX_DEFAULT_QUEUES = 8;

  public Tuning {
    if (queues < 0) {
      throw new IllegalArgumentException("queues must be 0 or more, not " + queues);
    }
  }

  /** The number of queues. It defaults to half the CPUs, leaving the rest to applications. */
  int queuesOn(int processors) {
    return queues > 0 ? queues : Math.clamp(processors / 2, 1, MAX_DEFAULT_QUEUES);
  }

  /** The number of per-CPU SAs for the kernel driver. */
  public int sendersOn(int processors) {
    int senders = Math.min(processors, queues > 0 ? queues : MAX_DEFAULT_QUEUES);
    return senders > 1 ? senders : 0;
  }
}
