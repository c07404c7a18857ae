package io.weft.testing;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/**
 * Runs a {@link PropertyTest}. The tries of a seed are one JUnit invocation, so that a property
 * stops at its first failure and counts as one test in reports.
 */
final class PropertyRunner implements ArgumentsProvider, InvocationInterceptor {
  private static final int MAX_DISCARDS_PER_TRY = 5;

  /** The boundary values of {@link Sampler}, and one random try. */
  private static final int MIN_TRIES = Sampler.FIXED_TRIES + 1;

  @Override
  public Stream<Arguments> provideArguments(
      ParameterDeclarations parameters, ExtensionContext context) {
    String name = context.getRequiredTestMethod().getName();
    return seeds(System.getenv()).stream().map(seed -> Arguments.of(new Inputs(seed, name)));
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context) {
    invocation.skip();
    Method method = call.getExecutable();
    check(
        (Inputs) Objects.requireNonNull(call.getArguments().getFirst()),
        Objects.requireNonNull(method.getAnnotation(PropertyTest.class)).tries(),
        Tries.scale(System.getenv()),
        inputs ->
            ReflectionSupport.invokeMethod(method, context.getRequiredTestInstance(), inputs));
  }

  static void check(Inputs inputs, int tries, OptionalInt scale, Consumer<Inputs> property) {
    String replay =
        "Replay with PROPERTY_SEED=" + inputs.seed() + " PROPERTY_SCALE=" + scale.orElse(1);
    long required =
        (long) Math.max(Tries.of(tries, scale), Math.min(tries, MIN_TRIES)) * scale.orElse(1);
    long discarded = 0;
    for (long attempt = 1; attempt <= required + discarded; attempt++) {
      inputs.startTry(attempt);
      try {
        property.accept(inputs);
      } catch (Prerequisite.MissingException e) {
        throw e;
      } catch (TestAbortedException e) {
        if (++discarded > Math.max(required, tries) * MAX_DISCARDS_PER_TRY) {
          throw new AssertionError(
              "Assumptions discarded %d of %d tries; narrow the generator. %s"
                  .formatted(discarded, attempt, replay),
              e);
        }
      } catch (Throwable e) {
        throw new AssertionError(
            "Property failed on try %d. %s%n%s%s".formatted(attempt, replay, inputs.describe(), e),
            e);
      }
    }
  }

  static List<Long> seeds(Map<String, String> environment) {
    String text = environment.getOrDefault("PROPERTY_SEED", "1");
    try {
      return Arrays.stream(text.split(",", -1))
          .map(s -> s.equals("random") ? new SplittableRandom().nextLong() : Long.parseLong(s))
          .toList();
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "PROPERTY_SEED is '" + text + "'; use integers or 'random', separated by commas", e);
    }
  }
}
