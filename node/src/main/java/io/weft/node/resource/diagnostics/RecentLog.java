package io.weft.node.resource.diagnostics;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Keeps the end of the log in memory, because standard error may go anywhere. */
public final class RecentLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private static final int MAX_CHARACTERS = 256 * 1024;

  private static final int PREFIX_CHARACTERS = 37;

  /** A log entry. Its prefix is formatted only on request, which is rare. */
  private record Entry(Instant time, Level level, String text) {
    int length() {
      return PREFIX_CHARACTERS + text.length();
    }
  }

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Deque<Entry> entries = new ArrayDeque<>();
  private int characters;

  /** Records until closed. */
  public RecentLog() {
    start();
    root.addAppender(this);
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    Entry entry =
        new Entry(
            event.getInstant(),
            event.getLevel(),
            event.getFormattedMessage()
                + "\n"
                + ThrowableProxyUtil.asString(event.getThrowableProxy()));
    entries.addLast(entry);
    characters += entry.length();
    while (characters > MAX_CHARACTERS) {
      characters -= entries.removeFirst().length();
    }
  }

  synchronized String text() {
    return entries.stream()
        .map(e -> e.time() + " " + e.level() + " " + e.text())
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    root.detachAppender(this);
  }
}
