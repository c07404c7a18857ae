package io.weft.simulator.junit;

import io.weft.overlay.input.InputException;
import io.weft.overlay.input.InputText;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.fleet.run.FleetRun;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.script.HangWatchdog;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/** Runs {@link Scenario} methods; registered by that annotation. */
public final class ScenarioExtension implements TestTemplateInvocationContextProvider {
  /** For JUnit. */
  public ScenarioExtension() {}

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return context.getRequiredTestMethod().isAnnotationPresent(Scenario.class);
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    String what = context.getRequiredTestMethod().getAnnotation(Scenario.class).value();
    @Nullable Seeds seeds = context.getRequiredTestMethod().getAnnotation(Seeds.class);
    if (seeds != null && seeds.value() < 1) {
      throw new IllegalArgumentException("@Seeds must be 1 or more, not " + seeds.value());
    }
    Optional<io.weft.simulator.scenario.Scenario> fixed =
        Scenarios.isGenerated(what)
            ? Optional.empty()
            : Optional.of(read(what, context.getRequiredTestClass()));
    long first =
        seeds == null
            ? fixed.map(io.weft.simulator.scenario.Scenario::seed).orElse(1L)
            : seeds.from();
    long count = seeds == null ? 1 : seeds.value();
    LongFunction<io.weft.simulator.scenario.Scenario> scenarios =
        seed ->
            fixed
                .map(s -> Scenarios.concrete(s, seed))
                .orElseGet(() -> Scenarios.generate(what, seed));
    return LongStream.range(first, first + count)
        .mapToObj(seed -> new Invocation(what, seed, scenarios));
  }

  private static io.weft.simulator.scenario.Scenario read(String what, Class<?> test) {
    return Scenarios.named(what)
        .orElseGet(() ->
            switch (Scenarios.parse(what, text(what, test))) {
              case ScenarioResult.Valid valid -> valid.scenario();
              case ScenarioResult.Invalid invalid ->
                  throw new IllegalArgumentException(
                      invalid.errors().stream()
                          .map(Object::toString)
                          .collect(Collectors.joining("\n")));
            });
  }

  private static @Nullable URL resource(String what, Class<?> test) {
    URL inPackage = test.getResource(what);
    return inPackage != null ? inPackage : test.getResource("/" + what);
  }

  /**
   * The scenario argument of the replay command. The CLI does not have the test's class path, so it
   * needs a resource's file.
   */
  static String replayArgument(String what, Class<?> test) {
    URL resource = resource(what, test);
    boolean builtIn = Scenarios.isGenerated(what) || Scenarios.named(what).isPresent();
    return !builtIn && resource != null && resource.getProtocol().equals("file")
        ? Path.of(URI.create(resource.toString())).toString()
        : what;
  }

  private static String text(String what, Class<?> test) {
    URL resource = resource(what, test);
    try (InputStream in = resource == null ? null : resource.openStream()) {
      if (in != null) {
        return InputText.read(in, Scenarios.MAX_FILE_KIB);
      }
      return InputText.read(Path.of(what), Scenarios.MAX_FILE_KIB);
    } catch (InputException e) {
      throw new IllegalArgumentException(what + " " + e.getMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException(
          what
              + " is not a built-in scenario, a resource or a readable file: "
              + "put it in src/test/resources",
          e);
    }
  }

  /** One seed. */
  private record Invocation(
      String what, long seed, LongFunction<io.weft.simulator.scenario.Scenario> scenarios)
      implements TestTemplateInvocationContext {
    @Override
    public String getDisplayName(int invocationIndex) {
      return what + ", seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(new Run(this));
    }
  }

  /** Follows a run's virtual time. */
  private static final class Progress implements RunObserver {
    volatile long nanos;

    @Override
    public boolean wantsViews() {
      return false;
    }

    @Override
    public void passed(long atNanos) {
      nanos = atNanos;
    }
  }

  /** Runs before the method, and gives it the result. */
  private static final class Run implements BeforeTestExecutionCallback, ParameterResolver {
    private final Invocation invocation;
    private @Nullable RunResult result;

    Run(Invocation invocation) {
      this.invocation = invocation;
    }

    private RunResult result(ExtensionContext context) {
      RunResult done = result;
      if (done == null) {
        done = run(context);
        result = done;
      }
      return done;
    }

    private RunResult run(ExtensionContext context) {
      long seed = invocation.seed();
      try (var watchdog = new HangWatchdog(invocation.what(), seed, replay(context))) {
        Progress progress = new Progress();
        watchdog.watch(() -> progress.nanos);
        return FleetRun.run(invocation.scenarios().apply(seed), seed, progress);
      }
    }

    private String replay(ExtensionContext context) {
      return "weft sim run "
          + replayArgument(invocation.what(), context.getRequiredTestClass())
          + " --seed "
          + invocation.seed();
    }

    @Override
    public void beforeTestExecution(ExtensionContext context) {
      RunResult done = result(context);
      if (!done.holds()) {
        throw new AssertionError(
            done.violations().stream()
                    .map(v ->
                        "%s at %.3f s: %s".formatted(v.invariant(), v.atNanos() / 1e9, v.detail()))
                    .collect(Collectors.joining("\n"))
                + "\nreplay: "
                + replay(context));
      }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == RunResult.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return result(context);
    }
  }
}
