package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.PingLoop;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.TunnelView;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Two real agents with the {@code kernel} driver and an endpoint each, for one class of cases. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KernelAgents {
  AcceptanceLab lab;
  NetworkView network;
  Attached first;
  Attached second;

  @BeforeAll
  void build() throws Exception {
    lab = AcceptanceLab.up(2);
    network = lab.createNetwork(1, "blue", "10.32.0.0/16");
    first = lab.attach(1, "blue", "first");
    second = lab.attach(2, "blue", "second");
    lab.untilAllPing(List.of(first, second));
  }

  @AfterAll
  void remove() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  TunnelView tunnel(int host) {
    return lab.client(host).tunnels().tunnels().getFirst();
  }

  void untilUp(int host, String driver) throws Exception {
    AcceptanceLab.until(
        "host " + host + "'s tunnel is up with the driver " + driver,
        () ->
            lab.client(host).tunnels().tunnels().stream()
                .anyMatch(t -> t.state().equals("up") && t.driver().equals(driver)));
  }

  /** Unlike a flood these count as lost what the endpoint could not even send. */
  void restartUnderPings(int host, Attached from, Attached to) throws Exception {
    try (NetworkNamespace endpoint = NetworkNamespace.open(from.netns());
        PingLoop pings = new PingLoop(endpoint, to.address())) {
      restart(host);
      PingLoop.Tally tally = pings.end();
      assertThat(tally.lost()).as(tally.toString()).isZero();
    }
  }

  private void restart(int host) throws Exception {
    int other = 3 - host;
    long old = tunnel(other).spiOut();
    lab.lab().kill(host);
    lab.lab().start(host);
    untilUp(host, "kernel");
    AcceptanceLab.until("its peer sends under a new key", () -> tunnel(other).spiOut() != old);
    untilUp(other, "kernel");
  }
}
