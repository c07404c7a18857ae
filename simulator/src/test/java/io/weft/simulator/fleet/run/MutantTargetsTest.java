package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.weft.testing.Mutant;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mutants name their targets in strings, so a rename would otherwise fail only the slow tier. */
final class MutantTargetsTest {
  static Stream<Mutant> mutants() {
    return Stream.of(
            MutantsTest.mutants(),
            RegistryMutantsTest.mutants(),
            FeatureMutantsTest.mutants(),
            RelayMutantsTest.mutants(),
            RelayMutantsTest.lossesOnDetours(),
            WorkerMutantsTest.mutants(),
            NodeLossTest.wrongRules())
        .flatMap(suite -> suite)
        .flatMap(arguments -> Stream.of(arguments.get()))
        .map(value -> value instanceof Mutant.Edit edit ? Mutant.of(edit.type(), edit) : value)
        .filter(Mutant.class::isInstance)
        .map(Mutant.class::cast);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void everyEditFindsItsTarget(Mutant mutant, @TempDir Path directory) {
    assertThatCode(() -> mutant.writeTo(directory)).doesNotThrowAnyException();
  }
}
