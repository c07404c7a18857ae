package io.weft.overlay.request;

import java.util.function.Consumer;

/**
 * A request's callback. Exactly one method is called, once, within a step of the core; it must not
 * re-enter the core.
 */
public interface Reply<T> {
  void done(T answer);

  /**
   * The request had no effect, except after {@link Refusal.Kind#NO_QUORUM}, where the outcome is
   * unknown.
   */
  void refused(Refusal refusal);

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
