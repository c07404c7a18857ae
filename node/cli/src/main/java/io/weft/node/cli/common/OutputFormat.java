package io.weft.node.cli.common;

/** The values of {@code -o}. */
public enum OutputFormat {
  table,
  /** One JSON object in one line. */
  json,
  /** The JSON output's object, written as YAML. */
  yaml
}
