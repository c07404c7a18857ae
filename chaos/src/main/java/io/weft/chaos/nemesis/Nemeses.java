package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.underlay.Impairment;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.simulator.history.Fault;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The available nemeses. */
public final class Nemeses {
  private static final List<Nemesis> ALL =
      Stream.concat(
              ProcessNemesis.all().stream(),
              Stream.of(
                  new StarvationNemesis(),
                  new RollingNemesis(),
                  new UpgradeNemesis("PATH"),
                  new PartitionNemesis(),
                  new LossNemesis(),
                  new ShimNemesis(Impairment.DELAY),
                  new ShimNemesis(Impairment.REORDER),
                  new ShimNemesis(Impairment.DUPLICATE),
                  new ShimNemesis(Impairment.REPLAY),
                  new NetemNemesis(),
                  new MtuNemesis(),
                  new RenumberNemesis(),
                  new NatNemesis(),
                  new TableNemesis(KernelTable.SABOTAGE),
                  new TableNemesis(KernelTable.FDB),
                  new TableNemesis(KernelTable.NEIGHBOURS),
                  new TableNemesis(KernelTable.SAS),
                  new TableNemesis(KernelTable.POLICIES),
                  new FirewallNemesis(),
                  new DamageNemesis(FileDamage.BITROT),
                  new DamageNemesis(FileDamage.TRUNCATE),
                  new FullDiskNemesis(DiskExhaustion.LIMIT),
                  new FullDiskNemesis(DiskExhaustion.BALLAST),
                  new SlowDiskNemesis(),
                  new RotationNemesis(),
                  new ReplaceNemesis(ReplaceNemesis.Parting.LEAVE),
                  new ReplaceNemesis(ReplaceNemesis.Parting.WIPE),
                  new EvictionNemesis(),
                  new ClockNemesis(false),
                  new ClockNemesis(true),
                  new None()))
          .toList();

  private Nemeses() {}

  /** Every nemesis that a run can use. */
  public static List<Nemesis> all() {
    return ALL;
  }

  /**
   * Parses a list of nemeses. Each round uses one entry; a plus combines faults, and a colon
   * introduces a target.
   *
   * @param names such as {@code kill,kill:leader+partition}
   * @throws ApiException of kind USAGE for an unknown name
   */
  public static List<List<TargetedNemesis>> named(String names) {
    List<List<TargetedNemesis>> rounds =
        Stream.of(names.split(",", -1)).map(Nemeses::together).toList();
    List<String> used =
        rounds.stream().flatMap(List::stream).map(aim -> aim.nemesis().name()).toList();
    // The others verify their faults, or expect a quorum, over direct paths.
    if (used.contains("nat") && !List.of("nat", "rotate", "none").containsAll(used)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'nat' combines only with 'rotate' and 'none': for other faults behind NATs, use --scenario");
    }
    return rounds;
  }

  private static List<TargetedNemesis> together(String entry) {
    List<TargetedNemesis> aims =
        Stream.of(entry.split("\\+", -1))
            .map(TargetedNemesis::named)
            .sorted(Comparator.comparing(aim -> aim.nemesis().turn()))
            .toList();
    Set<String> seen = new HashSet<>();
    for (TargetedNemesis aim : aims) {
      if (aims.size() > 1 && aim.nemesis().standsAlone()) {
        throw new ApiException(
            ErrorKind.USAGE,
            "'%s' removes hosts that another fault may target: put a comma between them"
                .formatted(aim.nemesis().name()));
      }
      if (!seen.add(aim.nemesis().name()) && !aim.nemesis().stacks()) {
        throw new ApiException(
            ErrorKind.USAGE,
            "'%s' cannot be injected twice at once: put a comma between them"
                .formatted(aim.nemesis().name()));
      }
    }
    if (aims.stream().filter(aim -> aim.nemesis().losesLogs()).count() > 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' could permanently destroy the logs of a quorum: put a comma between them"
              .formatted(entry));
    }
    return aims;
  }

  /** The cluster features required by the faults that {@link #named} returns for these names. */
  public static ClusterSpec needs(String names) {
    return named(names).stream()
        .flatMap(List::stream)
        .map(aim -> aim.nemesis().needs())
        .reduce(ClusterSpec.PLAIN, ClusterSpec::and);
  }

  static Nemesis nemesis(String name) {
    return ALL.stream()
        .filter(nemesis -> nemesis.name().equals(name.strip()))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.USAGE,
                "there is no nemesis '%s': use %s; combine them with a comma (one per round) or plus (at"
                        .formatted(
                            name, String.join(", ", ALL.stream().map(Nemesis::name).toList()))
                    + " once)"));
  }

  /** Injects no fault. */
  private record None() implements Nemesis, Disturbance {
    @Override
    public String name() {
      return "none";
    }

    @Override
    public String description() {
      return "inject no faults, as a baseline";
    }

    @Override
    public List<String> targets() {
      return List.of("nobody");
    }

    @Override
    public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
      return this;
    }

    @Override
    public String kind() {
      return name();
    }

    @Override
    public FaultAction act() {
      return new FaultAction("none", FaultAction.of(new Fault.Heal()).value());
    }

    @Override
    public FaultAction end() {
      return FaultAction.of(new Fault.Heal());
    }

    @Override
    public void strike() {}

    @Override
    public void prove() {}

    @Override
    public void lift() {}
  }
}
