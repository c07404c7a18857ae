package io.weft.node.resource.explain;

import io.weft.node.api.view.StepView;

/** A step whose result is not known yet. */
record Expectation(String name, String expected) {
  StepView met(String actual) {
    return new StepView(name, true, expected, actual, null, null, null);
  }

  StepView failed(String actual, String hint) {
    return new StepView(name, false, expected, actual, hint, null, null);
  }
}
