package io.weft.chaos.underlay;

import io.weft.chaos.cluster.HostNetwork;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.EnumSet;
import java.util.Set;

/**
 * A bad wire by the kernel's own means (tc-netem(8)): of what a host sends 5 % are lost and 10 %
 * doubled; a quarter goes at once, and overtakes the rest.
 *
 * @param millis by how much that rest is late
 */
public record Netem(int millis) {
  /** What it does to a volley. */
  public enum Mark {
    LOSS,
    DUPLICATE,
    DELAY,
    REORDER
  }

  /**
   * Puts it on a host's wire.
   *
   * @throws ApiException when the kernel has no netem
   */
  public void putOn(HostNetwork host) {
    String habits = "delay %dms reorder 25%% loss 5%% duplicate 10%%".formatted(millis);
    if (!host.run("tc qdisc add dev eth0 root netem limit 16384 " + habits)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "netem is not available: install iproute2 and load sch_netem, or use"
              + " 'loss+duplicate+delay+reorder' instead");
    }
  }

  /** Takes it off a host's wire, if it is there; what it holds is lost. */
  public static void takeOff(HostNetwork host) {
    host.run("tc qdisc del dev eth0 root");
  }

  /** Those that a volley bears which was listened to for longer than the delay. */
  public Set<Mark> marks(Volley volley) {
    Set<Mark> marks = EnumSet.noneOf(Mark.class);
    if (!volley.isWhole()) {
      marks.add(Mark.LOSS);
    }
    if (volley.shows(Mischief.DUPLICATE, millis)) {
      marks.add(Mark.DUPLICATE);
    }
    if (volley.arrivals().stream().anyMatch(arrival -> arrival.millis() >= millis)) {
      marks.add(Mark.DELAY);
    }
    if (volley.shows(Mischief.REORDER, millis)) {
      marks.add(Mark.REORDER);
    }
    return marks;
  }
}
