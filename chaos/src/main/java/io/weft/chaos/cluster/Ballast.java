package io.weft.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A file that uses all free blocks of a host's dedicated file system.
 *
 * @param disk the file system's mount point
 */
public record Ballast(Path disk) {
  private static final int BLOCK_BYTES = 4096;

  /**
   * The most blocks to append after fallocate(2): more than ext4 withholds from that call on a
   * lab's disk.
   */
  private static final int MOST_BLOCKS = 16_384;

  /** Java reports ENOSPC only as the C library's message, which the launcher keeps in English. */
  private static final String NO_SPACE = "No space left on device";

  /**
   * Creates or removes the ballast file.
   *
   * @throws ClusterException if the directory is not a separate file system, the space is not
   *     freed, or a write fails for a reason other than ENOSPC
   */
  public void set(boolean full) {
    Path file = disk.resolve("ballast");
    try {
      if (!full) {
        Files.deleteIfExists(file);
        if (!grows(file)) {
          throw new ClusterException("there is still no free space in " + disk);
        }
        Files.delete(file);
        return;
      }
      // Were it not mounted, this would fill the machine's own.
      if (device(disk).equals(device(disk.resolve("..")))) {
        throw new ClusterException(disk + " is not a separate file system");
      }
      String all = Long.toString(Files.getFileStore(disk).getTotalSpace());
      int _ = ShortCommand.exitCode(List.of("fallocate", "-l", all, file.toString())); // it fails
      boolean _ = leavesNoRoom();
    } catch (IOException e) {
      throw new ClusterException("cannot change the free space in " + disk + ": " + e, e);
    }
  }

  /**
   * Fills any remaining space, and returns whether writing one more block then fails.
   *
   * @throws ClusterException if a write fails for a reason other than ENOSPC, since a broken disk
   *     must not count as full
   */
  public boolean leavesNoRoom() {
    Path file = disk.resolve("ballast");
    for (int i = 0; i < MOST_BLOCKS; i++) {
      if (!grows(file)) {
        return true;
      }
    }
    return false;
  }

  private static boolean grows(Path file) {
    try {
      Files.write(
          file, new byte[BLOCK_BYTES], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      return true;
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).endsWith(NO_SPACE)) {
        return false;
      }
      throw new ClusterException(
          "cannot write " + file + ", for a reason other than a full disk: " + e, e);
    }
  }

  private static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }
}
