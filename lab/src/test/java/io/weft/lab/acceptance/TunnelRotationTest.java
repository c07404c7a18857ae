package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.FrameTap;
import io.weft.lab.PingLoop;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tunnel keys are rotated again and again while the tunnel is full, and no frame is lost by it
 * (INV-SEC-3), nor is a nonce used twice (INV-SEC-2). {@code -Dweft.rotations=1000} does it longer.
 */
@Tag("netns")
@Tag("ci")
final class TunnelRotationTest {
  private static final int ROTATIONS = Integer.getInteger("weft.rotations", 25);
  private static final int ADMIN_PORT = 7941;
  private static final String DROPS = "weft_tunnel_drops_total{cause=\"";

  /** No loss of a container's frame, or one that a full queue explains. */
  private static final List<String> NOT_OF_KEYS =
      List.of("not_overlay", "keepalive", "dummy", "send_failed", "tap_failed");

  private static AcceptanceLab lab;
  private static Attached first;
  private static Attached second;

  @BeforeAll
  static void build() throws Exception {
    lab = AcceptanceLab.up(2);
    lab.createNetwork(1, "blue", "10.32.0.0/16");
    first = lab.attach(1, "blue", "first");
    second = lab.attach(2, "blue", "second");
    lab.untilAllPing(List.of(first, second));
  }

  @AfterAll
  static void remove() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  /** A rotation is done when frames go under the new key of each direction. */
  private static void untilKeysAreUsed(EspNonces seen, int keys) throws Exception {
    AcceptanceLab.until("frames go under key " + keys, () -> seen.keys() >= keys);
  }

  private static Map<String, Long> drops(int host) throws IOException {
    TreeMap<String, Long> drops = new TreeMap<>();
    try (NetworkNamespace namespace = lab.hostNamespace(host);
        Socket socket =
            namespace.call(() -> new Socket(InetAddress.getLoopbackAddress(), ADMIN_PORT))) {
      OutputStream out = socket.getOutputStream();
      out.write(
          "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
              .getBytes(StandardCharsets.US_ASCII));
      InputStream in = socket.getInputStream();
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
        if (line.startsWith(DROPS)) {
          String cause = line.substring(DROPS.length(), line.indexOf('"', DROPS.length()));
          drops.put(
              cause, (long) Double.parseDouble(line.substring(line.indexOf(' ') + 1).strip()));
        }
      }
    }
    assertThat(drops).isNotEmpty();
    drops.keySet().removeAll(NOT_OF_KEYS);
    return drops;
  }

  @Test
  void rotationsUnderFullTrafficLoseNothingAndUseNoNonceTwice() throws Exception {
    List<Map<String, Long>> before = List.of(drops(1), drops(2));
    EspNonces nonces = new EspNonces();
    PingLoop.Tally pings;
    try (NetworkNamespace wire = lab.wire();
        FrameTap _ = new FrameTap(wire, nonces);
        PingLoop loop = new PingLoop(NetworkNamespace.open(first.netns()), second.address());
        Bulk there = new Bulk(first, second);
        Bulk back = new Bulk(second, first)) {
      AcceptanceLab.until("bytes flow", () -> there.received() > 0 && back.received() > 0);
      untilKeysAreUsed(nonces, 2);
      Outcome done = lab.weft(1, "keys", "rotate", "--tunnels");
      assertThat(done.code()).as(done.err()).isZero();
      assertThat(done.out()).isEqualTo("tunnel keys that are new: 1\n");
      untilKeysAreUsed(nonces, 4);
      for (int i = 1; i < ROTATIONS; i++) {
        var _ = lab.client(1 + i % 2).rotateTunnelKeys();
        untilKeysAreUsed(nonces, 4 + 2 * i);
      }
      pings = loop.end();
      assertThat(there.fault()).isNull();
      assertThat(back.fault()).isNull();
      System.out.printf(
          "%d rotations, %d MB and %d MB, %d ESP packets under %d SPIs, %d repeated, %s%n",
          ROTATIONS,
          there.received() >> 20,
          back.received() >> 20,
          nonces.packets(),
          nonces.keys(),
          nonces.repeated(),
          pings);
    }
    assertThat(List.of(drops(1), drops(2))).isEqualTo(before);
    assertThat(nonces.repeated()).isZero();
    assertThat(pings.lost()).isZero();
  }
}
