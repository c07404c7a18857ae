package io.weft.raft;

import java.util.Random;

/** A Random for Atomix's roles, seeded from the engine's runtime. */
public final class RuntimeRandom extends Random {
  private static final long serialVersionUID = 1L;

  /** Called by rewritten Atomix code in place of {@code new Random()}. */
  public RuntimeRandom() {
    super(RaftRuntime.current().random().nextLong());
  }
}
