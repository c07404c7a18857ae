package io.weft.vxlan.detached;

import java.util.List;

/** How the JVMs of agent and encryptor compile (decision 0059). The launcher says the same. */
public final class Compilers {
  /**
   * Twenty times HotSpot's thresholds for its optimising compiler. A stream of packets or writes
   * passes them within seconds; a start, which that compiler would make half as dear again, does
   * not.
   */
  public static final List<String> FLAGS =
      List.of(
          "-XX:Tier4InvocationThreshold=100000",
          "-XX:Tier4MinInvocationThreshold=12000",
          "-XX:Tier4CompileThreshold=300000",
          "-XX:Tier4BackEdgeThreshold=800000");

  private Compilers() {}
}
