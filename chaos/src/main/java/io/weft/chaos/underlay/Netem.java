package io.weft.chaos.underlay;

import io.weft.chaos.cluster.HostNetwork;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.EnumSet;
import java.util.Set;

/**
 * Impairs a host's egress with tc-netem(8): 5% loss, 10% duplication, and 25% sent ahead of the
 * rest.
 *
 * @param millis the delay of the rest
 */
public record Netem(int millis) {
  /** An observable effect on a probe burst. */
  public enum Mark {
    LOSS,
    DUPLICATE,
    DELAY,
    REORDER
  }

  /**
   * Adds the netem qdisc to a host's interface.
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

  /** Removes the netem qdisc from a host, if present. Queued packets are lost. */
  public static void takeOff(HostNetwork host) {
    host.run("tc qdisc del dev eth0 root");
  }

  /** The effects seen in a burst that was observed for longer than the delay. */
  public Set<Mark> marks(ProbeBurst burst) {
    Set<Mark> marks = EnumSet.noneOf(Mark.class);
    if (!burst.isWhole()) {
      marks.add(Mark.LOSS);
    }
    if (burst.shows(Impairment.DUPLICATE, millis)) {
      marks.add(Mark.DUPLICATE);
    }
    if (burst.arrivals().stream().anyMatch(arrival -> arrival.millis() >= millis)) {
      marks.add(Mark.DELAY);
    }
    if (burst.shows(Impairment.REORDER, millis)) {
      marks.add(Mark.REORDER);
    }
    return marks;
  }
}
