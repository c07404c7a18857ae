package io.weft.node.cli;

import io.weft.node.api.view.QuorumView;
import io.weft.node.api.view.TunnelCountsView;
import io.weft.node.api.view.WarningView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The health lines of {@code weft status}. An older agent reports none of the values. */
final class HealthText {
  private static final String UNKNOWN = "unknown";

  private HealthText() {}

  static String tunnels(@Nullable TunnelCountsView tunnels) {
    return tunnels == null
        ? UNKNOWN
        : tunnels.up()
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

  static String quorum(@Nullable QuorumView quorum) {
    return quorum == null
        ? UNKNOWN
        : "%s, %d of %d voters reachable%s"
            .formatted(
                quorum.available() ? "available" : "LOST",
                quorum.reachable(),
                quorum.voters(),
                quorum.leader() == null ? "" : ", leader " + quorum.leader());
  }

  static String warnings(List<WarningView> warnings) {
    StringBuilder text = new StringBuilder(warnings.isEmpty() ? "" : "\nWARNINGS\n");
    for (WarningView warning : warnings) {
      text.append(
          Table.printable(warning.level() + "  " + warning.code() + ": " + warning.message()));
      text.append("\n      ").append(Table.printable(warning.remedy())).append('\n');
    }
    return text.toString();
  }
}
