package io.weft.node.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks this process's privileges, which an agent started the same way would have. */
final class Permissions {
  /** Bits of the effective capabilities ({@code linux/capability.h}). */
  private static final int NET_ADMIN = 12;

  private static final int SYS_ADMIN = 21;
  private static final Path TUN = Path.of("/dev/net/tun");

  private final long effective = effective();

  private static long effective() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith("CapEff:"))
          .mapToLong(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
          .findFirst()
          .orElse(0);
    } catch (IOException e) {
      return 0;
    }
  }

  private boolean has(int capability) {
    return (effective >>> capability & 1) == 1;
  }

  boolean allowDevices() {
    return has(NET_ADMIN) && has(SYS_ADMIN);
  }

  Check capabilities() {
    List<String> missing = new ArrayList<>();
    if (!has(NET_ADMIN)) {
      missing.add("CAP_NET_ADMIN");
    }
    if (!has(SYS_ADMIN)) {
      missing.add("CAP_SYS_ADMIN");
    }
    return missing.isEmpty()
        ? Check.ok("capabilities", "CAP_NET_ADMIN and CAP_SYS_ADMIN are available")
        : Check.fail(
            "capabilities",
            String.join(" and ", missing) + " missing; skipped the checks that need them",
            "run this command and the agent as root or with these capabilities");
  }

  static Check tunnelDevice() {
    return Files.isReadable(TUN) && Files.isWritable(TUN)
        ? Check.ok("tun", TUN + " can be opened")
        : Check.fail(
            "tun",
            TUN + (Files.exists(TUN) ? " cannot be opened" : " is missing"),
            "modprobe tun; in a container, pass --device /dev/net/tun");
  }
}
