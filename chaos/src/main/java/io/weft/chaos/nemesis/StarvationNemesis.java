package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Starves agents of CPU, as a quota would (design/chaos.md). Unlike frozen agents, they respond
 * late and build a backlog.
 */
final class StarvationNemesis implements HostsNemesis {
  private static final int LEAST_AWAKE_MILLIS = 1;
  private static final int MOST_AWAKE_MILLIS = 8;

  private static final int LOOKS = 50;
  private static final int LOOK_EVERY_MILLIS = 20;
  private static final int PROOFS = 30;

  @Override
  public String name() {
    return "starve";
  }

  @Override
  public String description() {
    return "the agent of " + ANY + " gets only a few milliseconds of CPU, four times a second";
  }

  /**
   * Injected last; otherwise this fault would resume agents that another freezes, and miss those
   * that another starts.
   */
  @Override
  public Turn turn() {
    return Turn.LAST;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Rations(
        cluster, victims, hosts, random.nextInt(LEAST_AWAKE_MILLIS, MOST_AWAKE_MILLIS + 1));
  }

  /** A process's state and CPU time (utime plus stime), from /proc/PID/stat. */
  private record Look(boolean stopped, long ticks) {
    static Look at(Path process) {
      try {
        String stat = Files.readString(process.resolve("stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return new Look(
            fields[0].equals("T"), Long.parseLong(fields[11]) + Long.parseLong(fields[12]));
      } catch (IOException e) {
        return new Look(false, 0); // it has ended
      }
    }
  }

  private static final class Rations implements Disturbance {
    private final LiveCluster cluster;
    private final Victims victims;
    private final List<String> hosts;
    private final boolean leavesMajority;
    private final int awakeMillis;
    private final Map<String, Path> starved = new TreeMap<>();
    private final List<CompletableFuture<Void>> rationing = new ArrayList<>();
    private volatile boolean lifted;

    Rations(LiveCluster cluster, Victims victims, List<String> hosts, int awakeMillis) {
      this.cluster = cluster;
      this.victims = victims;
      this.hosts = hosts;
      this.leavesMajority = Victims.leaveMajority(Victims.voters(cluster), hosts);
      this.awakeMillis = awakeMillis;
    }

    @Override
    public String kind() {
      return "starve-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("starve", hosts).with("millis", awakeMillis).with("means", "SIGSTOP");
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("fed", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return leavesMajority;
    }

    @Override
    public void strike() {
      for (String host : cluster.in(hosts, Set.of(LiveCluster.State.RUNNING))) {
        starved.put(host, cluster.process(host));
      }
      starved.forEach((host, process) ->
          rationing.add(
              CompletableFuture.runAsync(
                  () -> ration(host, process),
                  Thread.ofPlatform().name("chaos-starve").daemon()::start)));
    }

    /**
     * Throttles a process, one second at a time. Its /proc directory stays empty after it exits,
     * even if the PID is reused.
     */
    private void ration(String host, Path process) {
      String command =
          String.format(
              Locale.ROOT,
              """
              set -e; cd /proc/%1$s
              send() { [ -e stat ]; kill -$1 %1$s; }
              for i in 1 2 3 4; do send CONT; sleep 0.%2$03d; send STOP; sleep 0.25; done
              """,
              process.getFileName(),
              awakeMillis);
      while (!lifted && runs(process)) {
        if (!cluster.runAmongProcesses(host, command) && runs(process)) {
          throw new ClusterException("cannot signal the agent of " + host);
        }
      }
    }

    /**
     * Whether a process is still running. {@link Survivors} decides whether an exit was legitimate.
     */
    private static boolean runs(Path process) {
      return Files.exists(process.resolve("exe"));
    }

    @Override
    public void prove() {
      starved.forEach(Rations::expectStarved);
    }

    /** Checks that the agent is stopped most of the time, but makes progress. */
    private static void expectStarved(String host, Path process) {
      for (int proof = 0; proof < PROOFS; proof++) {
        List<Look> stopped = new ArrayList<>();
        for (int i = 0; i < LOOKS; i++) {
          stopped.add(Look.at(process));
          Pause.millis(LOOK_EVERY_MILLIS);
        }
        stopped.removeIf(look -> !look.stopped());
        if (!runs(process)
            || (stopped.size() > LOOKS * 3 / 4
                && stopped.getLast().ticks() > stopped.getFirst().ticks())) {
          return;
        }
      }
      throw new ClusterException("the agent of " + host + " is not starved of CPU");
    }

    @Override
    public void lift() {
      lifted = true;
      try {
        CompletableFuture.allOf(rationing.toArray(CompletableFuture[]::new)).join();
      } finally {
        List<String> alive = cluster.alive(List.copyOf(starved.keySet()));
        if (!alive.isEmpty()) {
          cluster.thaw(alive);
        }
      }
    }

    @Override
    public void awaitRecovery() {
      Reconvergence.await(cluster, hosts + " starved");
    }
  }
}
