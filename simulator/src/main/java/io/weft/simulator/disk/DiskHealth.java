package io.weft.simulator.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A disk's active faults, which may overlap, and the errors that they cause. */
public final class DiskHealth {
  private static final String ENOSPC = "No space left on device";
  public static final String EIO = "Input/output error";

  private final List<DiskFault> active = new ArrayList<>();
  private final RandomGenerator random;

  /** Linux reports a write that fails halfway as a short write, and fails the next one. */
  private boolean nextWriteIsShort;

  public DiskHealth(RandomGenerator random) {
    this.random = random;
  }

  /** Begins or ends one fault. */
  public void set(DiskFault fault, boolean on) {
    if (on) {
      nextWriteIsShort |= fault != DiskFault.SYNCS;
      active.add(fault);
    } else {
      active.remove(fault);
    }
  }

  /** Decides whether the application sees its last sync fail before the host crashes. */
  public boolean failsBeforeCrash() {
    return random.nextBoolean();
  }

  /** Throws unless the disk accepts a change, which may need space. */
  void checkChange(boolean allocates) throws IOException {
    if (active.contains(DiskFault.WRITES)) {
      throw new IOException(EIO);
    }
    if (allocates && active.contains(DiskFault.FULL)) {
      throw new IOException(ENOSPC);
    }
  }

  /** Returns how many bytes of a write succeed, or throws if none do. */
  int writable(int bytes, boolean grows) throws IOException {
    try {
      if (bytes > 0) {
        checkChange(grows);
      }
      return bytes;
    } catch (IOException e) {
      int written = nextWriteIsShort ? random.nextInt(bytes) : 0;
      nextWriteIsShort = false;
      if (written == 0) {
        throw e;
      }
      return written;
    }
  }

  /** Throws if a sync of this file fails, which loses some of its unsynced writes. */
  void checkSync(Inode inode) throws IOException {
    if (active.contains(DiskFault.SYNCS)) {
      inode.failSync(random);
      throw new IOException(EIO);
    }
  }
}
