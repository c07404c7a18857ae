package io.weft.node.doctor;

import io.weft.linux.ffi.Clocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks kernel settings. */
final class Kernel {
  private static final Path SETTINGS = Path.of("/proc/sys");
  private static final String ON = "1";

  private Kernel() {}

  /** Whether a sysctl exists and has this value. */
  static boolean is(String setting, String value) {
    try {
      return Files.readString(SETTINGS.resolve(setting)).strip().equals(value);
    } catch (IOException e) {
      return false;
    }
  }

  static List<Check> examine() {
    return List.of(forwarding(), clock());
  }

  private static Check forwarding() {
    return is("net/ipv4/ip_forward", ON)
        ? Check.ok("ip_forward", "on")
        : Check.warn(
            "ip_forward",
            "off: endpoints cannot reach anything outside their network",
            "sysctl -w net.ipv4.ip_forward=1, if endpoints need external access through this host");
  }

  private static Check clock() {
    return Clocks.isSynchronised()
        ? Check.ok("clock", "synchronized")
        : Check.warn(
            "clock",
            "not synchronized (no NTP service)",
            "run chrony or systemd-timesyncd: certificate and token expiry depend on the clock");
  }
}
