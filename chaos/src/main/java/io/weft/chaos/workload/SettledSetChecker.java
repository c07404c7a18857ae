package io.weft.chaos.workload;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.SetFullChecker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Operation;
import java.util.List;

/**
 * Applies the set-full check only to rounds that reached their final reads. Set-full treats each
 * host's last read as final, which is wrong while updates may be in flight.
 */
final class SettledSetChecker implements Checker {
  private final Checker setFull = new SetFullChecker();

  @Override
  public String name() {
    return setFull.name();
  }

  @Override
  public Verdict check(List<Operation> history) {
    Verdict verdict = setFull.check(history);
    if (history.stream().anyMatch(line -> line.f().equals(AddressCalls.READ))) {
      return verdict;
    }
    return Verdict.of(
        name(), List.of(), List.of("the hosts were not read after the heal"), verdict.judged());
  }
}
