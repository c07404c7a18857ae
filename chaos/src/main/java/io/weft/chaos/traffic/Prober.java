package io.weft.chaos.traffic;

import io.weft.linux.netns.NetworkNamespace;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Sends probes from network namespaces. Each has a new socket, so that it is filtered, balanced and
 * routed as a new connection.
 */
public final class Prober implements AutoCloseable {
  /** A probe retransmits on its socket for this long. */
  public static final int TIMEOUT_MILLIS = 3_000;

  private static final int RESEND_MILLIS = 300;
  private static final int MAX_RESPONSE_BYTES = 512;
  private static final InetSocketAddress RESOLVER = new InetSocketAddress("127.0.0.11", 53);

  /** The outcome of a probe. */
  public enum Result {
    PASSED,
    /** A datagram arrived, but its reply did not. */
    ONE_WAY,
    FAILED
  }

  private final Map<Path, NetworkNamespace> namespaces = new ConcurrentHashMap<>();
  private final List<Responder> responders = new ArrayList<>();
  private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();
  private final AtomicLong ids = new AtomicLong();

  /** Starts a responder, which runs until it or this prober is closed. */
  public Responder listen(Path namespace, int port) {
    Responder responder = in(namespace, () -> new Responder(port));
    responders.add(responder);
    responder.start(inFlight::remove);
    return responder;
  }

  /** Opens a TCP connection. */
  public Result connect(Path namespace, InetSocketAddress to) {
    try (SocketChannel channel = in(namespace, SocketChannel::open)) {
      channel.socket().connect(to, TIMEOUT_MILLIS);
      return Result.PASSED;
    } catch (IOException _) {
      return Result.FAILED;
    }
  }

  /** Sends a datagram and waits for its echo. */
  public Result echo(Path namespace, InetSocketAddress to) {
    long id = ids.incrementAndGet();
    byte[] request = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    inFlight.add(id);
    boolean echoed = exchange(namespace, to, request, response -> Arrays.equals(response, request));
    if (inFlight.remove(id)) {
      return Result.FAILED;
    }
    return echoed ? Result.PASSED : Result.ONE_WAY;
  }

  /** Passes if the namespace's resolver returns this IPv4 address for the name. */
  public Result resolve(Path namespace, String name, String address) {
    ByteArrayOutputStream query = new ByteArrayOutputStream();
    query.writeBytes(new byte[] {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0}); // one recursive question
    for (String label : name.split("\\.", -1)) {
      query.write(label.length());
      query.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
    }
    query.writeBytes(new byte[] {0, 0, 1, 0, 1}); // the root, type A, class IN
    HexFormat hex = HexFormat.ofDelimiter(" ");
    String lengthAndData = "00 04 " + hex.formatHex(InetAddress.ofLiteral(address).getAddress());
    return exchange(
            namespace,
            RESOLVER,
            query.toByteArray(),
            response -> hex.formatHex(response).contains(lengthAndData))
        ? Result.PASSED
        : Result.FAILED;
  }

  private boolean exchange(
      Path namespace, InetSocketAddress to, byte[] request, Predicate<byte[]> expected) {
    try (DatagramSocket socket = in(namespace, DatagramSocket::new)) {
      socket.connect(to);
      socket.setSoTimeout(RESEND_MILLIS);
      DatagramPacket response =
          new DatagramPacket(new byte[MAX_RESPONSE_BYTES], MAX_RESPONSE_BYTES);
      for (int sent = 0; sent < TIMEOUT_MILLIS / RESEND_MILLIS; sent++) {
        socket.send(new DatagramPacket(request, request.length));
        try {
          socket.receive(response);
          return expected.test(Arrays.copyOf(response.getData(), response.getLength()));
        } catch (SocketTimeoutException _) {
          // Retransmit.
        }
      }
      return false;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Opens a socket in a namespace. A failure is an unchecked exception, so that it never looks like
   * a denied flow.
   */
  private <T> T in(Path namespace, Callable<T> open) {
    return namespaces.computeIfAbsent(namespace, NetworkNamespace::open).call(open);
  }

  @Override
  public void close() {
    responders.forEach(Responder::close);
    namespaces.values().forEach(NetworkNamespace::close);
  }
}
