package io.weft.overlay.agent.control;

import io.weft.gossip.PeerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a data directory is in use. Both fingerprints change when the directory is copied.
 *
 * @param machine identifies the directory on its hardware
 * @param boot identifies the directory under the running kernel
 * @param address the advertised address; null before the first start
 */
public record Placement(String machine, String boot, @Nullable PeerAddress address) {

  /** The placement of a directory that was last used by a build that recorded none. */
  public static final Placement UNKNOWN = new Placement("", "", null);

  public boolean sameDisk(Placement other) {
    return machine.equals(other.machine) || boot.equals(other.boot);
  }
}
