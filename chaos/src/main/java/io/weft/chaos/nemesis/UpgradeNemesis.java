package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.linux.process.ProcessArguments;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A rolling upgrade from another build, and a downgrade the next time. Both builds run during the
 * fault.
 *
 * @param launcher the other build's {@code weft}, which the cluster starts with
 */
record UpgradeNemesis(String launcher) implements Nemesis {
  /**
   * Creates the nemesis for the launcher named on the command line.
   *
   * @throws ApiException of kind USAGE when that is no program
   */
  static UpgradeNemesis from(String launcher) {
    if (!Files.isRegularFile(Path.of(launcher)) || !Files.isExecutable(Path.of(launcher))) {
      throw new ApiException(
          ErrorKind.USAGE,
          ("'upgrade:%s' is not an executable: specify the 'weft' launcher of another build, as in"
                  + " upgrade:/usr/local/bin/weft")
              .formatted(launcher));
    }
    return new UpgradeNemesis(launcher);
  }

  @Override
  public String name() {
    return "upgrade";
  }

  @Override
  public String description() {
    return "upgrade:PATH alternates between a rolling upgrade from the 'weft' at PATH to this build"
        + " and a rollback";
  }

  @Override
  public List<String> targets() {
    return List.of(launcher);
  }

  @Override
  public ClusterSpec needs() {
    return new ClusterSpec(Set.of(), Path.of(launcher));
  }

  @Override
  public Turn turn() {
    return Turn.AGENTS;
  }

  @Override
  public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    List<String> hosts = cluster.hosts();
    List<String> early = Victims.some(hosts, random.nextInt(1, hosts.size()), random);
    return new Change(
        cluster, early, runsThisBuild(cluster, hosts.getFirst()) ? Path.of(launcher) : null);
  }

  /** Identifies a host's build by its class path, since two builds may have the same version. */
  private static boolean runsThisBuild(LiveCluster cluster, String host) {
    try {
      return ProcessArguments.of(cluster.process(host))
          .contains(System.getProperty("java.class.path"));
    } catch (IOException e) {
      throw new ApiException(ErrorKind.REFUSED, "the agent of " + host + " is not running", e);
    }
  }

  /**
   * Moves all hosts to one build.
   *
   * @param early the hosts that switch before the fault is healed
   * @param build null for this build
   */
  private record Change(LiveCluster cluster, List<String> early, @Nullable Path build)
      implements Disturbance {
    @Override
    public String kind() {
      return build == null ? "upgrade" : "downgrade";
    }

    @Override
    public FaultAction act() {
      return FaultAction.on(kind(), cluster.hosts()).with("first", String.join(",", early));
    }

    @Override
    public FaultAction end() {
      return FaultAction.on(kind() + "d", cluster.hosts());
    }

    @Override
    public void strike() {
      early.forEach(this::change);
    }

    @Override
    public void prove() {
      expect(early);
    }

    @Override
    public void lift() {
      cluster.hosts().stream().filter(host -> !early.contains(host)).forEach(this::change);
      expect(cluster.hosts());
    }

    @Override
    public void awaitRecovery() {
      Reconvergence.await(cluster, "the " + kind());
    }

    /**
     * Restarts a host on the other build. This fault is injected first and removed last, so no
     * other fault has an agent down.
     */
    private void change(String host) {
      Survivors.among(cluster, List.of(host));
      StuckException.unlessDone(() -> cluster.terminate(List.of(host)));
      cluster.install(host, build);
      try {
        cluster.start(List.of(host));
      } catch (ApiException e) {
        throw new StuckException("after the " + kind() + ", " + e.line());
      }
    }

    private void expect(List<String> changed) {
      Survivors.among(cluster, cluster.hosts());
      for (String host : cluster.hosts()) {
        boolean there = runsThisBuild(cluster, host) == (build == null);
        if (there != changed.contains(host)) {
          throw new ClusterException(
              host + " is not running the expected build: are the two builds the same?");
        }
      }
    }
  }
}
