package io.weft.overlay.consensus;

import io.weft.security.identity.NodeId;
import java.util.List;

/** A task for the consensus engine, which runs one at a time. */
public sealed interface EngineTask {
  /** Found a cluster of one. */
  public record Bootstrap() implements EngineTask {}

  /** Go on from disk. */
  public record Restart() implements EngineTask {}

  /** Become a voter beside these. */
  public record JoinVoters(List<NodeId> voters) implements EngineTask {
    /** Copies the list. */
    public JoinVoters {
      voters = List.copyOf(voters);
    }
  }

  /** Stop being a voter; these may know of a leader if this one's engine does not. */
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
