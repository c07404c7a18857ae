package io.weft.gossip.embed;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls asynchronous handlers. A failed stage is an ordinary result, as when a forwarded request
 * times out. A thrown exception or any {@link Error} is a defect, which the runtime reports.
 */
final class Handlers {
  private Handlers() {}

  /** Returns the handler's stage, or a failed one if the handler throws. */
  static <T extends @Nullable Object> CompletionStage<T> call(
      MemberRuntime runtime, String kind, String name, Supplier<CompletionStage<T>> handler) {
    try {
      return Objects.requireNonNull(handler.get(), "the handler returned null instead of a future")
          .whenComplete((value, error) -> {
            if (error != null && cause(error) instanceof Error defect) {
              report(runtime, kind, name, defect);
            }
          });
    } catch (Throwable e) { // other JVM languages throw checked exceptions too
      report(runtime, kind, name, e);
      return CompletableFuture.failedFuture(e);
    }
  }

  static void report(MemberRuntime runtime, String kind, String name, Throwable error) {
    runtime.uncaught(kind + "-handler-failed " + kind + "=\"" + name + "\"", error);
  }

  static Throwable cause(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? cause : error;
  }
}
