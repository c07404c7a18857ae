package io.weft.linux.netns;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.PollThread;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Relays each client of a Unix socket to an IPv4 TCP address in the client's own network namespace.
 * Linux creates the accepted socket in that namespace, so no process ID is involved. The sockets
 * are native, because Java's hide their descriptors.
 */
public final class NamespaceRelay implements AutoCloseable {
  private static final int BUFFER_BYTES = 16_384;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_NODELAY = 1;

  private final InetSocketAddress target;
  private final Function<NetworkNamespace, @Nullable Semaphore> permits;
  private final int listener;
  private final PollThread acceptor;

  /**
   * Listens on a path that does not exist yet.
   *
   * @param permits bounds a namespace's connections, which take a thread each; null refuses it
   */
  public NamespaceRelay(
      Path path,
      InetSocketAddress target,
      Function<NetworkNamespace, @Nullable Semaphore> permits) {
    this.target = target;
    this.permits = permits;
    listener = Sockets.listenUnix(path.toString());
    acceptor = new PollThread("weft-relay-accept", listener, this::accept);
  }

  private int accept() {
    int client = Sockets.tryAccept(listener);
    if (client >= 0 && !admit(client)) {
      Descriptors.close(client);
    } else if (client < 0 && client != -Errno.EAGAIN) {
      LockSupport.parkNanos(PAUSE_NANOS); // without free descriptors, the listener stays readable
    }
    return PollThread.FOREVER;
  }

  private boolean admit(int client) {
    try (NetworkNamespace namespace = NetworkNamespace.ofSocket(client)) {
      Semaphore free = permits.apply(namespace);
      // Only this thread takes permits.
      if (free == null || free.availablePermits() == 0) {
        return false;
      }
      int type = Sockets.SOCK_STREAM | Sockets.SOCK_CLOEXEC;
      int server = namespace.visit(() -> Sockets.socket(Sockets.AF_INET, type, 0));
      free.acquireUninterruptibly();
      Thread.ofPlatform().name("weft-relay").daemon().start(() -> relay(client, server, free));
      return true;
    } catch (LibcException _) {
      return false;
    }
  }

  private void relay(int client, int server, Semaphore free) {
    try (Arena arena = Arena.ofConfined()) {
      Sockets.setsockopt(server, IPPROTO_TCP, TCP_NODELAY, 1);
      Sockets.connect(server, SocketAddresses.encode(arena, target.getAddress(), target.getPort()));
      MemorySegment buffer = arena.allocate(BUFFER_BYTES);
      // Two of struct pollfd, on a little-endian machine.
      MemorySegment both =
          arena.allocateFrom(
              ValueLayout.JAVA_INT, client, Descriptors.POLLIN, server, Descriptors.POLLIN);
      while (copy(client, server, buffer) && copy(server, client, buffer)) {
        int _ = Descriptors.tryPoll(both, 2, PollThread.FOREVER);
      }
    } catch (LibcException _) {
      // The client sees its connection close, and retries.
    } finally {
      free.release();
      Descriptors.close(client);
      Descriptors.close(server);
    }
  }

  /** Passes on what has arrived, and returns whether both sides are still open. */
  private static boolean copy(int from, int to, MemorySegment buffer) {
    long read = Sockets.tryRecvfrom(from, buffer, BUFFER_BYTES, Sockets.MSG_DONTWAIT, null, null);
    return read == -Errno.EAGAIN
        || (read > 0 && Sockets.trySendto(to, buffer, read, Sockets.MSG_NOSIGNAL, null) == read);
  }

  /** Stops listening. Open connections last until one side closes. Call it once. */
  @Override
  public void close() {
    acceptor.close();
    Descriptors.close(listener);
  }
}
