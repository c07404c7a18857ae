package io.weft.simulator.checker;

import io.weft.simulator.history.Operation;
import java.util.List;

/** A pure function from a history to a verdict. */
public interface Checker {
  /** The checker's name in reports. */
  String name();

  Verdict check(List<Operation> history);
}
