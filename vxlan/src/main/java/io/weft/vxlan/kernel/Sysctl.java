package io.weft.vxlan.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalInt;

/** A per-interface setting; the device may be {@code all} or {@code default}. */
public record Sysctl(boolean ipv6, String device, String name) {

  public static final String PROXY_DELAY = "proxy_delay";
  private static final String THRESHOLD = "gc_thresh";

  /** Threshold 1, 2 or 3 of a {@link NeighbourTable}. */
  public static Sysctl neighbourThreshold(boolean ipv6, int number) {
    return new Sysctl(ipv6, "default", THRESHOLD + number);
  }

  /** Reads the setting in the calling thread's network namespace; empty if it does not exist. */
  public OptionalInt read() {
    try {
      return OptionalInt.of(Integer.parseInt(Files.readAllLines(path()).getFirst()));
    } catch (NoSuchFileException _) {
      return OptionalInt.empty();
    } catch (IOException e) {
      throw new KernelException(KernelException.Kind.OTHER, "cannot read " + path(), e);
    }
  }

  void write(int value) {
    try {
      Files.writeString(path(), Integer.toString(value), StandardOpenOption.WRITE);
    } catch (NoSuchFileException _) {
      // The interface is gone, or does not have this address family.
    } catch (IOException e) {
      throw new KernelException(
          KernelException.Kind.NOT_PERMITTED,
          "cannot write " + path() + "; give the agent write access to /proc/sys/net",
          e);
    }
  }

  private Path path() {
    boolean neighbours = name.startsWith(THRESHOLD) || name.equals(PROXY_DELAY);
    String group = neighbours ? "neigh" : "conf";
    return Path.of("/proc/sys/net", ipv6 ? "ipv6" : "ipv4", group, device, name);
  }
}
