package io.weft.node.table;

import io.weft.node.api.WeftVersion;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.QuorumView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelCountsView;
import io.weft.node.api.view.WarningView;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.state.FeatureLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The text of {@code weft status}. */
public final class StatusTable {
  private static final int NETWORKS_NAMED = 3;

  private StatusTable() {}

  /** The rows that an operator needs. The JSON has the rest. */
  public static String of(StatusView s, List<NetworkView> networks) {
    Table table =
        new Table("NODE", s.name())
            .row("cluster", s.cluster())
            .row("address", s.address())
            .row("role", s.role() == null ? "unknown" : s.role())
            .row("state", s.state())
            .row("health", s.health())
            .row("members", s.alive() + " of " + s.members() + " alive")
            .row("tunnels", tunnels(s.tunnels()))
            .row("quorum", quorum(s.quorum()))
            .row("tolerates", tolerance(s.quorum()))
            .row("driver", s.driver() + " (" + s.driverWhy().split(";", 2)[0] + ")")
            .row("mtu", mtu(s, networks))
            .row("version", s.version());
    if (upgrade(s).isPresent() || !s.outdatedHosts().isEmpty()) {
      table.row(
          "feature level",
          "%d (this host supports %d%s%s)%s"
              .formatted(
                  s.featureLevel(),
                  s.supportedFeatureLevel(),
                  listed("to upgrade", s.outdatedHosts()),
                  listed("unreachable", s.unreachableHosts()),
                  upgrade(s).map(state -> ", " + state).orElse("")));
    }
    return table.format() + warnings(s.warnings());
  }

  /** The MTU of containers on this host, by network if it differs. */
  private static String mtu(StatusView s, List<NetworkView> networks) {
    SortedMap<Integer, List<String>> names = new TreeMap<>(Comparator.reverseOrder());
    networks.stream()
        .filter(network -> !network.kind().equals(NetworkKind.POOL.text()))
        .forEach(n -> names.computeIfAbsent(n.mtu(), _ -> new ArrayList<>()).add(n.name()));
    if (names.size() <= 1) {
      return ""
          + (names.isEmpty() ? Math.min(s.mtu(), RegistryLimits.DEFAULT_MTU) : names.firstKey());
    }
    StringJoiner text = new StringJoiner("; ");
    names.forEach((mtu, in) ->
        text.add(
            mtu
                + " in "
                + (in.size() > NETWORKS_NAMED ? in.size() + " networks" : String.join(", ", in))));
    return text.toString();
  }

  /** Says whether the feature level is held or will rise; empty if no upgrade is under way. */
  public static Optional<String> upgrade(StatusView s) {
    int level = s.featureLevel();
    if (s.supportedFeatureLevel() > level) {
      return Optional.of(
          "will rise to level %d once every host supports it, which rules out a rollback; 'weft restart --hold-level' prevents that"
              .formatted(s.supportedFeatureLevel()));
    }
    // An agent of an older build is at its own highest level, not held.
    return level < FeatureLevel.SUPPORTED && s.version().equals(WeftVersion.current())
        ? Optional.of(
            "held at level %d by this host; 'weft restart --release-level' ends the hold"
                .formatted(level))
        : Optional.empty();
  }

  private static String listed(String label, List<String> hosts) {
    return hosts.isEmpty() ? "" : "; " + label + ": " + String.join(", ", hosts);
  }

  private static String tunnels(TunnelCountsView tunnels) {
    return tunnels.up()
        + " of "
        + tunnels.total()
        + " up"
        + ifAny(tunnels.down(), "down")
        + ifAny(tunnels.degraded(), "degraded")
        + ifAny(tunnels.connecting(), "connecting");
  }

  private static String ifAny(int count, String state) {
    return count == 0 ? "" : ", " + count + " " + state;
  }

  private static String quorum(QuorumView quorum) {
    return "%s, %d of %d voters reachable%s"
        .formatted(
            quorum.available() ? "available" : "LOST",
            quorum.reachable(),
            quorum.voters(),
            quorum.leader() == null ? "" : ", leader " + quorum.leader());
  }

  private static String tolerance(QuorumView quorum) {
    int failures = quorum.toleratedFailures();
    List<String> holders = quorum.caKeyHolders();
    int recoverable = holders.size() - 1;
    return "%d host failure%s%s (CA key on %s)"
        .formatted(
            failures,
            failures == 1 ? "" : "s",
            recoverable > failures ? ", or " + recoverable + " with 'weft registry recover'" : "",
            holders.isEmpty() ? "no live host" : String.join(", ", holders));
  }

  private static String warnings(List<WarningView> warnings) {
    StringBuilder text = new StringBuilder(warnings.isEmpty() ? "" : "\nWARNINGS\n");
    for (WarningView warning : warnings) {
      text.append(
          Table.printable(warning.level() + "  " + warning.code() + ": " + warning.message()));
      text.append("\n      ").append(Table.printable(warning.remedy())).append('\n');
    }
    return text.toString();
  }
}
