package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.underlay.Impairment;
import io.weft.chaos.underlay.Shim;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
final class ShimTest {
  private static final int HELD = 20;
  private static final int DELAY_MILLIS = 60_000;
  private static final int TIMEOUT_MILLIS = 60_000;

  @BeforeAll
  static void needs() {
    Needs.netns();
    Needs.iptables();
  }

  /** Held frames must leave first, or newer ones would push them out of the replay window. */
  @Test
  void removingTheShimDoesNotReorderQueuedFrames() throws Exception {
    inOrderWhenLifted(Impairment.DELAY, new SplittableRandom(1), () -> {});
  }

  /** The same holds for frames that the kernel has queued for a shim that is starved of CPU. */
  @Test
  void norIsWhatItHasNotYetTaken() throws Exception {
    CompletableFuture<Long> drawn = new CompletableFuture<>();
    // Its first draw keeps it waiting; this one doubles nothing.
    inOrderWhenLifted(Impairment.DUPLICATE, drawn::join, () -> drawn.complete(2L << 32));
  }

  @Test
  void oneThatCannotBeLiftedIsAnErrorOfTheRunAndTheOthersAreLifted() {
    try (NetworkNamespace one = NetworkNamespace.createPrivate();
        NetworkNamespace other = NetworkNamespace.createPrivate()) {
      List<HostNetwork> networks = List.of(network(one), network(other));
      List<Shim> shims =
          networks.stream()
              .map(n -> new Shim(n, Impairment.DELAY, 1, new SplittableRandom(1)))
              .toList();
      assertThat(networks.getFirst().run("iptables -w -t mangle -F")).isTrue();

      assertThatThrownBy(() -> Shim.closeAll(shims)).isInstanceOf(ClusterException.class);
      assertThat(networks.getLast().run("iptables -w -t mangle -S | grep -q NFQUEUE")).isFalse();
    }
  }

  private static HostNetwork network(NetworkNamespace host) {
    HostNetwork network =
        new HostNetwork("/proc/" + ProcessHandle.current().pid() + "/fd/" + host.fd());
    assertThat(network.run("ip link set lo name eth0 && ip link set eth0 up")).isTrue();
    return network;
  }

  /** Sends before, while and after a shim is lifted; {@code late} comes when some have been. */
  private static void inOrderWhenLifted(
      Impairment impairment, RandomGenerator random, Runnable late) throws Exception {
    try (NetworkNamespace host = NetworkNamespace.createPrivate()) {
      HostNetwork network = network(host);
      try (DatagramSocket socket =
          host.call(() -> new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1")))) {
        Shim shim = new Shim(network, impairment, DELAY_MILLIS, random);
        for (int number = 0; number < HELD; number++) {
          send(socket, number);
        }
        socket.setSoTimeout(100);
        assertThatThrownBy(() -> socket.receive(new DatagramPacket(new byte[1], 1)))
            .isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        CompletableFuture<Void> lifted = CompletableFuture.runAsync(shim::close);
        for (int later = 0; later < 100 && !lifted.isDone(); later++) {
          send(socket, HELD);
          Thread.sleep(20);
        }
        late.run();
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
