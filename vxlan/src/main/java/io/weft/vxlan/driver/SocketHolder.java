package io.weft.vxlan.driver;

import io.weft.linux.ffi.Children;
import io.weft.linux.ffi.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A process that does nothing but keep the {@link EncapsulationSocket} open: sleep(1), with the
 * socket as its standard input (docs/internals/data-plane.md). No file tells of it, so none can be
 * stale: it is known by its name and by that socket.
 */
record SocketHolder(int pid, UdpSocket socket) {
  /** Ends in "sleep" for programs that are many in one, as busybox is. install.sh knows it too. */
  private static final String NAME = "/weft-esp-port/sleep";

  private static final Path PROC = Path.of("/proc");
  private static final int SIGKILL = 9;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * Starts one for a bound socket of the calling thread's network namespace.
   *
   * @throws io.weft.linux.ffi.LibcException when it cannot be started
   */
  static SocketHolder start(int fd) {
    String link = link(PROC.resolve("self/fd/" + fd));
    UdpSocket socket =
        UdpSocket.all().stream().filter(s -> s.link().equals(link)).findFirst().orElseThrow();
    // By the installation in its name, uninstalling finds its own and no other's.
    String name = System.getProperty("weft.home", "") + NAME;
    List<String> arguments = List.of(name, Integer.toString(Integer.MAX_VALUE));
    SocketHolder holder = new SocketHolder(Children.spawn("sleep", arguments, fd), socket);
    // Its name shows a moment after its start, and without that nobody finds it.
    waitWhile(() -> holder.holds() && !hasTheName(PROC.resolve(Integer.toString(holder.pid))));
    return holder;
  }

  /** Those whose socket is in the calling thread's network namespace. */
  static List<SocketHolder> all() {
    List<SocketHolder> found = new ArrayList<>();
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
      // Anybody can take the name; nobody can make a socket as another user.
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

  /** Ends {@link #all}, and frees their ports. */
  static void endAll() {
    all().forEach(SocketHolder::end);
  }

  /** Whether it is still there; never true of another process that has got its number since. */
  boolean holds() {
    return link(PROC.resolve(pid + "/fd/0")).equals(socket.link());
  }

  /** Ends it, and waits a moment for the socket to go from the calling thread's namespace. */
  void end() {
    if (holds()) {
      int _ = Processes.tryKill(pid, SIGKILL);
    }
    waitWhile(() -> UdpSocket.all().contains(socket));
  }

  private static void waitWhile(BooleanSupplier condition) {
    long since = System.nanoTime();
    while (condition.getAsBoolean() && System.nanoTime() - since < PATIENCE_NANOS) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean hasTheName(Path process) {
    try {
      return Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1)
          .contains(NAME + '\0');
    } catch (IOException e) {
      return false; // Gone meanwhile.
    }
  }

  private static String link(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return ""; // Gone, or not ours to see.
    }
  }
}
