package io.weft.lab;

/** Receives progress while a lab is built. */
@FunctionalInterface
public interface LabProgress {
  default void begun(String name) {}

  /** Reports a finished step by its stable name, with a human-readable detail. */
  void done(String name, String detail);
}
