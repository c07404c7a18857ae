package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.simulator.fleet.model.NodeLoss;
import io.weft.testing.Mutant;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the {@link NodeLoss} stories. {@code -Dweft.seeds} and {@code -Dweft.stories} select them.
 */
class NodeLossTest {
  private static final int SEEDS = Integer.getInteger("weft.seeds", 3);
  private static final String ARBITER = "io.weft.overlay.arbiter.";

  @Test
  void losingEveryVoterHeals() {
    new NodeLoss(1).everyVoter();
  }

  static Stream<Arguments> stories() {
    return Stream.of(NodeLoss.class.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .map(Method::getName)
        .filter(name -> name.matches(System.getProperty("weft.stories", ".*")))
        .sorted()
        .flatMap(
            story -> LongStream.rangeClosed(1, SEEDS).mapToObj(seed -> Arguments.of(story, seed)));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("stories")
  void healsWithOneClusterAndNoDuplicateAddress(String story, long seed) throws Throwable {
    run(getClass().getClassLoader(), story, seed);
  }

  static Stream<Arguments> wrongRules() {
    return Stream.of(
        Arguments.of(
            Mutant.of(
                "a silent node is lost",
                new Mutant.CallAnswers(ARBITER + "LossDetector", "isMissing", "isEmpty", true)),
            "partitions",
            "two clusters"),
        Arguments.of(
            Mutant.of(
                "lost voters alone justify a recovery",
                new Mutant.DoesNothing(ARBITER + "RecoveryElection", "isBlocked")),
            "staleReplica",
            "two clusters"),
        Arguments.of(
            Mutant.of(
                "admission outlasts the Node",
                new Mutant.CallAnswers(ARBITER + "NodeArbiter", "admits", "equals", true)),
            "deletedNodesReturn",
            "duplicate address"),
        Arguments.of(
            Mutant.of(
                "free blocks are not held for a survivor",
                new Mutant.DoesNothing(ARBITER + "Roster$Status", "isBehind")),
            "survivorMissesTheRecovery",
            "duplicate address"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("wrongRules")
  void aWrongRuleIsCaught(Mutant mutant, String story, String as) {
    MutantLoader loader = new MutantLoader(mutant);
    assertThatThrownBy(
            () -> {
              for (long seed = 1; seed <= 5; seed++) {
                run(loader, story, seed);
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(as);
  }

  private static void run(ClassLoader loader, String story, long seed) throws Throwable {
    Class<?> stories = loader.loadClass(NodeLoss.class.getName());
    try {
      stories.getMethod(story).invoke(stories.getConstructor(long.class).newInstance(seed));
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
