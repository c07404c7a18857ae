package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Stalls some hosts' disks repeatedly, with short gaps. */
final class SlowDiskNemesis implements HostsNemesis {
  private static final int LEAST_MILLIS = 300;
  private static final int MOST_MILLIS = 2_000;
  private static final int BETWEEN_MILLIS = 20;

  /** The maximum number of test writes when checking that a disk is slow, or fast again. */
  private static final int WRITES = 500;

  @Override
  public String name() {
    return "slow";
  }

  @Override
  public String description() {
    return "the disk of " + ANY + " stalls repeatedly for 0.3 to 2 s";
  }

  @Override
  public ClusterSpec needs() {
    return ClusterSpec.of(ClusterSpec.Part.DISKS);
  }

  @Override
  public boolean stacks() {
    return false;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Stalls(cluster, victims, hosts, random.nextInt(LEAST_MILLIS, MOST_MILLIS));
  }

  private static final class Stalls implements Disturbance {
    private final LiveCluster cluster;
    private final Victims victims;
    private final List<String> hosts;
    private final List<String> voters;
    private final int millis;
    private @Nullable CompletableFuture<Void> stalling;
    private volatile boolean lifted;

    Stalls(LiveCluster cluster, Victims victims, List<String> hosts, int millis) {
      this.cluster = cluster;
      this.victims = victims;
      this.hosts = hosts;
      this.voters = Victims.voters(cluster);
      this.millis = millis;
    }

    @Override
    public String kind() {
      return "slow-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("disk-slow", hosts).with("millis", millis).with("means", "fsfreeze");
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("disk-fast", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return Victims.leaveMajority(voters, hosts);
    }

    @Override
    public void strike() {
      stalling =
          CompletableFuture.runAsync(
              this::stall, Thread.ofPlatform().name("chaos-stall").daemon()::start);
    }

    private void stall() {
      while (!lifted) {
        cluster.stallDisks(hosts, millis);
        Pause.millis(BETWEEN_MILLIS);
      }
    }

    @Override
    public void prove() {
      hosts.forEach(host -> expect(host, true));
    }

    @Override
    public void lift() {
      lifted = true;
      if (stalling != null) {
        stalling.join();
      }
      hosts.forEach(host -> expect(host, false));
    }

    private void expect(String host, boolean slow) {
      for (int i = 0; i < WRITES; i++) {
        if ((writeMillis(host) >= millis / 2) == slow) {
          return;
        }
        Pause.millis(BETWEEN_MILLIS);
      }
      throw new ClusterException(
          "the disk of " + host + (slow ? " is not slow" : " is still slow"));
    }

    private long writeMillis(String host) {
      long beganNanos = System.nanoTime();
      try {
        Files.delete(Files.writeString(cluster.data(host).resolve("how-slow"), "?"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return (System.nanoTime() - beganNanos) / 1_000_000;
    }
  }
}
