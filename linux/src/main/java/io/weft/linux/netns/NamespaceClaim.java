package io.weft.linux.netns;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An exclusive lock on a network namespace, so that two processes cannot fight over the same device
 * names. It is an abstract Unix socket (unix(7)): scoped to the network namespace, independent of
 * mounts, and released when the process exits.
 */
public final class NamespaceClaim implements AutoCloseable {
  /** The name that an agent holds. */
  public static final String AGENT = "weft-agent";

  private static final int AF_UNIX = 1;

  /**
   * The name's offset in struct sockaddr_un: after the family, and the NUL that makes a name
   * abstract.
   */
  private static final int NAME_OFFSET = 3;

  private final int fd;

  private NamespaceClaim(int fd) {
    this.fd = fd;
  }

  /**
   * Claims the calling thread's network namespace.
   *
   * @param name the lock's name; at most 107 ASCII characters
   * @return empty if it is already held
   * @throws LibcException on any other error
   */
  public static Optional<NamespaceClaim> take(String name) {
    int fd = Sockets.socket(AF_UNIX, Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
      MemorySegment address = arena.allocate(NAME_OFFSET + bytes.length, Short.BYTES);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(bytes, 0, address, JAVA_BYTE, NAME_OFFSET, bytes.length);
      int bound = Sockets.tryBind(fd, address);
      if (bound == 0) {
        return Optional.of(new NamespaceClaim(fd));
      }
      Descriptors.close(fd);
      if (bound == -Errno.EADDRINUSE) {
        return Optional.empty();
      }
      throw new LibcException("bind", -bound);
    }
  }

  /**
   * Whether a process holds the name. Unlike {@link #take}, this never makes another's claim fail.
   */
  public static boolean isHeld(String name) {
    try (Stream<String> sockets =
        Files.lines(Path.of("/proc/thread-self/net/unix"), StandardCharsets.ISO_8859_1)) {
      return sockets.anyMatch(line -> line.endsWith(" @" + name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
