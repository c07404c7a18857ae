package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * The active hosts that keep the cluster below a feature level, by name.
 *
 * @param outdated those that advertise a lower level
 * @param unreachable those that this host cannot link to, which may be running any build
 * @param unlinked live hosts of a sparse mesh whose level is unknown because no link is needed
 */
public record UpgradeBlockers(
    List<String> outdated, List<String> unreachable, List<String> unlinked) {
  private static final int MAX_NAMED = 16;

  /** Sorts and copies the lists. */
  public UpgradeBlockers {
    outdated = outdated.stream().sorted().toList();
    unreachable = unreachable.stream().sorted().toList();
    unlinked = unlinked.stream().sorted().toList();
  }

  public static UpgradeBlockers of(
      int level,
      HostContext context,
      RegistryView view,
      Links links,
      Topology topology,
      Voters voters) {
    List<String> outdated = new ArrayList<>();
    List<String> unreachable = new ArrayList<>();
    List<String> unlinked = new ArrayList<>();
    for (Host host : view.hosts()) {
      if (host.state() != HostState.ACTIVE || level <= view.featureLevel()) {
        continue;
      }
      OptionalInt supported =
          host.id().equals(context.self)
              ? OptionalInt.of(context.options.maxFeatureLevel())
              : links.featureLevel(host.id());
      if (supported.isEmpty()) {
        boolean onDemand = topology.isSparse() && topology.canReach(host.id());
        (onDemand ? unlinked : unreachable).add(host.name());
      } else if (supported.getAsInt() < level) {
        outdated.add(host.name());
      }
    }
    if (voters.leads() && outdated.isEmpty()) {
      // The leader then dials every host, so a missing link is what holds the level back.
      unreachable.addAll(unlinked);
      unlinked.clear();
    }
    return new UpgradeBlockers(outdated, unreachable, unlinked);
  }

  boolean isEmpty() {
    return outdated.isEmpty() && unreachable.isEmpty() && unlinked.isEmpty();
  }

  String remedy() {
    List<String> steps = new ArrayList<>();
    if (!outdated.isEmpty()) {
      steps.add("upgrade Weft (or remove maxFeatureLevel) on " + names(outdated));
    }
    if (!unreachable.isEmpty()) {
      steps.add("reconnect or 'weft node remove' the unreachable " + names(unreachable));
    }
    if (!unlinked.isEmpty()) {
      steps.add(
          "this host knows only its linked peers' levels, so follow 'weft status' on the leader");
    }
    return isEmpty() ? "all hosts support it, so retry in a few seconds" : String.join("; ", steps);
  }

  static String names(List<String> hosts) {
    return hosts.size() <= MAX_NAMED
        ? String.join(", ", hosts)
        : "%s and %d more (see 'weft status')"
            .formatted(String.join(", ", hosts.subList(0, MAX_NAMED)), hosts.size() - MAX_NAMED);
  }
}
