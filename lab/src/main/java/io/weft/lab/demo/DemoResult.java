package io.weft.lab.demo;

import java.util.List;

/** The demo's result; {@code driver} is the requested one if it failed before choosing. */
public record DemoResult(boolean ok, List<Step> steps, int hosts, String driver) {
  /** A step with a stable name; {@code detail} is human-readable and explains a failure. */
  public record Step(String name, boolean ok, long millis, String detail) {}
}
