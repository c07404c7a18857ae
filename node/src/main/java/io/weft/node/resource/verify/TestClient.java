package io.weft.node.resource.verify;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.resource.explain.DnsProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Sends the traffic of one {@link Task}. Each check describes its success, or throws. */
final class TestClient {
  private static final int SMALL_BYTES = 64;
  private static final int IP_UDP_HEADER_BYTES = 28;
  private static final int DENIED_CONNECTIONS = 3;
  private static final long DENIED_PAUSE_MILLIS = 40;
  private static final InetSocketAddress RESOLVER =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.11"), 53);
  private static final int DNS_BYTES = 512;

  private final Sandbox sandbox;
  private final Task task;
  private final InetAddress address;
  private volatile String awaited = "response";

  TestClient(Sandbox sandbox, Task task) {
    this.sandbox = sandbox;
    this.task = task;
    address = InetAddress.ofLiteral(task.address());
  }

  TaskResult run() throws InterruptedException {
    try {
      return TaskResult.passed(sandbox.call(this::check, task.waitMillis()));
    } catch (TimeoutException _) {
      return TaskResult.retry("no " + awaited);
    } catch (ExecutionException e) {
      String cause = TaskResult.causeOf(e);
      return TaskResult.retry(
          e.getCause() instanceof SocketException ? "no %s (%s)".formatted(awaited, cause) : cause);
    }
  }

  private String check() throws IOException, InterruptedException {
    return switch (task.kind()) {
      case SMALL -> echo(SMALL_BYTES);
      case FULL_SIZE -> echo(sandbox.mtu());
      case TRANSFER -> fetch(TestServer.GUARDED_PORT);
      case CONNECT, HAIRPIN -> fetch(TestServer.OPEN_PORT);
      case RESOLVE -> resolve();
      case DENIED -> denied(DENIED_CONNECTIONS);
      case HELLO, ATTACH, STATUS, DETACH ->
          throw new IllegalArgumentException(task.kind() + " sends no traffic");
    };
  }

  private String echo(int packetBytes) throws IOException {
    awaited = "echo of a %d-byte packet from %s".formatted(packetBytes, task.address());
    byte[] payload = TestServer.pattern(packetBytes - IP_UDP_HEADER_BYTES);
    var server = new InetSocketAddress(address, TestServer.OPEN_PORT);
    if (!exchange(server, ByteBuffer.wrap(payload), packetBytes).equals(ByteBuffer.wrap(payload))) {
      throw new IOException("the " + awaited + " was corrupted");
    }
    return awaited;
  }

  private ByteBuffer exchange(InetSocketAddress server, ByteBuffer request, int maxBytes)
      throws IOException {
    try (DatagramChannel socket = sandbox.udp()) {
      socket.connect(server).write(request);
      ByteBuffer response = ByteBuffer.allocate(maxBytes);
      socket.read(response);
      return response.flip();
    }
  }

  private String fetch(int port) throws IOException {
    String server = task.address() + ":" + port;
    byte[] expected = TestServer.response(task.name(), port);
    try (SocketChannel socket = sandbox.tcp()) {
      awaited = "connection to " + server;
      socket.connect(new InetSocketAddress(address, port));
      awaited = "complete response from " + server;
      if (!Arrays.equals(Channels.newInputStream(socket).readNBytes(expected.length), expected)) {
        throw new IOException(
            "the response from %s was corrupted or came from another endpoint".formatted(server));
      }
      return "%d bytes from %s".formatted(expected.length, server);
    }
  }

  /**
   * Checks that policy denies connections. Silence alone proves nothing. Each denied connection
   * must stay unanswered while allowed ones, opened after it between the same endpoints, complete.
   */
  private String denied(int connections) throws IOException, InterruptedException {
    String server = task.address() + ":" + TestServer.GUARDED_PORT;
    fetch(TestServer.OPEN_PORT);
    if (connections > 0) {
      try (SocketChannel socket = sandbox.tcp()) {
        socket.configureBlocking(false);
        socket.connect(new InetSocketAddress(address, TestServer.GUARDED_PORT));
        Thread.sleep(DENIED_PAUSE_MILLIS);
        denied(connections - 1);
        awaited = "drop of the connection to " + server;
        if (socket.finishConnect()) {
          throw new IOException("connected to " + server + ", which the policy denies");
        }
      }
    }
    return "%s is blocked while port %d responds".formatted(server, TestServer.OPEN_PORT);
  }

  /** An A query (RFC 1035, section 4.1). Names under "weft" are never forwarded. */
  private String resolve() throws IOException {
    awaited = "response from the resolver";
    String name = task.name() + "." + task.network() + ".weft";
    ByteBuffer response = exchange(RESOLVER, DnsProbe.query(name, DnsRecordType.A), DNS_BYTES);
    int answers = response.getShort(6);
    if (answers != 1) {
      throw new IOException(
          "the resolver returned %s and %d addresses for %s"
              .formatted(DnsResponseCode.valueOf(response.get(3) & 0xf), answers, task.name()));
    }
    if (!response
        .position(response.limit() - Integer.BYTES)
        .equals(ByteBuffer.wrap(address.getAddress()))) {
      throw new IOException(
          "%s resolves to an address other than %s".formatted(task.name(), task.address()));
    }
    return task.name() + " is " + task.address();
  }
}
