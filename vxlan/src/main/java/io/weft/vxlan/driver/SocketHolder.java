package io.weft.vxlan.driver;

import io.weft.linux.ffi.Children;
import io.weft.linux.ffi.Processes;
import io.weft.linux.process.ProcessArguments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A helper process that only keeps the bound {@link EncapsulationSocket} open: sleep(1), with the
 * socket as its standard input (design/data-plane.md). There is no PID file, so none can be stale:
 * the process is identified by its command line and that socket.
 */
record SocketHolder(int pid, UdpSocket socket) {
  /**
   * The holder's process name. Ends in "sleep" for multi-call binaries such as BusyBox. install.sh
   * also matches it.
   */
  private static final String NAME = "/weft-esp-port/sleep";

  private static final Path PROC = Path.of("/proc");
  private static final int SIGKILL = 9;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * Starts a holder for a bound socket in the calling thread's network namespace.
   *
   * @throws io.weft.linux.ffi.LibcException if the process cannot be started
   */
  static SocketHolder start(int fd) {
    String link = link(PROC.resolve("self/fd/" + fd));
    UdpSocket socket =
        UdpSocket.all().stream().filter(s -> s.link().equals(link)).findFirst().orElseThrow();
    // The installation path in argv[0] lets an uninstall find only its own holders.
    String name = System.getProperty("weft.home", "") + NAME;
    List<String> arguments = List.of(name, Integer.toString(Integer.MAX_VALUE));
    SocketHolder holder = new SocketHolder(Children.spawn("sleep", arguments, fd), socket);
    // The command line appears in /proc shortly after the spawn, and all() depends on it.
    waitWhile(() -> holder.holds() && !hasTheName(PROC.resolve(Integer.toString(holder.pid))));
    return holder;
  }

  /** Lists the holders whose socket is in the calling thread's network namespace. */
  static List<SocketHolder> all() {
    List<SocketHolder> found = new ArrayList<>();
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
      // Any user can spoof the process name, but not the socket's UID.
      int user = (Integer) Files.getAttribute(PROC.resolve("self"), "unix:uid");
      List<UdpSocket> own = UdpSocket.all().stream().filter(s -> s.uid() == user).toList();
      if (own.isEmpty()) {
        return found;
      }
      for (Path process : processes) {
        String input = link(process.resolve("fd/0"));
        for (UdpSocket socket : own) {
          if (socket.link().equals(input) && hasTheName(process)) {
            found.add(new SocketHolder(Integer.parseInt(process.toFile().getName()), socket));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + PROC, e);
    }
    return found;
  }

  /** Kills {@link #all} holders, which frees their ports. */
  static void endAll() {
    all().forEach(SocketHolder::end);
  }

  /** Whether the process still holds the socket; false if its PID has been reused. */
  boolean holds() {
    return link(PROC.resolve(pid + "/fd/0")).equals(socket.link());
  }

  /** Kills the process, and waits up to 2 s for the socket to close in this thread's namespace. */
  void end() {
    if (holds()) {
      int _ = Processes.tryKill(pid, SIGKILL);
    }
    waitWhile(() -> UdpSocket.all().contains(socket));
  }

  private static void waitWhile(BooleanSupplier condition) {
    long since = System.nanoTime();
    while (condition.getAsBoolean() && System.nanoTime() - since < TIMEOUT_NANOS) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean hasTheName(Path process) {
    try {
      return ProcessArguments.of(process).stream().anyMatch(word -> word.endsWith(NAME));
    } catch (IOException e) {
      return false; // The process has exited.
    }
  }

  private static String link(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return ""; // The process has exited, or access is denied.
    }
  }
}
