package io.weft.node.dataplane;

import io.weft.overlay.tunnelhealth.ProbePacket;
import io.weft.vxlan.driver.ProbeLink;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** On-demand tunnel probes. They share the monitor's socket, and leave its statistics alone. */
public final class TunnelPinger {
  private static final class Echo {
    final CompletableFuture<OptionalDouble> rttMillis = new CompletableFuture<>();
    long sentNanos;
  }

  private final ProbeLink link;
  private final SecureRandom random = new SecureRandom();
  private final Queue<Runnable> unsent = new ConcurrentLinkedQueue<>();
  private final Map<Long, Echo> pending = new ConcurrentHashMap<>();

  TunnelPinger(ProbeLink link) {
    this.link = link;
  }

  /** Sends one probe and waits for its round-trip time in milliseconds; empty on timeout. */
  public OptionalDouble ping(InetAddress peer, int bytes, long timeoutMillis) {
    long number = random.nextLong();
    Echo echo = new Echo();
    pending.put(number, echo);
    unsent.add(() -> {
      echo.sentNanos = System.nanoTime();
      link.send(peer, ProbePacket.probe(number, bytes));
    });
    link.wake();
    try {
      return echo.rttMillis
          .completeOnTimeout(OptionalDouble.empty(), timeoutMillis, TimeUnit.MILLISECONDS)
          .join();
    } finally {
      pending.remove(number);
    }
  }

  /** Sends the queued probes. Runs on the monitor's thread. */
  void flush() {
    for (Runnable send = unsent.poll(); send != null; send = unsent.poll()) {
      send.run();
    }
  }

  /** Matches a received packet to a pending probe. Runs on the monitor's thread. */
  void received(byte[] bytes) {
    ProbePacket packet = ProbePacket.read(bytes);
    Echo echo = packet != null && packet.answer() ? pending.get(packet.number()) : null;
    if (echo != null) {
      echo.rttMillis.complete(OptionalDouble.of((System.nanoTime() - echo.sentNanos) / 1e6));
    }
  }
}
