package io.weft.chaos.underlay;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Non-blocking sockets in a host's network namespace, independent of its agent. */
final class ProbeSockets implements AutoCloseable {
  private static final int BACKLOG = 1_024;

  private final NetworkNamespace namespace;
  private final DatagramChannel datagrams;
  private final ServerSocketChannel listener;
  private final List<SocketChannel> calls = new ArrayList<>();

  ProbeSockets(LiveCluster cluster, String host) throws IOException {
    InetSocketAddress own = new InetSocketAddress(InetAddress.ofLiteral(cluster.address(host)), 0);
    namespace = NetworkNamespace.open(Path.of(cluster.network(host).path()));
    datagrams = namespace.call(() -> DatagramChannel.open().bind(own));
    listener = namespace.call(() -> ServerSocketChannel.open().bind(own, BACKLOG));
    datagrams.configureBlocking(false);
  }

  /** Sends a number in a datagram. */
  void send(ProbeSockets to, int number) {
    try {
      datagrams.send(
          ByteBuffer.allocate(Integer.BYTES).putInt(0, number), to.datagrams.getLocalAddress());
    } catch (IOException e) {
      return; // lost in this host's firewall
    }
  }

  /** The numbers received since the last call, in order of arrival. */
  List<Integer> received() throws IOException {
    List<Integer> numbers = new ArrayList<>();
    ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES);
    while (datagrams.receive(buffer.clear()) != null) {
      numbers.add(buffer.getInt(0));
    }
    return numbers;
  }

  /** Starts a TCP connection, which is closed together with these sockets. */
  SocketChannel call(ProbeSockets to) throws IOException {
    SocketChannel call = namespace.call(() -> SocketChannel.open());
    calls.add(call);
    call.configureBlocking(false);
    call.connect(to.listener.getLocalAddress());
    return call;
  }

  /** Sleeps briefly, so that packets in flight can arrive. */
  static void linger() {
    LockSupport.parkNanos(2_000_000);
  }

  @Override
  public void close() throws IOException {
    try (namespace;
        datagrams;
        listener) {
      for (SocketChannel call : calls) {
        call.close();
      }
    }
  }
}
