package io.weft.linux.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class TcpSocketTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** Each request follows the handshake or a response at once, usually within a timer tick. */
  @Test
  void aServerOwesAResponseFromARequestUntilItsReply() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK);
        Socket client = new Socket(LOOPBACK, listener.getLocalPort());
        Socket server = listener.accept()) {
      for (int round = 0; round < 3; round++) {
        send(client, server);
        assertThat(find(server).owesResponse()).isTrue();
        send(server, client);
      }
      while (find(server).owesResponse() || find(server).silentMillis() < 50) {
        assertThat(Thread.interrupted()).as("timed out at %s", find(server)).isFalse();
        LockSupport.parkNanos(10_000_000);
      }
      assertThat(find(server))
          .returns(LOOPBACK, TcpSocket::peer)
          .returns(true, TcpSocket::established);
      assertThat(TcpSocket.all()).anyMatch(s -> s.listening() && s.port() == server.getLocalPort());
    }
  }

  private static void send(Socket from, Socket to) throws IOException {
    from.getOutputStream().write(1);
    assertThat(to.getInputStream().read()).isEqualTo(1);
  }

  private static TcpSocket find(Socket socket) {
    return TcpSocket.all().stream()
        .filter(s -> s.port() == socket.getLocalPort() && s.peerPort() == socket.getPort())
        .findFirst()
        .orElseThrow();
  }
}
