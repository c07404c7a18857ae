package io.weft.chaos.cli;

import io.weft.node.cli.CommandProvider;
import java.util.List;

/** Registers {@code weft chaos}. */
public final class ChaosProvider implements CommandProvider {
  /** For the service loader. */
  public ChaosProvider() {}

  @Override
  public List<Object> commands() {
    return List.of(new ChaosCommand());
  }
}
