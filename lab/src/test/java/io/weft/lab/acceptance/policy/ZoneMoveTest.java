package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPort;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A network with a service and no policy changes zone, as a colliding VNI comes and goes. */
class ZoneMoveTest {
  private static final IpPort VIRTUAL = new IpPort(InetAddress.ofLiteral("10.32.9.9"), 80);
  private static final int TIMEOUT_MILLIS = 20_000;

  @AutoClose private final PolicyRig rig = new PolicyRig(UnaryOperator.identity());
  private final PolicyRig.Node host = rig.one;
  private final PolicyRig.Pod db = rig.attach(rig.two, Map.of());
  private final PolicyRig.Pod web = rig.attach(host, Map.of());

  @BeforeEach
  void balance() {
    List<Frontend> frontends =
        Stream.of(PortRange.Protocol.TCP, PortRange.Protocol.UDP)
            .map(protocol ->
                new Frontend(
                    "db",
                    protocol,
                    VIRTUAL,
                    List.of(),
                    List.of(),
                    false,
                    List.of(),
                    Frontend.Algorithm.ROUND_ROBIN,
                    List.of(new IpPort(db.ip(false), 80)),
                    Frontend.CatchUp.NONE,
                    false,
                    Frontend.Split.NONE,
                    Frontend.Limit.NONE))
            .toList();
    host.services =
        List.of(
            new ServiceNetwork(
                rig.network.vni(),
                List.of(IpPrefix.parse("10.32.0.0/16")),
                false,
                Map.of(),
                Map.of(db.ip(false), db.record().mac(), web.ip(false), web.record().mac()),
                frontends,
                Optional.empty()));
    displace(false);
  }

  @Test
  void aUdpFlowKeepsItsNatWhenTheZoneChangesAcrossARestart() throws IOException {
    try (DatagramSocket server = db.namespace().call(() -> new DatagramSocket(80));
        DatagramSocket client = web.namespace().call(DatagramSocket::new)) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      client.setSoTimeout(TIMEOUT_MILLIS);
      DatagramPacket packet = new DatagramPacket(new byte[1], 1, VIRTUAL.ip(), 80);
      client.send(packet);
      server.receive(packet);
      host.restart();
      displace(true);
      server.send(packet);
      client.receive(packet);
      assertThat(packet.getAddress()).isEqualTo(VIRTUAL.ip());
    }
    host.kernel.resync();
    rig.sync();
  }

  @Test
  @Tag("slow")
  void connectionsThatOpenDuringAMoveAreNotReset() throws Exception {
    try (ServerSocket server = db.namespace().call(() -> new ServerSocket(80))) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      for (int move = 0; move < 20; move++) {
        boolean displaced = move % 2 == 0;
        CompletableFuture<Void> moved = CompletableFuture.runAsync(() -> displace(displaced));
        try {
          web.namespace()
              .call(() -> {
                while (!moved.isDone()) {
                  greet(server);
                }
                return true;
              });
        } finally {
          moved.get();
        }
      }
    }
  }

  private static void greet(ServerSocket server) throws IOException {
    try (Socket client = new Socket(VIRTUAL.ip(), 80);
        Socket accepted = server.accept()) {
      client.setSoTimeout(TIMEOUT_MILLIS);
      LockSupport.parkNanos(200_000); // lets the rules switch in between
      accepted.getOutputStream().write(7);
      assertThat(client.getInputStream().read()).isEqualTo(7);
    }
  }

  private void displace(boolean displaced) {
    FilterNetwork own = host.plan(rig.pods).networks().getFirst();
    host.apply(
        new DesiredPolicy(
            0,
            displaced ? List.of(FilterNetwork.empty(own.vni() - 28_672), own) : List.of(own),
            false),
        true);
  }
}
