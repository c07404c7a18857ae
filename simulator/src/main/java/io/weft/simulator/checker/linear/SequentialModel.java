package io.weft.simulator.checker.linear;

import java.util.List;
import java.util.Optional;

/**
 * An object's sequential specification.
 *
 * @param <S> its state; two must be equal exactly if they behave identically
 */
public interface SequentialModel<S> {
  S initial();

  /** Whether the operation belongs to this model; others are ignored. */
  boolean knows(String f);

  /** Whether the operation is read-only, so that an indeterminate one can be ignored. */
  boolean readsOnly(String f);

  /** Specializes the model to these calls, which can prune the search. */
  default SequentialModel<S> among(List<Call> calls) {
    return this;
  }

  /**
   * Applies a call. An indeterminate one matches any result.
   *
   * @return the next state; empty if the result is impossible
   */
  Optional<S> step(S state, Call call);
}
