package io.weft.simulator.disk;

/** A way in which a host's disk fails. */
public enum DiskFault {
  /** Creating or growing a file fails with ENOSPC. */
  FULL("fullDisk"),
  /** Every change fails with EIO. */
  WRITES("failWrites"),
  /** Every sync fails with EIO. */
  SYNCS("failSyncs");

  private final String key;

  DiskFault(String key) {
    this.key = key;
  }

  /** The name in reports. */
  public String key() {
    return key;
  }
}
