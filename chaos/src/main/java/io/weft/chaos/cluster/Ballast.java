package io.weft.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A file that takes all free blocks of a host's own file system.
 *
 * @param disk where that is mounted
 */
public record Ballast(Path disk) {
  private static final int BLOCK_BYTES = 4096;

  /** More than ext4 keeps back from fallocate(2) on a lab's disk. */
  private static final int MOST_BLOCKS = 16_384;

  /**
   * Puts it there, or takes it away.
   *
   * @throws ClusterException when the directory is no file system of its own, or room does not come
   *     back
   */
  public void set(boolean full) {
    Path file = disk.resolve("ballast");
    try {
      if (!full) {
        Files.deleteIfExists(file);
        if (!grows(file)) {
          throw new ClusterException("there is still no room in " + disk);
        }
        Files.delete(file);
        return;
      }
      // Were it not mounted, this would fill the machine's own.
      if (device(disk).equals(device(disk.resolve("..")))) {
        throw new ClusterException(disk + " is no file system of its own");
      }
      String all = Long.toString(Files.getFileStore(disk).getTotalSpace());
      int _ = ShortCommand.exitCode(List.of("fallocate", "-l", all, file.toString())); // it fails
      boolean _ = leavesNoRoom();
    } catch (IOException e) {
      throw new ClusterException("the room in " + disk + " cannot be changed: " + e, e);
    }
  }

  /** Takes what is free yet, or again; whether a block more is refused then. */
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
      return false;
    }
  }

  private static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }
}
