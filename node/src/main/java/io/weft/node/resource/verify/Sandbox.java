package io.weft.node.resource.verify;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A network namespace with its sockets and threads. Only this process's descriptors refer to it, so
 * it needs no mount, and the kernel destroys it and its interface if the agent dies.
 */
final class Sandbox implements AutoCloseable {
  static final String INTERFACE = "eth0";

  interface Job {
    void run() throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Sandbox.class);

  private final NetworkNamespace namespace = NetworkNamespace.createPrivate();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Set<NetworkChannel> sockets = ConcurrentHashMap.newKeySet();

  String path() {
    return "/proc/self/fd/" + namespace.fd();
  }

  int mtu() throws IOException {
    try (Kernel kernel = LinuxKernel.open(namespace)) {
      return kernel
          .link(INTERFACE)
          .orElseThrow(() -> new IOException("the interface is gone"))
          .mtu();
    }
  }

  DatagramChannel udp() throws IOException {
    return adopt(namespace.call(() -> DatagramChannel.open(StandardProtocolFamily.INET)));
  }

  SocketChannel tcp() throws IOException {
    return adopt(namespace.call(() -> SocketChannel.open(StandardProtocolFamily.INET)));
  }

  ServerSocketChannel listener() throws IOException {
    return adopt(namespace.call(() -> ServerSocketChannel.open(StandardProtocolFamily.INET)));
  }

  /** Closes the socket with the sandbox, if it is still open then. */
  <S extends NetworkChannel> S adopt(S socket) throws IOException {
    sockets.removeIf(other -> !other.isOpen());
    sockets.add(socket);
    if (socket instanceof SocketChannel) {
      // A closed socket that still retransmits would keep the namespace alive.
      socket.setOption(StandardSocketOptions.SO_LINGER, 0);
    }
    return socket;
  }

  void spawn(Job job) {
    threads.execute(() -> {
      try {
        job.run();
      } catch (IOException | RejectedExecutionException e) {
        LOG.trace("event=verify-socket-closed", e);
      }
    });
  }

  /** Interrupts the work after the timeout, which closes the socket that it waits on. */
  <T> T call(Callable<T> work, long timeoutMillis)
      throws ExecutionException, InterruptedException, TimeoutException {
    return threads.invokeAny(List.of(work), timeoutMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    threads.close();
    namespace.close();
    for (NetworkChannel socket : sockets) {
      socket.close();
    }
  }
}
