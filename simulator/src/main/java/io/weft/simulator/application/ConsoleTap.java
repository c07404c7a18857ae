package io.weft.simulator.application;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Copies the lines that a simulation writes to the console, which works with any logging library.
 * Loggers keep the stream that they first saw, so this intercepts the stream's {@code write}.
 */
final class ConsoleTap {
  static final String TAG = "console:";
  private static final int MAX_LINE_BYTES = 2_000;
  private static final Set<Class<?>> INTERCEPTED = new LinkedHashSet<>();

  private final Consumer<String> lines;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private List<PrintStream> streams = List.of();

  ConsoleTap(Consumer<String> lines) {
    this.lines = lines;
  }

  void during(JdkHooks hooks, Runnable run) {
    synchronized (INTERCEPTED) { // parallel tests must not restore each other's streams
      PrintStream out = System.out;
      PrintStream err = System.err;
      streams = List.of(out, err);
      for (PrintStream stream : streams) {
        Class<?> writer = writer(stream);
        if (INTERCEPTED.add(writer)) {
          var site = new JdkHooks.Site(TAG + writer.getName(), "write\\(\\[BII\\)V", List.of());
          hooks.intercept(Map.of(writer, List.of(site)));
        }
      }
      // In the streams of test runners, println() bypasses write().
      System.setOut(new PrintStream(out, true, out.charset()));
      System.setErr(new PrintStream(err, true, err.charset()));
      try {
        run.run();
      } finally {
        System.setOut(out);
        System.setErr(err);
      }
    }
  }

  private static Class<?> writer(PrintStream stream) {
    try {
      return stream
          .getClass()
          .getMethod("write", byte[].class, int.class, int.class)
          .getDeclaringClass();
    } catch (NoSuchMethodException e) {
      throw new LinkageError("PrintStream has this method", e);
    }
  }

  void written(String tag, Object[] values) {
    PrintStream stream = (PrintStream) values[0];
    if (!streams.contains(stream) || !tag.equals(TAG + writer(stream).getName())) {
      return;
    }
    byte[] bytes = (byte[]) values[1];
    int offset = ((Long) values[2]).intValue();
    int length = ((Long) values[3]).intValue();
    for (int i = offset; i < offset + length; i++) {
      if (bytes[i] == '\n') {
        String text = line.toString(stream.charset()).replaceAll("\\e\\[[\\d;]*m", ""); // colors
        lines.accept(text.stripTrailing() + (line.size() == MAX_LINE_BYTES ? "…" : ""));
        line.reset();
      } else if (line.size() < MAX_LINE_BYTES) {
        line.write(bytes[i]);
      }
    }
  }
}
