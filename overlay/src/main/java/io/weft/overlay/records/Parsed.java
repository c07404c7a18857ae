package io.weft.overlay.records;

/** The result of parsing a peer's record. */
public sealed interface Parsed<T> {

  record Valid<T>(T value) implements Parsed<T> {}

  /** A record to skip and count, with a one-line cause. */
  record Malformed<T>(String cause) implements Parsed<T> {}
}
