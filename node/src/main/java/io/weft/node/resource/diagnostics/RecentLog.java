package io.weft.node.resource.diagnostics;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.LoggerFactory;

/** Keeps the end of the log in memory, because standard error may go anywhere. */
public final class RecentLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private static final int MAX_CHARACTERS = 256 * 1024;

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Deque<String> entries = new ArrayDeque<>();
  private int characters;

  /** Records until closed. */
  public RecentLog() {
    start();
    root.addAppender(this);
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    String entry =
        event.getInstant()
            + " "
            + event.getLevel()
            + " "
            + event.getFormattedMessage()
            + "\n"
            + ThrowableProxyUtil.asString(event.getThrowableProxy());
    entries.addLast(entry);
    characters += entry.length();
    while (characters > MAX_CHARACTERS) {
      characters -= entries.removeFirst().length();
    }
  }

  synchronized String text() {
    return String.join("", entries);
  }

  @Override
  public void close() {
    root.detachAppender(this);
  }
}
