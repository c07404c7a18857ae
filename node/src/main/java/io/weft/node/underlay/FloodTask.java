package io.weft.node.underlay;

import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.weft.hostnet.gateway.HostIsolation;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.overlay.agent.control.Problem;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Warns for a minute after the flood limit has dropped a frame. */
final class FloodTask implements HostTask {
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int floodLimit;
  private long drops = read();
  private long warnUntilNanos = System.nanoTime();

  FloodTask(int floodLimit) {
    this.floodLimit = floodLimit;
  }

  @Override
  public List<Problem> run(Snapshot state) {
    long total = read();
    if (total > drops) {
      warnUntilNanos = System.nanoTime() + WARNING_NANOS;
    }
    drops = total;
    return System.nanoTime() - warnUntilNanos < 0
        ? List.of(
            Problem.warn(
                "flood-limited",
                "an endpoint floods more than %d frames per second, and the excess is dropped"
                    .formatted(floodLimit),
                "raise floodLimit if this much broadcast or multicast is intended"))
        : List.of();
  }

  private static long read() {
    try {
      return HostIsolation.floodDrops();
    } catch (LibcException | NetlinkException _) {
      return 0; // reported as host-not-isolated
    }
  }
}
