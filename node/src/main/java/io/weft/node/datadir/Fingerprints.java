package io.weft.node.datadir;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Placement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells a data directory from its copies, on this machine and on others. */
final class Fingerprints {
  private static final Path INTERFACES = Path.of("/sys/class/net");

  private Fingerprints() {}

  /**
   * Fingerprints a data directory. The directory must be locked: the lock file is never rewritten,
   * so its inode is stable.
   */
  static Placement of(Path dataDir, @Nullable PeerAddress address) throws IOException {
    Map<String, Object> file =
        Files.readAttributes(dataDir.resolve(DirectoryLock.FILE), "unix:ino,dev,creationTime");
    String directory = file.get("ino") + " " + file.get("creationTime");
    return new Placement(
        digest(directory, read(Path.of("/etc/machine-id")), hardware()),
        digest(
            directory,
            String.valueOf(file.get("dev")),
            read(Path.of("/proc/sys/kernel/random/boot_id"))),
        address);
  }

  /**
   * Identifies the machine by its firmware IDs, or else by its permanent MAC addresses. Unlike the
   * machine ID, these are not copied with a disk image.
   */
  private static String hardware() throws IOException {
    String firmware =
        read(Path.of("/sys/class/dmi/id/product_uuid"))
            + read(Path.of("/sys/firmware/devicetree/base/serial-number"));
    if (!firmware.isEmpty() || !Files.isReadable(INTERFACES)) {
      return firmware;
    }
    try (Stream<Path> interfaces = Files.list(INTERFACES)) {
      return interfaces
          .filter(nic ->
              Files.exists(nic.resolve("device"))
                  && read(nic.resolve("addr_assign_type")).equals("0"))
          .map(nic -> read(nic.resolve("address")))
          .sorted()
          .collect(Collectors.joining(" "));
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    } catch (IOException e) {
      return ""; // not every machine has each of them
    }
  }

  private static String digest(String... parts) {
    return UUID.nameUUIDFromBytes(String.join("\n", parts).getBytes(StandardCharsets.UTF_8))
        .toString();
  }
}
