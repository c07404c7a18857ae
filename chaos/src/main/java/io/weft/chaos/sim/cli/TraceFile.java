package io.weft.chaos.sim.cli;

import io.weft.simulator.fleet.RunObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;

/** Writes a run's events as JSON Lines, with {@code time} in virtual nanoseconds. */
final class TraceFile implements RunObserver, AutoCloseable {
  private final JsonGenerator out;
  private long index;

  TraceFile(Path file) throws IOException {
    out =
        new JsonMapper()
            .writer()
            .withRootValueSeparator("\n")
            .createGenerator(new BufferedOutputStream(Files.newOutputStream(file)));
  }

  private void line(long atNanos, String type, Runnable fields) {
    try {
      out.writeStartObject();
      out.writeNumberProperty("index", index++);
      out.writeNumberProperty("time", atNanos);
      out.writeStringProperty("type", type);
      fields.run();
      out.writeEndObject();
    } catch (JacksonIOException e) {
      throw new UncheckedIOException("the trace cannot be written", e.getCause());
    }
  }

  @Override
  public void event(long atNanos, String kind, int host, String detail) {
    line(
        atNanos,
        "event",
        () -> {
          out.writeStringProperty("kind", kind);
          out.writeNumberProperty("host", host);
          out.writeStringProperty("detail", detail);
        });
  }

  @Override
  public void view(long atNanos, int host, Map<Integer, String> statesOfOthers) {
    line(
        atNanos,
        "view",
        () -> {
          out.writeNumberProperty("host", host);
          out.writeObjectPropertyStart("members");
          for (Map.Entry<Integer, String> entry : new TreeMap<>(statesOfOthers).entrySet()) {
            out.writeStringProperty(String.valueOf(entry.getKey()), entry.getValue());
          }
          out.writeEndObject();
        });
  }

  @Override
  public void fault(long atNanos, long untilNanos, String kind, String detail) {
    line(
        atNanos,
        "fault",
        () -> {
          out.writeNumberProperty("until", untilNanos);
          out.writeStringProperty("kind", kind);
          out.writeStringProperty("detail", detail);
        });
  }

  @Override
  public void message(long atNanos, int from, int to, String channel, int bytes) {
    line(
        atNanos,
        "message",
        () -> {
          out.writeNumberProperty("from", from);
          out.writeNumberProperty("to", to);
          out.writeStringProperty("channel", channel);
          out.writeNumberProperty("bytes", bytes);
        });
  }

  @Override
  public void close() throws IOException {
    try (out) {
      out.writeRaw('\n');
    } catch (JacksonIOException e) {
      throw e.getCause();
    }
  }
}
