package io.weft.vxlan.gateway;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A per-interface switch in the calling thread's network namespace. */
public record Sysctl(boolean ipv6, String device, String name) {
  boolean exists() {
    return Files.exists(path());
  }

  boolean isOn() {
    try {
      return !Files.readAllLines(path()).getFirst().equals("0");
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path(), e);
    }
  }

  public void set(boolean on) {
    if (isOn() != on) {
      write(on ? 1 : 0);
    }
  }

  void write(int value) {
    try {
      Files.writeString(path(), Integer.toString(value), StandardOpenOption.WRITE);
    } catch (NoSuchFileException _) {
      // The interface is gone, or does not have this address family.
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write " + path() + "; give the agent write access to /proc/sys/net", e);
    }
  }

  private Path path() {
    return Path.of("/proc/sys/net", ipv6 ? "ipv6" : "ipv4", "conf", device, name);
  }
}
