package io.weft.node.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.ffi.Descriptors;
import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.LibcException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The disk of one host: an ext4 of its own in a file, so that it can stall, and lose what was not
 * synced, while no other file of this machine does (docs/internals/chaos.md).
 *
 * @param directory the agent's data directory, where it is mounted
 */
record LabDisk(Path directory) {
  /** The file takes only what is written. */
  private static final String SIZE = "512M";

  /** Nothing is saved early for those who forget to sync (ext4(5)). */
  private static final String OPTIONS = "loop,noauto_da_alloc,commit=300,noinit_itable";

  /** Of linux/fs.h and linux/ext4.h. */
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

  /** Makes it, empty, and mounts it. */
  void create() throws IOException {
    Files.createDirectory(directory);
    run("mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_journal_init", image().toString(), SIZE);
    mount();
    Files.delete(directory.resolve("lost+found"));
  }

  /**
   * Loses all that was not synced, and comes back as after a boot. Nobody may be using it.
   *
   * @throws ApiException when a write that was not synced is still there
   */
  void cutPower() throws IOException {
    thaw();
    Path witness = Files.writeString(directory.resolve("never-synced"), "lost");
    demand(EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH);
    unmount();
    // A mount namespace that was made meanwhile keeps the dead file system, and its file with it.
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

  /** Whoever writes to it waits from now on, and cannot even be killed. */
  void freeze() throws IOException {
    thaw();
    demand(FIFREEZE, 0);
  }

  /** Lets writes go on, if they waited. */
  void thaw() throws IOException {
    int _ = ask(FITHAW, 0);
  }

  /** The loop device goes with the mount. */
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
      // Were it not mounted, the request would strike this machine's own file system.
      return holds(Path.of("/proc/self/fd/" + fd))
          ? Descriptors.tryIoctl(fd, request, arena.allocateFrom(ValueLayout.JAVA_INT, argument))
          : -Errno.ENODEV;
    } finally {
      Descriptors.close(fd);
    }
  }

  /** Whether a file lies on a loop device with this disk's image behind it (makedev(3)). */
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
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() == 0) {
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
