package io.weft.overlay.agent.control;

import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;

/** A reply that runs a callback whatever the outcome, for commands that are rechecked later. */
public record Ignored<T>(Runnable after) implements Reply<T> {
  @Override
  public void done(T answer) {
    after.run();
  }

  @Override
  public void refused(Refusal refusal) {
    after.run();
  }
}
