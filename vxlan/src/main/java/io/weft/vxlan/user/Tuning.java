package io.weft.vxlan.user;

/**
 * How the encryptor does its work. Nothing of it shows on the wire, so hosts may differ.
 *
 * @param crypto the id of an {@link io.weft.vxlan.esp.AeadProvider}, or {@value #FASTEST}
 * @param queues how many threads share the peers; 0: by the number of processors
 */
public record Tuning(String crypto, Offloads offloads, int queues) {
  /** Leaves the choice to {@link CryptoLadder}. */
  public static final String FASTEST = "auto";

  public static final Tuning DEFAULT = new Tuning(FASTEST, Offloads.ALL, 0);

  private static final int MOST_QUEUES_BY_DEFAULT = 8;

  public Tuning {
    if (queues < 0) {
      throw new IllegalArgumentException("queues must be 0 or more, not " + queues);
    }
  }

  /** By default half of the processors: the others are for those who send and receive. */
  int queuesOn(int processors) {
    return queues > 0 ? queues : Math.clamp(processors / 2, 1, MOST_QUEUES_BY_DEFAULT);
  }

  /** How many of so many processors the kernel is to give associations of their own. */
  public int sendersOn(int processors) {
    int senders = Math.min(processors, queues > 0 ? queues : MOST_QUEUES_BY_DEFAULT);
    return senders > 1 ? senders : 0;
  }
}
