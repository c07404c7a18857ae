package io.weft.node.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/** Sets log levels. */
public final class LogLevels {
  private LogLevels() {}

  public static void set(String level) {
    if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
      Level chosen = Level.toLevel(level.toUpperCase(Locale.ROOT), Level.WARN);
      for (String ours : new String[] {"weft", "io.weft"}) {
        ((Logger) LoggerFactory.getLogger(ours)).setLevel(chosen);
      }
      ((Logger) LoggerFactory.getLogger("io.atomix"))
          .setLevel(chosen.isGreaterOrEqual(Level.INFO) ? Level.ERROR : Level.WARN);
      // It logs a stack trace for each reconnection; the agent reports an outage once.
      ((Logger) LoggerFactory.getLogger("io.fabric8"))
          .setLevel(chosen.isGreaterOrEqual(Level.INFO) ? Level.OFF : Level.WARN);
      root.setLevel(chosen.isGreaterOrEqual(Level.WARN) ? chosen : Level.WARN);
    }
  }
}
