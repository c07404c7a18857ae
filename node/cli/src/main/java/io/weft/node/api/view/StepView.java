package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One check.
 *
 * @param hint the remedy, for a failed step
 * @param host the name of the host that it concerns, if any
 * @param transitions the latest changes of that host's path to the other, oldest first
 */
public record StepView(
    String name,
    boolean ok,
    String expected,
    String actual,
    @Nullable String hint,
    @Nullable String host,
    @Nullable List<TransitionView> transitions) {
  public StepView on(String hostName) {
    return new StepView(name, ok, expected, actual, hint, hostName, transitions);
  }

  public StepView with(List<TransitionView> recent) {
    return new StepView(name, ok, expected, actual, hint, host, recent);
  }
}
