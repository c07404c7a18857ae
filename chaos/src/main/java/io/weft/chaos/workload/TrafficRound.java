package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.nemesis.StuckException;
import io.weft.chaos.traffic.Conversation;
import io.weft.chaos.traffic.Pace;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.MemberView;
import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.checker.traffic.TrafficResult;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.OperationType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;

/** One round of traffic. Its results are recorded however it ends. */
final class TrafficRound implements Workload.Round {
  /** The minimum duration of traffic after recovery, during which nothing may be lost. */
  private static final int CALM_MILLIS = 1_500;

  /** If a round ends early, packets sent within this time of its end may still be in flight. */
  private static final long UNDER_WAY_NANOS = 5_000_000_000L;

  private final LiveCluster cluster;
  private final HistoryRecorder recorder;
  private final Client reader;
  private final RoundNetwork network;
  private final String mark =
      "weft-chaos-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
  private final Conversation conversation = new Conversation();
  private final LiveCluster.Wire wire;
  private @Nullable Long readyNanos;
  private @Nullable Long steadyNanos;
  private boolean ended;

  private TrafficRound(LiveCluster cluster, HistoryRecorder recorder, int number) {
    this.cluster = cluster;
    this.recorder = recorder;
    this.reader = new Client(recorder, new Acknowledged(), "reader-" + number);
    this.network = new RoundNetwork(cluster);
    this.wire = cluster.listen(mark);
  }

  static TrafficRound begin(LiveCluster cluster, HistoryRecorder recorder, int number, Pace pace) {
    TrafficRound round = new TrafficRound(cluster, recorder, number);
    try {
      round.open(pace);
      return round;
    } catch (RuntimeException e) {
      round.close();
      throw e;
    }
  }

  private void open(Pace pace) {
    network.make(reader, null);
    List<Conversation.Party> parties = new ArrayList<>();
    for (String host : cluster.hosts()) {
      Path place = network.place(host).here();
      StuckException.unlessDone(
          () -> parties.add(new Conversation.Party(host, network.attach(host).ip(), place)));
    }
    conversation.begin(parties, mark, pace, recorder::nowNanos);
    network.awaitDirectTunnels();
    readyNanos = allReach("before any fault", recorder.nowNanos());
  }

  /** Waits until all endpoints reach each other, and returns that time. */
  private long allReach(String when, long sinceNanos) {
    Retry.until(
        "all endpoints reach all others " + when, () -> conversation.allCarriedSince(sinceNanos));
    return recorder.nowNanos();
  }

  /** Sends a no-op write, to show whether the registry is still available. */
  @Override
  public OperationType ask(Client client, String host, RandomGenerator random) {
    return new NetworkCalls(cluster).writeNothing(client, host);
  }

  /** Attaches a new endpoint unless the host kept its own. */
  @Override
  public void cameBack(String host) {
    Retry.on(
        host + " has an endpoint again",
        () -> {
          EndpointView endpoint =
              network.ownedBy(host).stream().findFirst().orElseGet(() -> network.attach(host));
          conversation.moved(host, endpoint.ip());
        });
  }

  /** Waits until all endpoints reach each other again. After that, no fault excuses a loss. */
  private void steady() {
    if (steadyNanos == null) {
      steadyNanos = allReach("after the heal", recorder.nowNanos());
    }
  }

  @Override
  public void calm(long millis) {
    steady();
    Pause.millis(millis);
  }

  @Override
  public void settle() {
    calm(CALM_MILLIS);
    long untilNanos = recorder.nowNanos();
    // Not by the clock: a datagram is lost only if much later ones have arrived.
    long _ = allReach("in the end", untilNanos + FlowResult.SLOT_NANOS);
    end(untilNanos);
    network.remove();
  }

  @Override
  public void close() {
    if (!ended) {
      end(recorder.nowNanos() - UNDER_WAY_NANOS);
    }
  }

  private void end(long untilNanos) {
    ended = true;
    conversation.close();
    TrafficResult talked =
        new TrafficResult(readyNanos, steadyNanos, conversation.talks(untilNanos), capture());
    reader.ask(
        TrafficResult.F,
        JsonNodeFactory.instance.objectNode().put("network", network.name()),
        talked::toJson);
  }

  private TrafficResult.@Nullable Capture capture() {
    long controls =
        cluster.hosts().stream()
            .filter(host -> !cluster.isBehindNat(host))
            .filter(this::sendInClear)
            .count();
    try {
      LiveCluster.Heard heard = wire.end();
      return new TrafficResult.Capture(
          heard.tunnelPackets(),
          heard.found().values().stream().reduce(0L, Long::sum),
          controls,
          heard.vxlanPackets(),
          heard.missed(),
          heard.found());
    } catch (ApiException e) {
      return null; // the checker says so
    }
  }

  /**
   * Sends the marker in plaintext to another agent, which discards it. Padding puts it beyond what
   * an ICMP error quotes (RFC 1812, 4.3.2.3), so that the capture sees it only once.
   */
  private boolean sendInClear(String host) {
    try {
      for (MemberView other : cluster.client(host).members().members()) {
        if (!other.name().equals(host) && !other.state().equals("left")) {
          String target = other.address().replaceAll("^\\[?(.*?)]?:(\\d+)$", "$1/$2");
          return cluster.run(host, "printf %700s " + mark + " >/dev/udp/" + target);
        }
      }
      return false;
    } catch (ApiException e) {
      return false; // its agent is not there to say where the others are
    }
  }
}
