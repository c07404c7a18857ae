package io.weft.lab.demo;

import io.weft.lab.Lab;
import io.weft.lab.Partition;
import io.weft.lab.PingLoop;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MemberView;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** The demo steps that partition the last host and heal it. */
final class PartitionSteps {
  /** One packet in this many may be lost on a loaded machine while others are cut off. */
  private static final int TOLERATED_LOSS_DIVISOR = 20;

  private final Lab lab;
  private final int hosts;
  private final NetworkSteps network;

  PartitionSteps(Lab lab, int hosts, NetworkSteps network) {
    this.lab = lab;
    this.hosts = hosts;
    this.network = network;
  }

  String cutOffLast() throws IOException {
    int last = hosts;
    List<Integer> others = IntStream.range(1, last).boxed().toList();
    if (others.size() < 2) {
      return cutAndWatch(last, others);
    }
    InetAddress second = network.address(2);
    try (NetworkNamespace first = network.openEndpoint(1);
        PingLoop loop = new PingLoop(first, second)) {
      String seen = cutAndWatch(last, others);
      PingLoop.Tally tally = tally(loop);
      String pings =
          String.format(
              Locale.ROOT,
              "%d of %d pings lost, slowest %.1f ms",
              tally.lost(),
              tally.sent(),
              tally.slowestMillis());
      if (tally.lost() > tally.sent() / TOLERATED_LOSS_DIVISOR) {
        throw new ApiException(
            ErrorKind.REFUSED, "hosts 1 and 2 lost traffic during the partition: " + pings);
      }
      return seen + "; hosts 1 and 2 stayed connected: " + pings;
    }
  }

  private static PingLoop.Tally tally(PingLoop loop) {
    try {
      return loop.end();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, Polling.INTERRUPTED, e);
    }
  }

  private String cutAndWatch(int last, List<Integer> others) throws IOException {
    long cutNanos = System.nanoTime();
    lab.partition(new Partition(List.of(new HashSet<>(others), Set.of(last)), false, null));
    String[] firstOthers = {name(last)};
    String[] firstLast = others.stream().map(PartitionSteps::name).toArray(String[]::new);
    Set<String> suspected = new HashSet<>();
    double suspectSeconds = -1;
    long deadlineNanos = Polling.deadline();
    while (System.nanoTime() < deadlineNanos) {
      boolean allFailed = true;
      for (int host = 1; host <= last; host++) {
        String[] watched = host == last ? firstLast : firstOthers;
        for (MemberView member : client(host).members().members()) {
          boolean isWatched = List.of(watched).contains(member.name());
          if (isWatched && !member.state().equals("alive")) {
            suspected.add(host + " " + member.name());
          }
          allFailed &= !isWatched || member.state().equals("failed");
        }
      }
      if (suspectSeconds < 0 && suspected.size() == 2 * others.size()) {
        suspectSeconds = secondsSince(cutNanos);
      }
      if (allFailed && suspectSeconds >= 0) {
        checkSuspectEvents(last);
        return String.format(
            Locale.ROOT,
            "host %d isolated; suspected on both sides after %.1f s, failed after %.1f s",
            last,
            suspectSeconds,
            secondsSince(cutNanos));
      }
      Polling.pause();
    }
    throw Polling.timeout("host " + last + " is failed on both sides");
  }

  /**
   * Checks that both sides recorded a member-suspect event. A member must be suspected before it
   * fails, so that it can refute.
   */
  private void checkSuspectEvents(int last) {
    for (int host : new int[] {1, last}) {
      if (client(host).events(0).events().stream()
          .noneMatch(event -> event.type().equals("member-suspect"))) {
        throw new ApiException(
            ErrorKind.REFUSED, "host " + host + " recorded no member-suspect event");
      }
    }
  }

  String heal() throws IOException {
    lab.heal();
    return "partition removed";
  }

  String awaitBack() {
    long startNanos = System.nanoTime();
    for (int host = 1; host <= hosts; host++) {
      int here = host;
      Polling.await(
          "host " + host + " sees all alive",
          () ->
              client(here).members().members().stream()
                      .filter(member -> member.state().equals("alive"))
                      .count()
                  == hosts);
    }
    return String.format(
        Locale.ROOT, "all hosts are alive again after %.1f s", secondsSince(startNanos));
  }

  private ApiClient client(int host) {
    return new ApiClient(lab.socket(host));
  }

  private static String name(int host) {
    return "host" + host;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
