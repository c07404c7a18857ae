package io.weft.overlay.consensus;

import io.weft.security.identity.NodeId;
import java.util.List;

/** A task for the consensus engine, which runs one at a time. */
public sealed interface EngineTask {
  /** Bootstraps a single-voter cluster. */
  public record Bootstrap() implements EngineTask {}

  /** Restarts from the state on disk. */
  public record Restart() implements EngineTask {}

  /** Joins the given voters. */
  public record JoinVoters(List<NodeId> voters) implements EngineTask {
    /** Copies the list. */
    public JoinVoters {
      voters = List.copyOf(voters);
    }
  }

  /**
   * Leaves the voter set. The given voters are contacted in case the local engine knows no leader.
   */
  public record LeaveVoters(List<NodeId> voters) implements EngineTask {
    /** Copies the list. */
    public LeaveVoters {
      voters = List.copyOf(voters);
    }
  }

  /** Discards the log for a later recovery epoch. The registry-engine event exposes this name. */
  public record EnterEra(long recoveryEpoch) implements EngineTask {}

  /** Remove a voter that is permanently gone. */
  public record RemoveVoter(NodeId voter) implements EngineTask {}
}
