package io.weft.testing;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Skips a test that caught or wrapped its own missing prerequisite. One that expects an exception
 * would otherwise pass without testing anything.
 */
public final class SwallowedSkips
    implements BeforeEachCallback, TestExecutionExceptionHandler, AfterTestExecutionCallback {
  static final AtomicReference<RuntimeException> LAST = new AtomicReference<>();

  @Override
  public void beforeEach(ExtensionContext context) {
    LAST.set(null);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable thrown)
      throws Throwable {
    afterTestExecution(context);
    throw thrown;
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    RuntimeException missing = LAST.getAndSet(null);
    if (missing != null) {
      throw missing;
    }
  }
}
