package io.weft.lab.demo;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.concurrent.TimeUnit;

/** Polls for a condition, with a timeout. */
final class Polling {
  static final String INTERRUPTED = "interrupted";

  private static final int POLL_MILLIS = 50;
  private static final int CONVERGE_SECONDS = 180;

  private Polling() {}

  interface Question {
    boolean holds();
  }

  static void await(String what, Question question) {
    long deadlineNanos = deadline();
    while (!question.holds()) {
      if (System.nanoTime() > deadlineNanos) {
        throw timeout(what);
      }
      pause();
    }
  }

  static ApiException timeout(String what) {
    return new ApiException(
        ErrorKind.NOT_FOUND_OR_FALSE,
        "timed out after " + CONVERGE_SECONDS + " s waiting until " + what);
  }

  static long deadline() {
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(CONVERGE_SECONDS);
  }

  static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, INTERRUPTED, e);
    }
  }
}
