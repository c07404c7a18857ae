package io.weft.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Records skipped tests for {@code ./weft test}, including whole classes, which Surefire's reports
 * omit. Each line has the count, the class, the reason and the method, separated by tabs.
 *
 * <p>{@code program-tests.txt} lists, in the same form, the tests that another machine may skip
 * because they use programs.
 */
public final class SkipListener implements TestExecutionListener {
  private static final Path FILE = Path.of("target", "skipped-tests.txt");

  private final Path file;
  private @Nullable TestPlan plan;

  /** Writes where the launcher looks for it; the working directory is the module's. */
  public SkipListener() {
    this(FILE);
  }

  /** Writes to that file. */
  public SkipListener(Path file) {
    this.file = file;
  }

  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    plan = started;
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    write(file, test, reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      write(file, test, result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
    }
    if (MissingPrograms.endTest()) {
      write(file.resolveSibling("program-tests.txt"), test, "uses programs");
    }
  }

  private void write(Path file, TestIdentifier test, String reason) {
    String line =
        String.join(
            "\t",
            Long.toString(tests(test)),
            test.getSource().map(SkipListener::className).orElse(test.getDisplayName()),
            reason.replaceFirst("^Assumption failed: ", "").strip().replaceAll("\\s+", " "),
            test.getSource().orElse(null) instanceof MethodSource method
                ? method.getMethodName()
                : "");
    try {
      Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
      Files.writeString(
          file,
          line + "\n",
          StandardCharsets.UTF_8,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long tests(TestIdentifier test) {
    TestPlan running = plan;
    return test.isTest() || running == null
        ? 1
        : Math.max(
            1,
            running.getDescendants(test).stream()
                .filter(each -> running.getChildren(each).isEmpty())
                .count());
  }

  private static String className(TestSource source) {
    return switch (source) {
      case ClassSource type -> type.getClassName();
      case MethodSource method -> method.getClassName();
      default -> source.toString();
    };
  }
}
