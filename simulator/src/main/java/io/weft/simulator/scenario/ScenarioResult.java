package io.weft.simulator.scenario;

import java.util.List;

/** The result of parsing a scenario. */
public sealed interface ScenarioResult {

  /** A valid scenario and its description, which may be empty. */
  record Valid(Scenario scenario, String description) implements ScenarioResult {}

  /** At least one error, sorted by line. */
  record Invalid(List<ScenarioError> errors) implements ScenarioResult {
    /** Copies the list. */
    public Invalid {
      errors = List.copyOf(errors);
    }
  }
}
