package io.weft.chaos.workload;

import io.weft.chaos.traffic.Prober;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The expected result of one kind of probe between two changes.
 *
 * @param from the host that sends it
 * @param to the hosts of which one responds, or that own the name
 * @param after the change that makes it true; null if it holds from the first packet
 * @param until the change that ends it, if any
 */
record Expectation(
    Kind kind,
    String what,
    String from,
    List<String> to,
    @Nullable String after,
    @Nullable String until) {
  enum Kind {
    DENIED("INV-POL-1", false),
    ALLOWED("INV-POL-2", true),
    SERVED("INV-SVC-1", true),
    RESOLVED("INV-DNS-1", true),
    FORGOTTEN("INV-DNS-1", false),
    ROUTED("INV-RTE-1", true);

    final String invariant;
    final boolean passes;

    Kind(String invariant, boolean passes) {
      this.invariant = invariant;
      this.passes = passes;
    }

    boolean accepts(Prober.Result result) {
      return result == (passes ? Prober.Result.PASSED : Prober.Result.FAILED);
    }
  }

  String text() {
    return "%s, %s to %s".formatted(what, from, String.join(" or ", to));
  }
}
