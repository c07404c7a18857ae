package io.weft.overlay.agent.control;

import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;

/** For commands that are looked at again anyway: whatever came of it, go on. */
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
