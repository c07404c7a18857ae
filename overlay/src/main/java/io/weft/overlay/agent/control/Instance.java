package io.weft.overlay.agent.control;

import io.weft.gossip.PeerAddress;
import org.jspecify.annotations.Nullable;

/**
 * A data directory's record of its last use.
 *
 * @param epoch 0 until the host moves to another machine; the instance with the highest is the host
 * @param movedFrom the address before the last move
 * @param restored whether the directory was copied into place and no quorum has confirmed its
 *     leases since
 */
public record Instance(
    Placement placement,
    State state,
    long epoch,
    @Nullable PeerAddress movedFrom,
    boolean restored) {

  /** The instance of a directory that has no record. */
  public static final Instance UNKNOWN = unused(Placement.UNKNOWN);

  /** How the last agent left the directory. */
  public enum State {
    /** The agent was running when the directory was copied, or it crashed. */
    RUNNING,
    STOPPED,
    /** The agent learned that the host has moved elsewhere. */
    SUPERSEDED,
    /** The agent learned that its Raft log lacks committed entries. */
    ROLLED_BACK,
    /** An operator has declared this directory to be the host. */
    ADOPTED
  }

  /** The instance of a directory that has just been initialized. */
  public static Instance unused(Placement placement) {
    return new Instance(placement, State.STOPPED, 0, null, false);
  }

  /** A copy of this instance in the given state. */
  public Instance in(State next) {
    return new Instance(placement, next, epoch, movedFrom, restored);
  }

  /** Whether no agent may run until an operator intervenes. */
  public boolean halted() {
    return state == State.SUPERSEDED || state == State.ROLLED_BACK;
  }

  /** This instance after a clean shutdown. */
  public Instance stopped() {
    return state == State.RUNNING ? in(State.STOPPED) : this;
  }

  /** This instance, adopted on the given machine only. A further copy needs its own adoption. */
  public Instance adoptedOn(Placement here) {
    return new Instance(
        new Placement(here.machine(), here.boot(), placement.address()),
        State.ADOPTED,
        epoch,
        movedFrom,
        true);
  }

  public Instance confirmed() {
    return new Instance(placement, state, epoch, movedFrom, false);
  }
}
