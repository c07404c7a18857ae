package io.weft.node.cli;

import java.util.List;

/** Adds commands from another module, through {@link java.util.ServiceLoader}. */
public interface CommandProvider {
  /** Top-level picocli commands. They report user errors as {@code ApiException}. */
  List<Object> commands();
}
