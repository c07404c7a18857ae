package io.weft.overlay.agent.control;

import io.weft.gossip.PeerAddress;
import org.jspecify.annotations.Nullable;

/**
 * What a data directory records about its last use.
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

  /** Of a directory that has no record. */
  public static final Instance UNKNOWN = unused(Placement.UNKNOWN);

  /** How the last agent left the directory. */
  public enum State {
    /** It was running when the directory was copied, or it crashed. */
    RUNNING,
    STOPPED,
    /** It learned that the host has moved elsewhere. */
    SUPERSEDED,
    /** It learned that its Raft log lacks committed entries. */
    ROLLED_BACK,
    /** An operator has declared this directory to be the host. */
    ADOPTED
  }

  /** Of a directory that has just been initialized. */
  public static Instance unused(Placement placement) {
    return new Instance(placement, State.STOPPED, 0, null, false);
  }

  /** The same instance in another state. */
  public Instance in(State next) {
    return new Instance(placement, next, epoch, movedFrom, restored);
  }

  /** Whether no agent may run until an operator intervenes. */
  public boolean halted() {
    return state == State.SUPERSEDED || state == State.ROLLED_BACK;
  }

  /** After a clean shutdown. */
  public Instance stopped() {
    return state == State.RUNNING ? in(State.STOPPED) : this;
  }

  /** Adopted on this machine only: a further copy needs its own adoption. */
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
