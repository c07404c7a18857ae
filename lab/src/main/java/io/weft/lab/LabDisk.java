package io.weft.lab;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.process.Subprocess;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/**
 * A loop-mounted ext4 on one agent's data directory. It can stall or lose unsynced writes without
 * affecting the machine (design/chaos.md).
 */
record LabDisk(Path directory) {
  /** The size of the disk image, which is a sparse file. */
  private static final String SIZE = "512M";

  /** Disables the early flushes that would hide a missing fsync (ext4(5)). */
  private static final String OPTIONS = "loop,noauto_da_alloc,commit=300,noinit_itable";

  /** From linux/fs.h and linux/ext4.h. */
  private static final long FIFREEZE = 0xc004_5877L;

  private static final long FITHAW = 0xc004_5878L;
  private static final long EXT4_IOC_SHUTDOWN = 0x8004_587dL;
  private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;

  private Path image() {
    return directory.resolveSibling("disk.img");
  }

  boolean exists() {
    return Files.exists(image()) && Files.exists(directory);
  }

  /** Formats and mounts the image. */
  void create() throws IOException {
    Files.createDirectory(directory);
    run("mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_journal_init", image().toString(), SIZE);
    mount();
    Files.delete(directory.resolve("lost+found"));
  }

  /** Discards unsynced writes, verifies that, and remounts. The disk must be unused. */
  void cutPower() throws IOException {
    thaw();
    Path witness = Files.writeString(directory.resolve("never-synced"), "lost");
    demand(EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH);
    unmount();
    // A newer mount namespace may still hold the old file system and its image.
    Path copy = directory.resolveSibling("disk.new");
    run("cp", "--sparse=always", image().toString(), copy.toString());
    Files.move(copy, image(), StandardCopyOption.ATOMIC_MOVE);
    mount();
    boolean kept = Files.exists(witness) && Files.size(witness) > 0;
    Files.deleteIfExists(witness);
    if (kept) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the power cut lost no data in "
              + directory
              + ": another process may have synced the disk");
    }
  }

  /** Blocks all writers uninterruptibly. */
  void freeze() throws IOException {
    thaw();
    demand(FIFREEZE, 0);
  }

  void thaw() throws IOException {
    int _ = ask(FITHAW, 0);
  }

  /** Unmounts the disk and releases its loop device. */
  void unmount() throws IOException {
    if (holds(directory)) {
      run("umount", "--lazy", directory.toString());
    }
  }

  private void mount() throws IOException {
    run("mount", "-t", "ext4", "-o", OPTIONS, image().toString(), directory.toString());
  }

  private void demand(long request, int argument) throws IOException {
    int result = ask(request, argument);
    if (result < 0) {
      throw new LibcException("ioctl of the disk at " + directory, -result);
    }
  }

  private int ask(long request, int argument) throws IOException {
    int fd = Descriptors.open(directory.toString(), Descriptors.O_RDONLY | Descriptors.O_CLOEXEC);
    try (Arena arena = Arena.ofConfined()) {
      // If it were not mounted, the ioctl would hit the machine's own file system.
      return holds(Path.of("/proc/self/fd/" + fd))
          ? Descriptors.tryIoctl(fd, request, arena.allocateFrom(ValueLayout.JAVA_INT, argument))
          : -Errno.ENODEV;
    } finally {
      Descriptors.close(fd);
    }
  }

  /** Whether a file is on a loop device backed by this image (makedev(3)). */
  private boolean holds(Path file) throws IOException {
    long device = (Long) Files.getAttribute(file, "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Path backing = Path.of("/sys/dev/block", major + ":" + minor, "loop", "backing_file");
    return Files.exists(backing)
        && Files.readString(backing).strip().equals(image().toRealPath().toString());
  }

  private static void run(String... command) {
    String said;
    try {
      Subprocess result = Subprocess.run(List.of(command), Duration.ofMinutes(2));
      said = result.output();
      if (result.exitCode() == 0) {
        return;
      }
    } catch (IOException e) {
      said = String.valueOf(e.getMessage());
    }
    throw new ApiException(
        ErrorKind.REFUSED,
        "--disks requires root, loop devices and the package e2fsprogs: "
            + said.strip().replace('\n', ' '));
  }
}
