package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.underlay.Mischief;
import io.weft.chaos.underlay.Shim;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
final class ShimTest {
  private static final int HELD = 20;
  private static final int DELAY_MILLIS = 60_000;
  private static final int PATIENCE_MILLIS = 60_000;

  /** A soak lost two datagrams as a shim was lifted: no replay window waits for ever. */
  @Test
  void whatItHoldsWhenItIsLiftedIsNotOvertaken() throws Exception {
    Needs.netns();
    Needs.iptables();
    try (NetworkNamespace host = NetworkNamespace.createPrivate()) {
      HostNetwork network =
          new HostNetwork("/proc/" + ProcessHandle.current().pid() + "/fd/" + host.fd());
      assertThat(network.run("ip link set lo name eth0 && ip link set eth0 up")).isTrue();
      try (DatagramSocket socket =
          host.call(() -> new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1")))) {
        Shim shim = new Shim(network, Mischief.DELAY, DELAY_MILLIS, new SplittableRandom(1));
        for (int number = 0; number < HELD; number++) {
          send(socket, number);
        }
        socket.setSoTimeout(100);
        assertThatThrownBy(() -> socket.receive(new DatagramPacket(new byte[1], 1)))
            .isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(PATIENCE_MILLIS);
        CompletableFuture<Void> lifted = CompletableFuture.runAsync(shim::close);
        for (int later = 0; later < 100 && !lifted.isDone(); later++) {
          send(socket, HELD);
          Thread.sleep(20);
        }
        lifted.join();
        send(socket, HELD);

        for (int number = 0; number <= HELD; number++) {
          DatagramPacket come = new DatagramPacket(new byte[1], 1);
          socket.receive(come);
          assertThat(come.getData()[0]).isEqualTo((byte) number);
        }
      }
    }
  }

  private static void send(DatagramSocket socket, int number) throws IOException {
    socket.send(new DatagramPacket(new byte[] {(byte) number}, 1, socket.getLocalSocketAddress()));
  }
}
