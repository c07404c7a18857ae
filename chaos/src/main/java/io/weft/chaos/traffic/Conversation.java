package io.weft.chaos.traffic;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.simulator.checker.traffic.FlowResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/** Numbered datagrams and a TCP stream between every pair of endpoints. */
public final class Conversation implements AutoCloseable {
  /** A participant: the endpoint of a host, and its network namespace as this machine sees it. */
  public record Party(String host, String address, Path namespace) {}

  private interface Step {
    void run() throws InterruptedException;
  }

  private final List<Flow.End> ends = new ArrayList<>();
  private final List<Flow> flows = new ArrayList<>();
  private final List<Ledger> ledgers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean over;

  /**
   * Starts the traffic between the parties.
   *
   * @param mark a text included in everything that they send
   * @param clockNanos the history's clock
   * @throws ApiException if a socket cannot be opened
   */
  public void begin(List<Party> parties, String mark, Pace pace, LongSupplier clockNanos) {
    for (Party party : parties) {
      ends.add(
          new Flow.End(
              party.host(),
              new AtomicReference<>(InetAddress.ofLiteral(party.address())),
              NetworkNamespace.open(party.namespace())));
    }
    ends.forEach(end -> end.namespace().run(Conversation::takePlainTcp));
    for (Flow.End from : ends) {
      for (Flow.End to : ends) {
        if (!from.host().equals(to.host())) {
          ledgers.add(new Ledger(from.host(), to.host(), mark, clockNanos));
          flows.add(new Flow(from, to, ledgers.getLast()));
        }
      }
    }
    for (Flow flow : flows) {
      try {
        flow.bind();
      } catch (IOException e) {
        throw new ApiException(
            ErrorKind.REFUSED, "endpoints cannot communicate: " + e.getMessage(), e);
      }
      repeat(() -> flow.stream(pace));
    }
    repeat(() -> {
      flows.forEach(Flow::exchange);
      Thread.sleep(pace.datagramMillis());
    });
  }

  /**
   * Selects Reno congestion control, which is always available. BBR infers a low bandwidth from a
   * segment that a fault delayed, and stalls long after the heal (design/chaos.md).
   */
  private static void takePlainTcp() {
    try {
      Files.writeString(Path.of("/proc/sys/net/ipv4/tcp_congestion_control"), "reno");
    } catch (IOException readOnly) {
      // The machine's choice stays: that may make a violation, and hides none.
    }
  }

  private void repeat(Step step) {
    Runnable loop =
        () -> {
          try {
            while (!over) {
              step.run();
            }
          } catch (InterruptedException e) {
            // It is over.
          }
        };
    threads.add(Thread.ofPlatform().name("chaos-traffic").daemon().start(loop));
  }

  /** A host's endpoint has this address from now on, in the same namespace. */
  public void moved(String host, String address) {
    ends.stream()
        .filter(end -> end.host().equals(host))
        .forEach(end -> end.address().set(InetAddress.ofLiteral(address)));
  }

  /** Whether every party has reached every other since this time, over both UDP and TCP. */
  public boolean allCarriedSince(long nanos) {
    return ledgers.stream().allMatch(ledger -> ledger.carriedSince(nanos));
  }

  /** The results of the traffic sent before this time; still available after closing. */
  public List<FlowResult> talks(long untilNanos) {
    return ledgers.stream().map(ledger -> ledger.talk(untilNanos)).toList();
  }

  /** Stops all traffic. Idempotent. */
  @Override
  public void close() {
    over = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
      for (Flow flow : flows) {
        flow.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ends.forEach(end -> end.namespace().close());
    ends.clear();
  }
}
