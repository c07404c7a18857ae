package io.weft.lab.acceptance;

import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Sends 200 HTTP requests a second, each on a new connection. They are POSTs, which proxies do not
 * retry, so that no failure stays hidden.
 */
final class SteadyLoad implements AutoCloseable {
  private static final long INTERVAL_NANOS = 5_000_000;
  private static final int THREADS = 16;
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final byte[] REQUEST =
      "POST / HTTP/1.1\r\nHost: shop\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** The distinct bodies of the successful responses. */
  final Set<String> bodies = ConcurrentHashMap.newKeySet();

  private final InetSocketAddress server;
  private final long startNanos = System.nanoTime();
  private final AtomicLong sent = new AtomicLong();
  private final List<Thread> threads;
  private volatile long endNanos;
  private volatile boolean closed;

  SteadyLoad(Path netns, String ip, int port) {
    server = new InetSocketAddress(InetAddress.ofLiteral(ip), port);
    threads =
        Stream.generate(() -> Thread.ofPlatform().daemon().start(() -> run(netns)))
            .limit(THREADS)
            .toList();
  }

  private void run(Path netns) {
    try (NetworkNamespace namespace = NetworkNamespace.open(netns)) {
      namespace.enterForGood();
    }
    while (!closed) {
      LockSupport.parkNanos(
          startNanos + sent.getAndIncrement() * INTERVAL_NANOS - System.nanoTime());
      try (Socket socket = new Socket(Proxy.NO_PROXY)) {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(server, TIMEOUT_MILLIS);
        socket.getOutputStream().write(REQUEST);
        String response =
            new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        if (!response.startsWith("HTTP/1.1 200 ")) {
          throw new IOException(response.lines().findFirst().orElse("no response"));
        }
        bodies.add(response.lines().toList().getLast());
      } catch (IOException e) {
        failures.add(LocalTime.now(ZoneOffset.UTC) + " " + e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    endNanos = System.nanoTime();
  }

  @Override
  public String toString() {
    return "port %d: %d requests in %d s, %d failed"
        .formatted(
            server.getPort(), sent.get(), (endNanos - startNanos) / 1_000_000_000, failures.size());
  }
}
