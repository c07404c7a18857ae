package io.weft.node.resource.explain;

import org.jspecify.annotations.Nullable;

/**
 * One check.
 *
 * @param hint the remedy, for a failed step
 * @param host the name of the host that it concerns, if any
 */
public record StepView(
    String name,
    boolean ok,
    String expected,
    String actual,
    @Nullable String hint,
    @Nullable String host) {
  StepView on(String hostName) {
    return new StepView(name, ok, expected, actual, hint, hostName);
  }
}
