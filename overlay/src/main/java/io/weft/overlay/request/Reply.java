package io.weft.overlay.request;

import java.util.function.Consumer;

/**
 * Where the answer to a request goes. Exactly one of the two methods is called, exactly once, from
 * within a step of the core; the receiver must not call back into the core.
 *
 * @param <T> what a granted request answers
 */
public interface Reply<T> {
  /** The request was carried out. */
  void done(T answer);

  /**
   * The request was not carried out, and nothing of it remains; but for {@link
   * Refusal.Kind#NO_QUORUM}, after which nobody can tell yet.
   */
  void refused(Refusal refusal);

  /** A reply made of two callbacks. */
  static <T> Reply<T> of(Consumer<T> done, Consumer<Refusal> refused) {
    return new Reply<>() {
      @Override
      public void done(T answer) {
        done.accept(answer);
      }

      @Override
      public void refused(Refusal refusal) {
        refused.accept(refusal);
      }
    };
  }
}
