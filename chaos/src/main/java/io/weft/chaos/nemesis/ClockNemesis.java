package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FireRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Skews wall clocks.
 *
 * @param strobes whether they first jump back and forth
 */
record ClockNemesis(boolean strobes) implements HostsNemesis {
  private static final int LEAST_SECONDS = 5;
  private static final int MOST_SECONDS = 120;
  private static final int STROBES = 4;

  private static final int TOLERANCE_SECONDS = 3;
  private static final String MARK = "chaos-clock";

  @Override
  public String name() {
    return strobes ? "strobe" : "clock";
  }

  @Override
  public String description() {
    return "wall clocks of "
        + ANY
        + " jump by 5 to 120 seconds"
        + (strobes ? ", back and forth" : "");
  }

  @Override
  public ClusterSpec needs() {
    return ClusterSpec.of(ClusterSpec.Part.CLOCKS);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    long seconds = random.nextInt(LEAST_SECONDS, MOST_SECONDS + 1);
    long by = random.nextBoolean() ? seconds : -seconds;
    return new Jump(cluster, victims, hosts, by, strobes);
  }

  private record Jump(
      LiveCluster cluster, Victims victims, List<String> hosts, long seconds, boolean strobes)
      implements Disturbance {
    @Override
    public String kind() {
      return (strobes ? "strobe-" : "clock-") + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("clock-wrong", hosts).with("seconds", (int) seconds);
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("clock-right", hosts);
    }

    /** Returns true, because no host relies on another's wall clock. */
    @Override
    public boolean leavesMajority() {
      return true;
    }

    @Override
    public void strike() {
      for (int i = 0; strobes && i < STROBES; i++) {
        long by = i % 2 == 0 ? seconds : -seconds;
        set(by);
        prove(by);
      }
      set(seconds);
    }

    @Override
    public void prove() {
      prove(seconds);
    }

    /** Verifies the clock offset on the running agents. Dead or frozen ones cannot respond. */
    private void prove(long off) {
      List<String> running = cluster.in(hosts, Set.of(LiveCluster.State.RUNNING));
      try {
        expect(off, running);
      } catch (StuckException e) {
        // An agent that does not respond has hung on the jump, which is a violation.
        StuckException.unlessDone(() -> running.forEach(host -> secondsOff(cluster.client(host))));
        throw new ApiException(
            ErrorKind.REFUSED, "the fault did not take effect: " + e.getMessage(), e);
      }
    }

    @Override
    public void lift() {
      set(0);
    }

    @Override
    public void awaitRecovery() {
      expect(0, hosts);
    }

    private void set(long by) {
      cluster.putClocksOff(hosts, by * 1_000);
    }

    private void expect(long off, List<String> shown) {
      for (String host : shown) {
        Retry.until(
            "the clock of %s is %d s off".formatted(host, off),
            () -> Math.abs(secondsOff(cluster.client(host)) - off) <= TOLERANCE_SECONDS);
      }
    }

    /** Measures an agent's clock offset from the timestamp that it gives a new event. */
    private static long secondsOff(ApiClient client) {
      client.fire(new FireRequest(MARK, null, null));
      Instant shown =
          client.events(0).events().reversed().stream()
              .filter(event -> event.user() != null && event.user().name().equals(MARK))
              .map(event -> Instant.parse(event.time()))
              .findFirst()
              .orElse(Instant.EPOCH);
      return Duration.between(Instant.now(), shown).toSeconds();
    }
  }
}
