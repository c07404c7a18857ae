package io.weft.raft.store;

import java.io.IOException;

/** Synced data is corrupt or missing. A server must not vote with what remains. */
public final class DamagedException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Corruption starting at a byte offset. */
  public DamagedException(Disk disk, String file, long at) {
    super(disk.describe(file) + " is damaged at byte " + at);
  }

  /** An inconsistency between files; {@code how} follows the file name in the message. */
  public DamagedException(Disk disk, String file, String how) {
    super(disk.describe(file) + " " + how);
  }
}
