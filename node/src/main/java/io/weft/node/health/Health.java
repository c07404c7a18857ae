package io.weft.node.health;

import io.weft.gossip.Member;
import io.weft.node.api.view.QuorumView;
import io.weft.node.api.view.TunnelCountsView;
import io.weft.node.api.view.WarningView;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.health.Quorum;
import java.util.List;
import java.util.Locale;

/**
 * The agent's health at one moment.
 *
 * @param problems failures first
 */
public record Health(Quorum quorum, TunnelCountsView tunnels, List<Problem> problems) {
  /** "ok", or the level of the worst problem. */
  public String level() {
    return problems.isEmpty() ? "ok" : level(problems.getFirst());
  }

  static String level(Problem problem) {
    return problem.severity().name().toLowerCase(Locale.ROOT);
  }

  public List<WarningView> warnings() {
    return problems.stream()
        .map(p -> new WarningView(p.code(), level(p), p.message(), p.remedy()))
        .toList();
  }

  public QuorumView quorumView() {
    Member leader = quorum.leader();
    return new QuorumView(
        quorum.available(),
        quorum.voters().size(),
        quorum.reachable(),
        leader == null ? null : leader.name(),
        quorum.toleratedFailures(),
        quorum.caKeyHolders());
  }
}
