package io.weft.testing;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Skips a test that has lacked a program, whether it then passes or fails. This covers its set-up
 * and its tear-down too. The state is static because a JVM runs one test at a time.
 */
public final class MissingPrograms implements InvocationInterceptor {
  private static final Queue<ProgramWatch> WATCHES = new ConcurrentLinkedQueue<>();
  private static volatile @Nullable String missing;
  private static volatile boolean used;

  static void add(ProgramWatch watch) {
    WATCHES.add(watch);
  }

  static void noteUse() {
    used = true;
  }

  /** The exception that skips the test. */
  static RuntimeException skipFor(String program) {
    missing = program;
    return Prerequisite.TOOLS.missingProgram(program);
  }

  /** Forgets the test that has ended, and returns whether it needed any program. */
  static boolean endTest() {
    boolean needed = used;
    used = false;
    missing = null;
    WATCHES.clear();
    return needed;
  }

  private static <T> T watch(Invocation<T> invocation) throws Throwable {
    T result;
    try {
      result = invocation.proceed();
    } catch (Throwable thrown) {
      skipIfMissing();
      throw thrown;
    }
    skipIfMissing();
    return result;
  }

  private static void skipIfMissing() {
    Optional<String> program =
        WATCHES.stream()
            .flatMap(watch -> watch.missingProgram().stream())
            .findFirst()
            .or(() -> Optional.ofNullable(missing));
    if (program.isPresent()) {
      throw skipFor(program.get());
    }
  }

  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> call,
      ExtensionContext context)
      throws Throwable {
    return watch(invocation);
  }

  @Override
  public void interceptBeforeAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }

  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }

  @Override
  public void interceptAfterAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }

  @Override
  public <T> T interceptTestFactoryMethod(
      Invocation<T> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
      throws Throwable {
    return watch(invocation);
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext call, ExtensionContext context)
      throws Throwable {
    watch(invocation);
  }
}
