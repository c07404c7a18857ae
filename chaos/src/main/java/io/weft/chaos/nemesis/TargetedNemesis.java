package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A nemesis and its target.
 *
 * @param target null to choose one at random each time
 */
public record TargetedNemesis(Nemesis nemesis, @Nullable String target) {
  /** Separates a nemesis from its target on the command line. */
  private static final String COLON = ":";

  /** Restricts a nemesis to one target. */
  private static TargetedNemesis at(Nemesis nemesis, String target) {
    if (!nemesis.targets().contains(target)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' cannot target '%s'; its targets are %s"
              .formatted(nemesis.name(), target, String.join(", ", nemesis.targets())));
    }
    return new TargetedNemesis(nemesis, target);
  }

  /** Parses a fault and its optional target from the command line. */
  static TargetedNemesis named(String text) {
    String[] parts = text.strip().split(COLON, 2);
    Nemesis nemesis = Nemeses.nemesis(parts[0]);
    if (nemesis instanceof UpgradeNemesis) {
      String launcher = parts.length == 1 ? "" : parts[1];
      return at(UpgradeNemesis.from(launcher), launcher);
    }
    return parts.length == 1 ? new TargetedNemesis(nemesis, null) : at(nemesis, parts[1]);
  }

  /**
   * One fault for each target available in a cluster of this size.
   *
   * @throws ApiException of kind USAGE when the one that was named needs more
   */
  public List<TargetedNemesis> each(int hosts) {
    check(hosts);
    return targets(hosts).stream().map(one -> new TargetedNemesis(nemesis, one)).toList();
  }

  private List<String> targets(int hosts) {
    return target != null
        ? List.of(target)
        : nemesis.targets().stream().filter(one -> nemesis.fewestHosts(one) <= hosts).toList();
  }

  /**
   * Rejects a target that needs more hosts than the cluster has.
   *
   * @throws ApiException of kind USAGE
   */
  public void check(int hosts) {
    if (target != null && nemesis.fewestHosts(target) > hosts) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' needs --nodes %d or more".formatted(name(), nemesis.fewestHosts(target)));
    }
  }

  /** Generates a fault for a cluster whose hosts are all running. */
  public Disturbance draw(LiveCluster cluster, RandomGenerator random) {
    List<String> targets = targets(cluster.hosts().size());
    return nemesis.draw(cluster, targets.get(random.nextInt(targets.size())), random);
  }

  /** The fault and its target in command-line syntax. */
  public String name() {
    return target == null ? nemesis.name() : nemesis.name() + COLON + target;
  }
}
