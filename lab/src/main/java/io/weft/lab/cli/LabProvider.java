package io.weft.lab.cli;

import io.weft.node.cli.CommandProvider;
import java.util.List;

/** Adds {@code weft lab} and {@code weft demo} to the CLI. */
public final class LabProvider implements CommandProvider {
  @Override
  public List<Object> commands() {
    return List.of(new LabCommand(), new DemoCommand());
  }
}
